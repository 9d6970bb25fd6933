"""Makes the tables and events of `pnpm bench changes`, and applies the events with other programs: changes.py COMMAND KIND [NUMBER]"""
import glob, os, sys, time

command, kind = sys.argv[1:3]
BATCHES, FILES = 10, 20
batches = sorted(glob.glob("events-*.parquet"))


def catalog():
    from pyiceberg.catalog.rest import RestCatalog
    return RestCatalog("bench", uri=os.environ["ICEBERG_CATALOG_URL"])


def orders(ids, lsn):
    import pyarrow as pa
    shops, states = pa.array([f"shop {each}" for each in range(1000)]), pa.array(["new", "paid", "sent", "returned"])
    return pa.table({
        "id": ids, "lsn": lsn, "shop": shops.take(ids * 7919 % 1000), "status": states.take((ids + lsn) % 4),
        "amount": (ids + lsn) * 31 % 10007 / 4, "note": pa.array(ids * 2654435761 % 2**40 + lsn).cast("string"),
    })


def events(rows):
    """A tenth as many as rows: updates and deletes all over the table, and new keys. A key may repeat within a batch."""
    import numpy as np, pyarrow.parquet as pq
    random, size = np.random.default_rng(1), rows // 10 // BATCHES
    for batch in range(BATCHES):
        lsn = 1 + batch * size + np.arange(size)
        ids = np.where(random.random(size) < 0.2, rows + lsn, random.integers(0, rows, size))
        pq.write_table(orders(ids, lsn).append_column("gone", [random.random(size) < 0.1]), f"events-{batch}.parquet")


def create(rows):
    import numpy as np, shutil
    parts = (orders(ids, ids * 0) for ids in np.array_split(np.arange(rows), FILES))
    if kind == "delta":
        from deltalake import write_deltalake
        shutil.rmtree("lake", ignore_errors=True)
        for part in parts: write_deltalake("lake/orders", part, mode="append")
        return
    if catalog().table_exists("shop.orders"): catalog().drop_table("shop.orders")
    shutil.rmtree("warehouse", ignore_errors=True)
    table = catalog().create_table("shop.orders", orders(np.arange(0), np.arange(0)).schema)
    for part in parts: table.append(part)


def newest(path):
    import duckdb
    return duckdb.sql(f"FROM '{path}' QUALIFY row_number() OVER (PARTITION BY id ORDER BY lsn DESC) = 1").to_arrow_table()


def with_deltalake(path):
    from deltalake import DeltaTable
    merge = DeltaTable("lake/orders").merge(newest(path), "t.id = s.id", source_alias="s", target_alias="t", streamed_exec=False)
    merge = merge.when_matched_delete("s.gone AND s.lsn >= t.lsn").when_matched_update_all("s.lsn >= t.lsn", except_cols=["gone"])
    merge.when_not_matched_insert_all("NOT s.gone", except_cols=["gone"]).execute()


def with_pyiceberg(path):
    """Its upsert cannot delete, so this replaces the rows of the keys. It does not compare lsn."""
    import pyarrow.compute as pc
    from pyiceberg.expressions import In
    rows = newest(path)
    catalog().load_table("shop.orders").overwrite(rows.filter(~pc.field("gone")).drop("gone"), In("id", rows["id"].to_pylist()))


def spark_merger(threads):
    from pyspark.sql import SparkSession
    os.environ["SPARK_LOCAL_IP"] = "127.0.0.1"
    own = {
        "spark.driver.extraClassPath": ":".join(glob.glob(f"{sys.prefix}/jars/delta-*") + glob.glob(f"{sys.prefix}/jars/unitycatalog-*")),
        "spark.sql.extensions": "io.delta.sql.DeltaSparkSessionExtension",
        "spark.sql.catalog.spark_catalog": "org.apache.spark.sql.delta.catalog.DeltaCatalog",
        "spark.databricks.delta.snapshotPartitions": threads,
    } if kind == "delta" else {
        "spark.driver.extraClassPath": ":".join(glob.glob(f"{os.environ['FANFOLD_ICEBERG']}/spark/*.jar")),
        "spark.sql.extensions": "org.apache.iceberg.spark.extensions.IcebergSparkSessionExtensions",
        "spark.sql.catalog.lake": "org.apache.iceberg.spark.SparkCatalog",
        "spark.sql.catalog.lake.type": "rest",
        "spark.sql.catalog.lake.uri": os.environ["ICEBERG_CATALOG_URL"],
    }
    spark = SparkSession.builder.master(f"local[{threads}]").config(map={
        "spark.driver.bindAddress": "127.0.0.1", "spark.driver.host": "127.0.0.1", "spark.driver.memory": "4g", "spark.ui.enabled": "false",
        "spark.ui.showConsoleProgress": "false", "spark.sql.shuffle.partitions": 4 * threads, "spark.log.level": "ERROR", **own,
    }).getOrCreate()
    target = f"delta.`{os.getcwd()}/lake/orders`" if kind == "delta" else "lake.shop.orders"

    def merge(path):
        spark.read.parquet(path).createOrReplaceTempView("events")
        spark.sql(f"""MERGE INTO {target} t
            USING (SELECT * FROM (SELECT *, row_number() OVER (PARTITION BY id ORDER BY lsn DESC) AS n FROM events) WHERE n = 1) s ON t.id = s.id
            WHEN MATCHED AND s.gone AND s.lsn >= t.lsn THEN DELETE WHEN MATCHED AND s.lsn >= t.lsn THEN UPDATE SET *
            WHEN NOT MATCHED AND NOT s.gone THEN INSERT *""").collect()
    return merge


def digest():
    import duckdb
    if kind == "delta":
        from deltalake import DeltaTable
        rows = DeltaTable("lake/orders").to_pyarrow_dataset()
    else:
        rows = catalog().load_table("shop.orders").scan().to_arrow()
    print(duckdb.sql("SELECT count(*), sum(hash(id, lsn, shop, status, amount, note)) FROM rows").fetchall())


if command in ("events", "create"):
    {"events": events, "create": create}[command](int(sys.argv[3]))
elif command == "digest":
    digest()
else:
    merge = spark_merger(int(sys.argv[3])) if command == "Spark" else {"deltalake": with_deltalake, "pyiceberg": with_pyiceberg}[command]
    started = time.monotonic()
    for path in batches: merge(path)
    with open("seconds", "w") as file: file.write(str(time.monotonic() - started))
