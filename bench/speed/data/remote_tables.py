"""`make DIR` writes the tables of `pnpm bench remote`, and the answer of each work. `digest DIR` prints the answer in an output.

An answer is the number of rows and the sum of their column `amount`.
"""
import gzip
import json
import random
import sys
from pathlib import Path

import pyarrow as pa
import pyarrow.csv
import pyarrow.parquet as pq
from deltalake import DeltaTable, write_deltalake

verb, root = sys.argv[1], Path(sys.argv[2])
draws = random.Random(1)
SHOPS = 20


def sales(count):
    return pa.table({
        "shop": [f"shop-{n % SHOPS}" for n in range(count)],
        "amount": pa.array(draws.choices(range(1000), k=count), pa.int32()),
        "note": [f"note, {draws.randbytes(40).hex()}" for _ in range(count)],
    })


def write_gzip(table, path):
    path.write_bytes(gzip.compress("".join(json.dumps(row) + "\n" for row in table.to_pylist()).encode()))


def write_vectors(table, path):
    values = pa.array([draws.random() for _ in range(256 * len(table))], pa.float32())
    vectors = pa.ListArray.from_arrays(range(0, len(values) + 1, 256), values)
    pq.write_table(table.append_column("embedding", vectors), path, use_dictionary=False)


def write_commit(table, path):
    write_deltalake(path, table, mode="append")


def files(name, count, rows, write):
    """Returns the amounts of each file. `name` is formatted with the numbers of the file and of its folder."""
    amounts = []
    for n in range(count):
        table, path = sales(rows), root / "lake" / name.format(n, n // 300)
        path.parent.mkdir(parents=True, exist_ok=True)
        write(table, path)
        amounts.append(table["amount"].to_pylist())
    return amounts


def total(amounts):
    return sum(map(sum, amounts))


def make():
    few = files("few.csv", 1, 5, pa.csv.write_csv)
    small = files("small/{:04}.csv", 300, 200, pa.csv.write_csv)
    logs = files("logs/{:04}.jsonl.gz", 2000, 40, write_gzip)
    columns = files("columns/{:04}.parquet", 100, 8000, pq.write_table)
    files("vectors/{:04}.parquet", 10, 5000, write_vectors)
    days = files("days/day=d{:04}/0.parquet", 1000, 40, pq.write_table)
    commits = files("commits", 200, 40, write_commit)
    hours = files("hours/{:04}.csv", 24, 500, pa.csv.write_csv)
    large = files("large.csv", 1, 1_000_000, pa.csv.write_csv)
    tree = files("tree/{1:03}/{0:05}.jsonl.gz", 30_000, 5, write_gzip)
    (root / "lake/towns.csv").write_text("shop,town,floors\nshop-0,Ulm,2\n")
    (root / "answers.json").write_text(json.dumps({
        "small-files": [SHOPS, total(small)],
        "gzip-files": [SHOPS, total(logs)],
        "limit": [5, sum(logs[0][:5])],
        "long-listing": [5, total(tree[:1])],
        "two-columns": [SHOPS, total(columns)],
        "count": [1, 50_000],
        "two-folders": [SHOPS, total(days[803:805])],
        "delta-read": [SHOPS, total(commits)],
        "small-join": [1, total(each[::SHOPS] for each in hours)],
        "large-csv": [SHOPS, total(large)],
        "few-rows": [5, total(few)],
        "delta-append": [8005, total(commits + few)],
        "convert": [12_000, total(hours)],
        "large-output": [1_000_000, total(large)],
        "partitioned-output": [12_000, total(hours)],
    }))


def digest():
    paths = DeltaTable(root).file_uris() if (root / "_delta_log").exists() else root.rglob("*.parquet")
    amounts = [pq.ParquetFile(path).read(["amount"])["amount"].to_pylist() for path in paths]
    print(json.dumps([sum(map(len, amounts)), total(amounts)]))


{"make": make, "digest": digest}[verb]()
