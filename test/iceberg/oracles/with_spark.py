"""Answers requests with Spark. The argument is FANFOLD_ICEBERG."""
import decimal, glob, os, subprocess, sys, tempfile
from answers import serve
from pyspark.sql import SparkSession, types


def start(folder):
    jars = glob.glob(f"{sys.argv[1]}/spark/*.jar") + glob.glob(f"{sys.argv[1]}/s3/*.jar")
    source = os.path.join(os.path.dirname(__file__), "TableChanges.java")
    subprocess.run(["javac", "--release", "17", "-proc:none", "-cp", ":".join(jars), "-d", folder, source], check=True)
    return SparkSession.builder.master("local[1]").config(map={
        "spark.driver.bindAddress": "127.0.0.1",
        "spark.driver.host": "127.0.0.1",
        "spark.driver.extraClassPath": ":".join([folder, *jars]),
        "spark.driver.extraJavaOptions": f"-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m -XX:+UseSerialGC -Djava.io.tmpdir={folder}",
        "spark.driver.memory": "1500m",
        "spark.sql.extensions": "org.apache.iceberg.spark.extensions.IcebergSparkSessionExtensions",
        "spark.sql.session.timeZone": "UTC",
        "spark.sql.sources.partitionOverwriteMode": "dynamic",
        # Spark takes a literal for nullable in places where it is not. It still checks the values.
        "spark.sql.iceberg.check-nullability": "false",
        # Cached equality deletes are applied wrongly to a query with other columns.
        "spark.sql.iceberg.executor-cache.enabled": "false",
        "spark.sql.warehouse.dir": f"{folder}/warehouse",
        # The tables are tiny, so planning and compiling cost more than running.
        "spark.sql.adaptive.enabled": "false",
        "spark.sql.codegen.wholeStage": "false",
        "spark.sql.shuffle.partitions": "1",
        "spark.ui.enabled": "false",
        "spark.ui.showConsoleProgress": "false",
        "spark.log.level": "OFF",
    }).getOrCreate()


def scaled(value, type):
    """Spark sends a small decimal to Python with other digits than its type has."""
    if value is None:
        return None
    if isinstance(type, types.StructType):
        return {field.name: scaled(each, field.dataType) for field, each in zip(type, value)}
    if isinstance(type, types.ArrayType):
        return [scaled(each, type.elementType) for each in value]
    if isinstance(type, types.MapType):
        return {key: scaled(each, type.valueType) for key, each in value.items()}
    return decimal.Decimal(f"{value:.{type.scale}f}") if isinstance(type, types.DecimalType) else value


def sql(statement):
    frame = spark.sql(statement)
    return [scaled(row, frame.schema) for row in frame.collect()]


def names_for(properties):
    name = "at_" + properties["uri"].rsplit(":", 1)[1]
    if spark.catalog.currentCatalog() != name:
        spark.conf.set(f"spark.sql.catalog.{name}", "org.apache.iceberg.spark.SparkCatalog")
        # With its cache, Spark would miss the commits of other programs.
        for key, value in {**properties, "cache-enabled": "false"}.items():
            spark.conf.set(f"spark.sql.catalog.{name}.{key}", value)
        spark.catalog.setCurrentCatalog(name)
    load = lambda table: spark._jvm.org.apache.iceberg.spark.Spark3Util.loadIcebergTable(spark._jsparkSession, table)
    return {"spark": spark, "sql": sql, "jvm": spark._jvm, "java_table": load}


with tempfile.TemporaryDirectory(prefix="fanfold-spark-", ignore_cleanup_errors=True) as folder:
    spark = start(folder)
    serve(names_for)
    spark.stop()
