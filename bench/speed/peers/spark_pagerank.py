"""PageRank with Spark's data frames, two threads: python3 spark_pagerank.py INPUT OUTPUT ROUNDS"""
import sys

from pyspark.sql import SparkSession
from pyspark.sql import functions as f

if __name__ == "__main__":
    source, target, rounds = sys.argv[1:4]
    spark = (
        SparkSession.builder.master("local[2]")
        .config("spark.ui.enabled", "false")
        .config("spark.driver.host", "127.0.0.1")
        .config("spark.driver.bindAddress", "127.0.0.1")
        .config("spark.sql.shuffle.partitions", "2")
        .config("spark.driver.memory", "4g")
        .getOrCreate()
    )
    spark.sparkContext.setLogLevel("ERROR")
    edges = spark.read.csv(source, sep=" ", schema="page INT, to INT")
    links = edges.groupBy("page").agg(f.collect_list("to").alias("to")).cache()
    ranks = links.select("page", f.lit(1.0).alias("rank"))
    for _ in range(int(rounds)):
        shares = links.join(ranks, "page").select(
            f.explode("to").alias("page"), (f.col("rank") / f.size("to")).alias("share")
        )
        ranks = shares.groupBy("page").agg((0.15 + 0.85 * f.sum("share")).alias("rank"))
        # Without it, the plan of each round has those of all before.
        ranks = ranks.localCheckpoint()
    rows = ranks.select("page", f.floor(f.col("rank") * 1e6 + 0.5**0.5).cast("long"))
    rows.write.csv(target, sep="\t")
