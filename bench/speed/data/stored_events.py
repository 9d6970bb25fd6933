"""Copies the events of a folder to nested Parquet, as another program would write them: stored_events.py FOLDER"""
import pathlib
import sys

import duckdb

folder = pathlib.Path(sys.argv[1])
db = duckdb.connect(config={"autoinstall_known_extensions": False})
db.read_json(str(folder / "events.jsonl")).write_parquet(str(folder / "stored.parquet"))
