# SPDX-License-Identifier: GPL-2.0-or-later
"""What a tree's YAML specifications promise, and whether a later tree keeps the promises.

A description maps the name of each item (message, attribute, enum value, ...) to its
properties. A property must stay the same unless RULES allows a direction of change.
A deleted item has the property "unused-since", and keeps only its number.
"""
import importlib
import importlib.util
import math
import re
import sys
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

from .history import CheckError

Description = dict[str, dict[str, Any]]

# Is the change from the first value to the second compatible?
RULES: dict[str, Callable[[Any, Any], bool]] = {
    "maximum": lambda old, new: bool(new >= old),
    "minimum": lambda old, new: bool(new <= old),
    "max-count": lambda old, new: bool(new >= old),
    "limit": lambda old, new: bool(new >= old),
    "version": lambda old, new: bool(new >= old),
    "flags-mask": lambda old, new: bool(new & old == old),
}
# These reveal clients' addresses, and need privileges since 0.5.0. CHANGELOG.md announces that.
RESTRICTED = {f"xos_handoff {name}" for name in (
    "operation client-get", "operation gate-get", "operation binding-get", "operation sock-get",
    "multicast group clients", "multicast group gates")}
NETLINK_LISTS = ("do", "do_reply", "dump", "dump_reply", "event")


def generator(root: Path, module: str) -> Any:
    """Import a module of a tree's own generator: it decides which numbers the YAML means."""
    package = f"genlib_{abs(hash(root))}"
    if package not in sys.modules:
        init = root / "scripts/genlib/__init__.py"
        spec = importlib.util.spec_from_file_location(package, init)
        if spec is None or not init.exists():
            raise CheckError(f"{init} does not exist")
        sys.modules[package] = importlib.util.module_from_spec(spec)
    return importlib.import_module(f"{package}.{module}")


def definitions(where: str, consts: dict[str, int], enums: dict[str, Any]) -> Description:
    """Constants and the values of enums and flags."""
    items: Description = {f"{where} constant {name}": {"value": value}
                          for name, value in consts.items()}
    for name, enum in enums.items():
        for entry in enum["entries"]:
            items[f"{where} enum {name}.{entry['name']}"] = {"value": entry["value"]}
    return items


def stored_items(wire: Any) -> Iterator[str]:
    """The items that make up the stored records."""
    messages = {msg.name: msg.set for msg in wire.messages()}
    # Releases up to 0.4.0 do not list their stored records; the list of the tree includes them.
    names = getattr(wire, "stored", [])
    yield from (f"wire message {name}" for name in names if name in messages)
    sets = [messages.get(name, name) for name in names]
    while sets:
        name = sets.pop()
        yield f"wire set {name}"
        for a in wire.sets[name].attrs:
            if a.nested:
                sets.append(a.nested)
            if a.enum:
                yield f"wire enum {a.enum}"


def describe_wire(root: Path) -> Description:
    """The messages of the wire and the records that are stored in the same encoding."""
    spec = generator(root, "wire_spec")
    wire = spec.load_wire(root)
    items = definitions("wire", wire.consts, wire.enums)
    items["wire header"] = {"magic": spec.MAGIC, "version": spec.VERSION, "layout": spec.OFFSETS,
                            "length": spec.HEADER_LEN, "attribute header length": spec.TLV_LEN,
                            "maximum": spec.MSG_LEN_MAX}
    for msg in wire.messages():
        items[f"wire message {msg.name}"] = {"number": msg.type, "set": msg.set}
    for name, attr_set in wire.sets.items():
        items[f"wire set {name}"] = {}
        for a in attr_set.attrs:
            items[f"wire attribute {name}.{a.name}"] = {
                "number": a.number, "type": a.type, "required": a.required, "multi-attr": a.multi,
                "nested-attributes": a.nested, "enum": a.enum, "minimum": a.min, "maximum": a.max,
                "max-count": a.count_max}
    for name in stored_items(wire):
        items[f"stored {name}"] = {}
    for (kind, name), (number, since) in getattr(wire, "deleted", {}).items():
        if f"wire {kind} {name}" in items:
            raise CheckError(f"wire {kind} {name}: both defined and marked as unused")
        items[f"wire {kind} {name}"] = {"value" if kind == "enum" else "number": number,
                                        "unused-since": since}
    return items


