# SPDX-License-Identifier: GPL-2.0-or-later
"""Read tables, calls and constants from the C sources."""
import ast
import functools
import operator
import os
import re
import subprocess
from collections.abc import Callable, Iterator
from pathlib import Path

TOP = Path(__file__).resolve().parents[3]

STRING = r'"(?:[^"\\\n]|\\.)*"'
TOKEN = re.compile(STRING + r"|'(?:[^'\\\n]|\\.)+'|[(){},]")
OPERATORS: dict[type, Callable[[int, int], int]] = {
    ast.Add: operator.add, ast.Sub: operator.sub, ast.Mult: operator.mul,
    ast.Div: operator.floordiv, ast.LShift: operator.lshift,
}


class SourceError(Exception):
    """The sources do not have the form that a generator expects."""


def run(*command: str) -> str:
    """Return the output of a command that runs at the top of the tree."""
    try:
        done = subprocess.run(command, cwd=TOP, capture_output=True, text=True, check=False)
    except OSError as err:
        raise SourceError(f"cannot run {command[0]}: {err}; run scripts/setup check") from err
    if done.returncode:
        raise SourceError(f"{command[0]} failed: {done.stderr}")
    return done.stdout


@functools.cache
def read(path: str) -> str:
    """Return the text of a file, given relative to the top of the tree."""
    return (TOP / path).read_text(encoding="utf-8")


def files(pattern: str, containing: str = "") -> list[str]:
    """Return the files, without tests, whose path and text match a glob and a regex."""
    paths = sorted(str(path.relative_to(TOP)) for path in TOP.glob(pattern))
    return [path for path in paths if "/tests/" not in path and not path.endswith("_test.c")
            and re.search(containing, read(path))]


@functools.cache
def preprocess(path: str) -> str:
    """Return a file with its macros expanded."""
    return run(*compiler(), "-E", "-P", "-D_GNU_SOURCE", '-DXOS_VERSION=""', "-Iagents",
               "-Iinclude/uapi", "-Itools/xosctl", *library_flags(), path)


@functools.cache
def compiler() -> list[str]:
    """Return the command of the compiler that make uses."""
    return (os.environ.get("CC") or run("scripts/compiler")).split()


@functools.cache
def library_flags() -> list[str]:
    """Return the compiler flags of the libraries that the Makefile lists."""
    makefile = read("scripts/libraries.mk")
    packages = " ".join(re.findall(r"^PKGS\s*[:+]=(.*)$", makefile, re.M))
    llhttp = re.findall(r"^LLHTTP_INCLUDE \?= (.*)$", makefile, re.M)[0]
    return [*run("pkg-config", "--cflags", *packages.split()).split(), "-idirafter", llhttp]


def split(text: str, start: int = 0) -> list[str]:
    """Return the comma-separated elements in the braces or parentheses that open at start."""
    elements, depth, begin = [], 0, start + 1
    for token in TOKEN.finditer(text, start):
        depth += (token[0] in ("(", "{")) - (token[0] in (")", "}"))
        if depth == 0 or (depth == 1 and token[0] == ","):
            elements.append(text[begin:token.start()].strip())
            begin = token.end()
        if depth == 0:
            return [element for element in elements if element]
    raise SourceError(f"unbalanced brackets: {text[start:start + 60]}")


def initializer(text: str, name: str) -> list[str]:
    """Return the elements of the initializer of a variable."""
    found = re.search(rf"\b{name}(\[\w*\])?\s*=\s*{{", text)
    if not found:
        raise SourceError(f"no definition of {name} found")
    return split(text, found.end() - 1)


def rows(text: str, name: str) -> list[list[str]]:
    """Return the rows of an array of structs, without the terminating { 0 }."""
    return [row for row in map(split, initializer(text, name)) if len(row) > 1]


def calls(text: str, function: str) -> Iterator[list[str]]:
    """Yield the arguments of each use of a function or macro, whose name is a regex."""
    for found in re.finditer(rf"\b(?:{function})\(", text):
        yield split(text, found.end() - 1)


def string(expression: str) -> str:
    """Return the value of adjacent string literals, or "" for anything else, such as NULL."""
    if not re.fullmatch(rf"(\s*{STRING})+", expression):
        return ""
    return "".join(ast.literal_eval(part) for part in re.findall(STRING, expression))


def integer(expression: str, lookup: Callable[[str], int] | None = None) -> int:
    """Evaluate a constant integer expression. lookup returns the values of names."""
    def evaluate(node: ast.expr) -> int:
        if isinstance(node, ast.Constant) and isinstance(node.value, int):
            return node.value
        if isinstance(node, ast.Name) and lookup:
            return lookup(node.id)
        if isinstance(node, ast.UnaryOp) and isinstance(node.op, ast.USub):
            return -evaluate(node.operand)
        if isinstance(node, ast.BinOp) and type(node.op) in OPERATORS:
            return OPERATORS[type(node.op)](evaluate(node.left), evaluate(node.right))
        raise SourceError(f"cannot evaluate {expression}")

    bare = re.sub(r"\((?:u?int\d+_t|size_t)\)", "", expression)
    bare = re.sub(r"\b(0x[0-9a-fA-F]+|\d+)[uUlL]+\b", r"\1", bare)
    try:
        return evaluate(ast.parse(" ".join(bare.split()), mode="eval").body)
    except SyntaxError as err:
        raise SourceError(f"cannot evaluate {expression}") from err


def comment_text(comment: str) -> str:
    """Return the words of a C comment as one line."""
    return " ".join(re.sub(r"^\s*(/\*+|\*(?!/))|\*/", "", comment, flags=re.M).split())
