"""Runs SQL on Delta Spark: the arguments after the number of threads, or else lines of standard input. Prints each result as a line of JSON."""
import glob, json, os, sys
from pyspark.sql import SparkSession

os.environ["SPARK_LOCAL_IP"] = "127.0.0.1"
spark = SparkSession.builder.master(f"local[{sys.argv[1]}]").config(map={
    "spark.driver.extraClassPath": ":".join(glob.glob(f"{sys.prefix}/jars/delta-*") + glob.glob(f"{sys.prefix}/jars/unitycatalog-*")),
    "spark.driver.memory": "2g",
    "spark.sql.extensions": "io.delta.sql.DeltaSparkSessionExtension",
    "spark.sql.catalog.spark_catalog": "org.apache.spark.sql.delta.catalog.DeltaCatalog",
    "spark.sql.session.timeZone": "UTC",
    "spark.sql.shuffle.partitions": sys.argv[1],
    "spark.databricks.delta.snapshotPartitions": sys.argv[1],
    "spark.ui.enabled": "false",
    "spark.ui.showConsoleProgress": "false",
    "spark.log.level": "ERROR",
}).getOrCreate()
for statement in sys.argv[2:] or sys.stdin:
    print(json.dumps([" ".join(map(str, row)) for row in spark.sql(statement).collect()]), flush=True)