def describe_netlink(family: Any) -> Description:
    """One generic netlink family."""
    where = family.name
    items = definitions(where, family.consts, family.enums)
    items[f"{where} family"] = {"version": family.version}
    for group in family.groups:
        items[f"{where} multicast group {group['name']}"] = {"flags": sorted(group["flags"])}
    for name, attr_set in family.sets.items():
        for a in attr_set.attrs:
            items[f"{where} attribute {name}.{a.name}"] = {
                "number": a.number, "type": a.type, "multi-attr": a.multi, "enum": a.enum,
                "nested-attributes": a.nested, "big-endian": a.big_endian,
                "minimum": -math.inf if a.min is None else a.min,
                "maximum": math.inf if a.max is None else a.max,
                "flags-mask": -1 if a.mask is None else a.mask}
    unused = getattr(family, "unused", {})
    for (name, attr), number in unused.items():
        items[f"{where} attribute {name}.{attr}"] = {"number": number, "unused-since": None}
    for op in family.ops:
        items[f"{where} operation {op.name}"] = {
            "number": op.number, "set": op.set, "flags": sorted(op.flags), "group": op.mcgrp}
        for kind in NETLINK_LISTS:
            if getattr(op, kind) is not None:
                gone = [attr for name, attr in unused if name == op.set]
                for name in ["", *getattr(op, kind), *gone]:
                    items[f"{where} operation {op.name} {kind} {name}".rstrip()] = {}
    return items


def limit_names(root: Path) -> set[str]:
    """Constants that the specifications use as upper bounds."""
    use = re.compile(r"\b(?:max|max-len|max-count): *([a-z][a-z0-9-]*)")
    paths = [*root.glob("Documentation/wire/*.yaml"), *root.glob("Documentation/netlink/*/*.yaml")]
    return {name for path in paths for name in use.findall(path.read_text(encoding="utf-8"))}


def describe(root: Path) -> Description:
    """Everything that the specifications of a tree define."""
    try:
        items = describe_wire(root)
        for family in generator(root, "nl_spec").load_netlink(root):
            items.update(describe_netlink(family))
    except generator(root, "load").SpecError as err:
        raise CheckError(str(err)) from err
    limits = limit_names(root)
    for name, properties in items.items():
        if " constant " in name and (name.split()[-1] in limits or name.endswith("-max")):
            properties["limit"] = properties["value"]
    return items


def owner_of(name: str) -> str:
    """The set of an attribute or the enum of a value; any other item owns itself."""
    return name.replace(" attribute ", " set ").partition(".")[0]


def deleted_with_owner(name: str, new: Description) -> bool:
    """Is an item part of a set, a message or a definition that is marked as unused?"""
    family, kind, owner = (owner_of(name) + " ").split(" ", 2)
    markers = {"set": ("set", "message"), "enum": ("definition",), "constant": ("definition",)}
    return any("unused-since" in new.get(f"{family} {marker} {owner.strip()}", {})
               for marker in markers.get(kind, ()))


def bad_deletions(new: Description, versions: list[str]) -> Iterator[str]:
    """Deletions that name no release, and numbers of deleted items that are in use again."""
    def slot(name: str) -> tuple[str, Any]:
        scope = "wire message" if name.startswith("wire message ") else owner_of(name)
        return scope, new[name].get("number", new[name].get("value"))

    used = {slot(name): name for name, now in new.items() if "unused-since" not in now}
    for name, now in new.items():
        if "unused-since" not in now:
            continue
        if now["unused-since"] not in [*versions, None]:
            yield f"{name}: unused-since {now['unused-since']} is not a release"
        if slot(name) in used:
            yield f"{name}: its number is reused by {used[slot(name)]}"


def breaks(old: Description, new: Description) -> Iterator[str]:
    """Each difference that breaks a peer, a program or stored data of the old tree."""
    for name, was in old.items():
        if name not in new:
            if not deleted_with_owner(name, new):
                yield f"{name}: removed or renamed"
            continue
        if "unused-since" in new[name] and "unused-since" not in was:
            if any(f"stored {owner_of(name)}" in tree for tree in (old, new)):
                yield f"{name}: deleted, but it is stored"
            elif was.get("required"):
                yield f"{name}: deleted, but it is required"
            was = {key: was[key] for key in ("number", "value") if key in was}
        if name in RESTRICTED:
            was = was | {"flags": ["admin-perm"]}
        for key, before in was.items():
            if key == "value" and "limit" in was:
                continue
            after = new[name].get(key, new[name].get("value"))
            if before != after and not (key in RULES and RULES[key](before, after)):
                yield f"{name}: {key} changed from {before} to {after}"
    for name, now in new.items():
        if name not in old and now.get("required") and owner_of(name) in old:
            yield f"{name}: new attribute of a released set is required"
