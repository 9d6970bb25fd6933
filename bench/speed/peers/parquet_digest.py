"""Prints a digest of a Parquet result as JSON: parquet_digest.py FILE_OR_FOLDER

The digest does not depend on the order of rows or columns, or on the width of numbers. Columns with "id" in their name
are keys, and are hashed exactly. The others are measures, which engines round differently. Each is summed with a weight
that depends on the row's keys, so a value in the wrong row changes the sum.
"""
import json
import pathlib
import sys

import duckdb

path = pathlib.Path(sys.argv[1])
files = [str(file) for file in path.glob("*.parquet")] if path.is_dir() else [str(path)]
table = duckdb.connect(config={"autoinstall_known_extensions": False}).read_parquet(files)
types = dict(sorted(zip(table.columns, map(str, table.types))))
keys = [name if kind == "VARCHAR" else f"{name}::DOUBLE" for name, kind in types.items() if "id" in name]
measures = [name for name in types if "id" not in name]
row_hash = f"hash({', '.join(keys)})"
exact = ["count(*)", f"sum({row_hash})", *(f"count({name})" for name in measures)]
# An undefined statistic, such as the deviation of one value, is NULL in some engines and not finite in others.
defined = table.project(", ".join(f"CASE WHEN isfinite({name}::DOUBLE) THEN {name} END AS {name}" if name in measures else name for name in types))
sums = [f"coalesce(fsum({name}::DOUBLE * (1 + {row_hash} % 1024)), 0)" for name in measures]
figures = defined.aggregate(", ".join(exact + sums)).fetchall()[0]
print(json.dumps({"exact": str([list(types), figures[: len(exact)]]), "sums": figures[len(exact) :]}))
