"""The `logs` workload with a Python function: python3 parse_logs.py INPUT OUTPUT pyspark|dask|daft WORKERS"""
import os
import re
import sys

COMBINED_FORMAT = re.compile(r'^(\S+) \S+ \S+ \[([^\]]+)\] "(\w+) ([^ ?"]+)[^"]*" (\d{3}) (\d+|-) "[^"]*" "([^"]*)"$')
NUMBER = re.compile(r"/\d+(?=/|$)")
BROWSERS = [
    ("bot", re.compile("bot|crawler|spider", re.IGNORECASE)),
    ("Firefox", re.compile(r"Firefox/\d")),
    ("Chrome", re.compile(r"Chrome/\d")),
    ("Safari", re.compile(r"Safari/\d")),
]


def parse_request(line):
    """The same as plain/parse-request.ts. Returns ((route, status, browser), (1, bytes)), or None."""
    match = COMBINED_FORMAT.match(line)
    if match is None:
        return None
    path, status, size, agent = match.group(4, 5, 6, 7)
    browser = next((name for name, pattern in BROWSERS if pattern.search(agent)), "other")
    return (NUMBER.sub("/:id", path), int(status), browser), (1, 0 if size == "-" else int(size))


def added(a, b):
    return a[0] + b[0], a[1] + b[1]


def with_pyspark(source, workers):
    os.environ.update(SPARK_LOCAL_IP="127.0.0.1", PYSPARK_PYTHON=sys.executable)
    from pyspark import SparkConf, SparkContext

    settings = {"ui.enabled": "false", "driver.host": "127.0.0.1", "driver.bindAddress": "127.0.0.1", "driver.memory": "4g"}
    spark = SparkContext(f"local[{workers}]", "logs", conf=SparkConf().setAll((f"spark.{name}", value) for name, value in settings.items()))
    return spark.textFile(source).map(parse_request).filter(bool).reduceByKey(added, workers).collect()


def with_dask(source, workers):
    import dask.bag

    pairs = dask.bag.read_text(source, blocksize="16MiB").map(parse_request).filter(bool)
    totals = pairs.foldby(lambda pair: pair[0], lambda total, pair: added(total, pair[1]), (0, 0), added, (0, 0))
    # By default, one process would get several blocks at a time while the others wait.
    return totals.compute(scheduler="processes", num_workers=workers, chunksize=1)


def with_daft(source, workers):
    os.environ.update(DO_NOT_TRACK="true", SCARF_NO_ANALYTICS="true", DAFT_ANALYTICS_ENABLED="0", DAFT_PROGRESS_BAR="0")
    import daft

    text, integer = daft.DataType.string(), daft.DataType.int64()

    # Threads would share Python's global lock.
    @daft.cls(max_concurrency=workers, use_process=True)
    class Parser:
        @daft.method(return_dtype=daft.DataType.struct({"route": text, "status": integer, "browser": text, "bytes": integer}))
        def parse(self, line):
            pair = parse_request(line)
            return pair and {"route": pair[0][0], "status": pair[0][1], "browser": pair[0][2], "bytes": pair[1][1]}

    parsed = daft.read_text(source).select(Parser().parse(daft.col("text")).alias("request"))
    requests = parsed.select(daft.col("request").unnest()).where(daft.col("route").not_null())
    totals = requests.groupby("route", "status", "browser").agg(daft.col("bytes").count().alias("requests"), daft.col("bytes").sum())
    return [(row[:3], row[3:]) for row in zip(*totals.to_pydict().values())]


if __name__ == "__main__":
    source, target, engine, workers = sys.argv[1:5]
    totals = {"pyspark": with_pyspark, "dask": with_dask, "daft": with_daft}[engine](source, int(workers))
    with open(target, "w", encoding="utf-8") as out:
        out.writelines("%s\t%d\t%s\t%d\t%d\n" % (*key, *total) for key, total in totals)
