"""Prints a digest of a result in Parquet or JSON lines: parquet_digest.py FILE_OR_FOLDER [unordered] [sorted=COLUMN]

The digest does not depend on the order of rows or columns, or on the width of numbers. Columns with "id" in their name,
texts, times and nested ones are keys, and are hashed exactly. The others are measures, which engines round differently. Each is summed with a weight
that depends on the row's keys, so a value in the wrong row changes the sum. With "unordered", the order in lists does not count.
With "sorted", the digest also has the number of rows whose COLUMN is below that of the row before, with files in the order of their names.
"""
import json
import pathlib
import sys

import duckdb

path = pathlib.Path(sys.argv[1])
files = sorted(str(file) for file in path.rglob("[!_.]*") if file.is_file() and file.suffix in (".parquet", ".jsonl", ".json")) if path.is_dir() else [str(path)]
db = duckdb.connect(config={"autoinstall_known_extensions": False})
table = db.read_json(files, sample_size=-1) if files[0].endswith((".jsonl", ".json")) else db.read_parquet(files, hive_partitioning=True)
types = dict(sorted(zip(table.columns, table.types)))


def hash_of(value, kind, depth=0):
    """Returns SQL for a hash of a nested value that ignores the order of its fields, and fields that are null."""
    if kind.id == "struct":
        parts = [f"coalesce(hash('{name}', {hash_of(f'struct_extract({value}, {name!r})', inner, depth)}) % 1000003 * (struct_extract({value}, '{name}') IS NOT NULL)::INTEGER, 0)" for name, inner in kind.children]
        return f"({' + '.join(parts)})::BIGINT"
    if kind.id == "list":
        items = f"list_transform({value}, lambda item{depth}: {hash_of(f'item{depth}', kind.children[0][1], depth + 1)})"
        return f"list_sort({items})" if "unordered" in sys.argv[2:] else items
    if kind.id.startswith("timestamp"):
        return f"epoch_ms({value})"
    if kind.id == "uuid":
        return f"{value}::VARCHAR"
    # A double alone would lose the last digits of a 64-bit id.
    return value if kind.id in ("varchar", "boolean") else f"hash({value}::DOUBLE, ({value} % 4096)::DOUBLE)"


def is_key(name, kind):
    return "id" in name.lower() or kind.id.startswith(("struct", "list", "varchar", "uuid", "timestamp"))


keys = [hash_of(name, kind) for name, kind in types.items() if is_key(name, kind)]
measures = [name for name, kind in types.items() if not is_key(name, kind)]
row_hash = f"hash({', '.join(keys) or 0})"
exact = ["count(*)", f"sum({row_hash})", *(f"count({name})" for name in measures)]
# An undefined statistic, such as the deviation of one value, is NULL in some engines and not finite in others.
defined = table.project(", ".join(f"CASE WHEN isfinite({name}::DOUBLE) THEN {name} END AS {name}" if name in measures else name for name in types))
sums = [f"coalesce(fsum({name}::DOUBLE * (1 + {row_hash} % 1024)), 0)" for name in measures]
figures = defined.aggregate(", ".join(exact + sums)).fetchall()[0]
sorted_by = [word.removeprefix("sorted=") for word in sys.argv[2:] if word.startswith("sorted=")]
# A window without a partition or an order streams the rows as they are stored.
descents = [table.query("result", f"SELECT count(*) FROM (SELECT {name} < lag({name}) OVER () AS falls FROM result) WHERE falls").fetchall() for name in sorted_by]
print(json.dumps({"exact": str([list(types), figures[: len(exact)], *descents]), "sums": figures[len(exact) :]}))
