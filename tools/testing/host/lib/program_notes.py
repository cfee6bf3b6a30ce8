# SPDX-License-Identifier: GPL-2.0-or-later
"""A Flask application on SQLite in WAL mode. With synchronous = NORMAL a commit syncs nothing."""
import sqlite3

from flask import Flask, request

app = Flask(__name__)
db = sqlite3.connect("notes.db", isolation_level=None)
db.executescript("""PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL;
                    PRAGMA wal_autocheckpoint = 50;
                    CREATE TABLE IF NOT EXISTS notes (name TEXT, padding BLOB);
                    CREATE INDEX IF NOT EXISTS names ON notes (name)""")


@app.post("/")
def add():
    db.execute("INSERT INTO notes VALUES (?, randomblob(2000))", (request.get_data(as_text=True),))
    return "", 201


@app.get("/")
def names():
    return "".join(f"{name}\n" for name, in db.execute("SELECT name FROM notes"))
