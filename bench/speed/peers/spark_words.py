"""Word count with Spark, two threads: python3 spark_words.py INPUT OUTPUT frames|functions

`frames` are run by Java alone; `functions` are Python's, as in Spark's own example.
"""
import sys

from pyspark.sql import SparkSession
from pyspark.sql import functions as f

if __name__ == "__main__":
    source, target, kind = sys.argv[1:4]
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
    if kind == "frames":
        words = spark.read.text(source).select(f.explode(f.split("value", " ")).alias("word"))
        words.groupBy("word").count().write.csv(target, sep="\t")
    else:
        lines = spark.sparkContext.textFile(source)
        pairs = lines.flatMap(lambda line: line.split(" ")).map(lambda word: (word, 1))
        counts = pairs.reduceByKey(lambda a, b: a + b, 2)
        counts.map(lambda pair: "%s\t%d" % pair).saveAsTextFile(target)
