"""Runs SQL queries on another engine: sql_engines.py ENGINE THREADS DATA SQL OUT RESULT QUERY...

DATA has one file per table. Query q07 is the seventh statement of the file SQL. Its rows go to OUT/q07.RESULT,
where RESULT is jsonl or parquet. OUT/q07.seconds gets its wall time without the engine's start, and for Spark its CPU time.
A comment in a statement makes the result a folder: /* format: jsonl */ or /* folders: COLUMN */.
FANFOLD_BENCH_MEMORY, such as 1GB, limits the memory of DuckDB or the heap of Spark. Both then spill to TMPDIR.
"""
import decimal
import json
import os
import pathlib
import re
import sys
import tempfile
import time

engine, threads, data, sql_file, out, result_format, *queries = sys.argv[1:]
statements = pathlib.Path(sql_file).read_text().split(";\n")
files = {path.stem: str(path) for path in pathlib.Path(data).iterdir() if path.is_file()}
memory = os.environ.get("FANFOLD_BENCH_MEMORY")
# The process that does the work.
engine_pid = os.getpid()


def tables_of(sql):
    return {name: path for name, path in files.items() if re.search(rf"\b{name}\b", sql)}


def hint_of(sql, name):
    found = re.search(rf"/\* {name}: (\w+) \*/", sql)
    return found and found[1]


def start_duckdb():
    import duckdb

    limits = {"memory_limit": memory, "temp_directory": f"{tempfile.gettempdir()}/duckdb"} if memory else {}
    db = duckdb.connect(config={"threads": threads, "autoinstall_known_extensions": False, **limits})

    def run(sql, target):
        for name, path in tables_of(sql).items():
            {".parquet": db.read_parquet, ".csv": db.read_csv, ".jsonl": db.read_json}[pathlib.Path(path).suffix](path).create_view(name)
        if hint_of(sql, "format"):
            return db.execute(f"COPY ({sql}) TO '{target}' (FORMAT json, PER_THREAD_OUTPUT)")
        if hint_of(sql, "folders"):
            return db.sql(sql).write_parquet(target, partition_by=[hint_of(sql, "folders")])
        if target is not None:
            return db.sql(sql).write_parquet(target)
        result = db.execute(sql)
        return [dict(zip([column[0] for column in result.description], row)) for row in result.fetchall()]

    return run


def start_polars():
    os.environ["POLARS_MAX_THREADS"] = threads
    import polars

    def scan(path):
        return polars.scan_parquet(path) if path.endswith(".parquet") else polars.scan_csv(path, try_parse_dates=True)

    def run(sql, target):
        frames = {name: scan(path) for name, path in tables_of(sql).items()}
        result = polars.SQLContext(frames).execute(sql)
        # The other engines compress with Snappy by default.
        return result.collect().to_dicts() if target is None else result.sink_parquet(target, compression="snappy")

    return run


def start_spark():
    global engine_pid
    os.environ["SPARK_LOCAL_IP"] = "127.0.0.1"
    from pyspark.sql import SparkSession

    builder = SparkSession.builder.master(f"local[{threads}]").config("spark.ui.enabled", "false")
    if memory:
        builder = builder.config("spark.driver.memory", memory.removesuffix("B")).config("spark.local.dir", tempfile.gettempdir())
    else:
        # The default of 200 partitions is for clusters, or for data that exceeds the memory.
        builder = builder.config("spark.driver.memory", "8g").config("spark.sql.shuffle.partitions", 2 * int(threads))
    builder = builder.config("spark.sql.session.timeZone", "UTC")
    spark = builder.config("spark.driver.bindAddress", "127.0.0.1").config("spark.driver.host", "127.0.0.1").getOrCreate()
    engine_pid = spark.sparkContext._gateway.proc.pid
    for name, path in tables_of(" ".join(statements[int(query[1:]) - 1] for query in queries)).items():
        kind = {".parquet": "parquet", ".csv": "csv", ".jsonl": "json"}[pathlib.Path(path).suffix]
        # Inferring the times of all JSON texts would take minutes.
        options = {"inferTimestamp": True, "samplingRatio": 0.002} if kind == "json" else {"header": True, "inferSchema": True}
        spark.read.load(path, kind, **options).createOrReplaceTempView(name)

    def run(sql, target):
        result = spark.sql(sql.replace("* EXCLUDE", "* EXCEPT").replace("struct_pack", "struct"))
        if target is None:
            return [row.asDict() for row in result.collect()]
        return result.write.save(target, "json" if hint_of(sql, "format") else "parquet", partitionBy=hint_of(sql, "folders"))

    return run


def cpu_seconds():
    """Returns the engine's user and system time so far, or NaN without Linux's /proc."""
    stat = pathlib.Path(f"/proc/{engine_pid}/stat")
    if not stat.exists():
        return float("nan")
    fields = stat.read_text().rsplit(")", 1)[1].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def plain(value):
    return float(value) if isinstance(value, decimal.Decimal) else str(value)


run = {"duckdb": start_duckdb, "polars": start_polars, "spark": start_spark}[engine]()
for query in queries:
    target = pathlib.Path(out, f"{query}.{result_format}")
    start, cpu_start = time.perf_counter(), cpu_seconds()
    rows = run(statements[int(query[1:]) - 1], str(target) if result_format == "parquet" else None)
    seconds = f"{time.perf_counter() - start} {cpu_seconds() - cpu_start}"
    if result_format == "jsonl":
        target.write_text("".join(json.dumps(row, default=plain) + "\n" for row in rows))
    pathlib.Path(out, f"{query}.seconds").write_text(seconds)
