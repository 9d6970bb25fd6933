"""Writes trades and quotes of 1,000 symbols, in random order and without ties: window_tables.py ROWS SEED FOLDER"""
import sys

import duckdb

rows, seed, folder = int(sys.argv[1]), int(sys.argv[2]), sys.argv[3]
db = duckdb.connect(config={"autoinstall_known_extensions": False})
db.execute("SET enable_progress_bar = false")
for side, (table, measure) in enumerate([("trades", "amount"), ("quotes", "price")]):
    db.sql(f"""
        SELECT (hash(i, {seed}, {side}) % 1000)::INTEGER AS symbol_id, i::INTEGER AS tick_id,
            (hash(i, {seed}, {side}, 1) % 100000) / 100 AS {measure}
        FROM range({rows}) t(i) ORDER BY hash(i, {seed}, {side}, 2)
    """).write_parquet(f"{folder}/{table}.parquet")
