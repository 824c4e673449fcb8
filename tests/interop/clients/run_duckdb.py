"""Runs the queries in FOLDER/queries.json over the tables FOLDER/NAME.jsonl, and writes their rows to FOLDER/rows.json."""
import datetime
import json
import pathlib
import sys

import duckdb


def plain(value):
    if isinstance(value, datetime.datetime):
        return (value - datetime.datetime(1970, 1, 1)) // datetime.timedelta(milliseconds=1)
    return float(value)


folder = pathlib.Path(sys.argv[1])
database = duckdb.connect()
for file in folder.glob("*.jsonl"):
    database.read_json(str(file), timestamp_format="%Y-%m-%dT%H:%M:%S.%g").create(file.stem)
queries = json.loads((folder / "queries.json").read_text())
rows = {name: database.execute(query).fetchall() for name, query in queries.items()}
(folder / "rows.json").write_text(json.dumps(rows, default=plain))
