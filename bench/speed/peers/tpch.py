"""Runs queries of TPC-H on another engine: tpch.py ENGINE THREADS DATA FORMAT SQL OUT QUERY...

Writes the rows of each query to OUT/QUERY.jsonl, and its seconds, without the engine's start, to OUT/QUERY.seconds.
"""
import decimal
import json
import os
import pathlib
import re
import sys
import time

engine, threads, data, file_format, sql_file, out, *queries = sys.argv[1:]
statements = pathlib.Path(sql_file).read_text().split(";\n")
files = {path.stem: str(path) for path in pathlib.Path(data).glob(f"*.{file_format}")}


def tables_of(sql):
    return {name: path for name, path in files.items() if re.search(rf"\b{name}\b", sql)}


def start_duckdb():
    import duckdb

    db = duckdb.connect(config={"threads": threads})

    def run(sql):
        for name, path in tables_of(sql).items():
            (db.read_parquet if file_format == "parquet" else db.read_csv)(path).create_view(name)
        result = db.execute(sql)
        return [dict(zip([column[0] for column in result.description], row)) for row in result.fetchall()]

    return run


def start_polars():
    os.environ["POLARS_MAX_THREADS"] = threads
    import polars

    def scan(path):
        return polars.scan_parquet(path) if file_format == "parquet" else polars.scan_csv(path, try_parse_dates=True)

    def run(sql):
        frames = {name: scan(path) for name, path in tables_of(sql).items()}
        return polars.SQLContext(frames).execute(sql).collect().to_dicts()

    return run


def start_spark():
    os.environ["SPARK_LOCAL_IP"] = "127.0.0.1"
    from pyspark.sql import SparkSession

    builder = SparkSession.builder.master(f"local[{threads}]").config("spark.ui.enabled", "false")
    # The default of 200 partitions is for clusters.
    builder = builder.config("spark.driver.memory", "8g").config("spark.sql.shuffle.partitions", 2 * int(threads))
    spark = builder.config("spark.driver.bindAddress", "127.0.0.1").config("spark.driver.host", "127.0.0.1").getOrCreate()
    for name, path in files.items():
        table = spark.read.parquet(path) if file_format == "parquet" else spark.read.csv(path, header=True, inferSchema=True)
        table.createOrReplaceTempView(name)
    return lambda sql: [row.asDict() for row in spark.sql(sql).collect()]


def plain(value):
    return float(value) if isinstance(value, decimal.Decimal) else str(value)


run = {"duckdb": start_duckdb, "polars": start_polars, "spark": start_spark}[engine]()
for query in queries:
    start = time.perf_counter()
    rows = run(statements[int(query[1:]) - 1])
    pathlib.Path(out, f"{query}.seconds").write_text(str(time.perf_counter() - start))
    pathlib.Path(out, f"{query}.jsonl").write_text("".join(json.dumps(row, default=plain) + "\n" for row in rows))
