"""Generates the tables of db-benchmark as Parquet: h2o_tables.py ROWS SEED FOLDER

The rules are those of github.com/duckdblabs/db-benchmark for 100 groups, no missing values and random order.
Random numbers are hashes of the row number, so the data depends only on the seed and on DuckDB's hash function.
"""
import itertools
import pathlib
import sys

import duckdb

rows, seed, folder = int(sys.argv[1]), int(sys.argv[2]), pathlib.Path(sys.argv[3])
db = duckdb.connect(config={"autoinstall_known_extensions": False, "temp_directory": str(folder / "spilled")})
streams = itertools.count()


def random():
    """Returns SQL for a random 64-bit number per row i, independent of those of other calls."""
    return f"hash(xor(hash(i), hash('{seed} {next(streams)}')))"


def one_to(n):
    return f"({random()} % {n} + 1)::INTEGER"


def measure():
    return f"({random()} % 100000000)::DOUBLE / 1000000"


def write(name, sql):
    db.sql(sql).write_parquet(str(folder / f"{name}.parquet"))


def write_grouped():
    few, many = 100, max(1, rows // 100)
    write("grouped", f"""
        SELECT printf('id%03d', {one_to(few)}) AS id1, printf('id%03d', {one_to(few)}) AS id2, printf('id%010d', {one_to(many)}) AS id3,
            {one_to(few)} AS id4, {one_to(few)} AS id5, {one_to(many)} AS id6, {one_to(5)} AS v1, {one_to(15)} AS v2, {measure()} AS v3
        FROM range({rows}) numbers(i)""")


# The original needs 10 million rows or more. Below that, the small tables keep 10 keys.
key_counts = {1: max(10, rows // 10**6), 2: max(10, rows // 10**3), 3: rows}


def key_column(key, size, is_right):
    """Returns SQL for `size` shuffled values that include each key of one side. The sides share 90 % of their keys."""
    n = key_counts[key]
    drawn = f"SELECT i, CASE WHEN i < {n} THEN i ELSE ({random()} % {n})::BIGINT END AS drawn FROM range({size}) numbers(i)"
    position = f"CASE WHEN drawn < {n - n // 10} THEN drawn ELSE drawn + {n // 10} END" if is_right else "drawn"
    return f"SELECT id FROM ({drawn}) JOIN keys{key} ON position = {position} ORDER BY {random()}"


def write_joined(name, keys, size, is_right):
    for key in keys:
        db.execute(f"CREATE OR REPLACE TABLE column{key} AS {key_column(key, size, is_right)}")
    numbers = ", ".join(f"column{key}.id AS id{key}" for key in keys)
    texts = ", ".join(f"'id' || column{key}.id AS id{key + 3}" for key in keys)
    columns = " ".join(f"POSITIONAL JOIN column{key}" for key in keys)
    write(name, f"SELECT {numbers}, {texts}, {measure()} AS {'v2' if is_right else 'v1'} FROM range({size}) numbers(i) {columns}")


write_grouped()
for key, n in key_counts.items():
    db.execute(f"""CREATE TABLE keys{key} AS
        SELECT row_number() OVER (ORDER BY {random()}) - 1 AS position, (i + 1)::INTEGER AS id FROM range({n + n // 10}) numbers(i)""")
write_joined("x", [1, 2, 3], rows, False)
write_joined("small", [1], key_counts[1], True)
write_joined("medium", [1, 2], key_counts[2], True)
write_joined("big", [1, 2, 3], rows, True)
