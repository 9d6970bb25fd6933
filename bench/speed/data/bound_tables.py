"""Writes a table of 50 columns and three narrow ones, in DuckDB's default row groups: bound_tables.py ROWS SEED FOLDER"""
import sys

import duckdb

rows, seed, folder = int(sys.argv[1]), int(sys.argv[2]), sys.argv[3]
db = duckdb.connect(config={"autoinstall_known_extensions": False})
db.execute("SET enable_progress_bar = false")
texts = [f"md5(hash(i, {seed}, {n})::VARCHAR) AS id{n}" for n in range(10)]
numbers = [f"(hash(i, {seed}, {n}) % 1000000000) / 100 AS number{n}" for n in range(40)]
db.sql(f"SELECT {', '.join(texts + numbers)} FROM range({rows // 4}) t(i)").write_parquet(f"{folder}/wide.parquet")
for side, (table, count) in enumerate([("orders", rows), ("payments", rows), ("notes", rows // 10)]):
    db.sql(f"""
        SELECT i::INTEGER AS order_id, md5((hash(i, {seed}, {side}) % {rows // 2})::VARCHAR) AS customer_id,
            (hash(i, {seed}, {side}, 1) % 100000) / 100 AS amount
        FROM range({count}) t(i) ORDER BY hash(i, {seed}, {side}, 2)
    """).write_parquet(f"{folder}/{table}.parquet")
