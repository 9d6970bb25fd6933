"""Runs one work of `pnpm bench remote` with Polars, which reads and writes Delta tables through deltalake."""
import os
import sys

import polars as pl

names = ["AWS_ENDPOINT_URL", "AWS_REGION", "AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"]
options = {name.lower(): os.environ[name] for name in names} | {"aws_allow_http": "true"}
access = {"storage_options": options, "credential_provider": None}


def scan(how, path, **more):
    return how(f"s3://lake/{path}", **access, **more)


def csv(path):
    return scan(pl.scan_csv, path)


def totals(rows, key="shop"):
    return rows.group_by(key).agg(pl.col("amount").sum())


def save(rows, to="s3://results/out/rows/0.parquet"):
    rows.sink_parquet(to, compression="snappy", **access)


works = {
    "small-files": lambda: totals(csv("small/*.csv")),
    "gzip-files": lambda: totals(scan(pl.scan_ndjson, "logs/*.gz")),
    "limit": lambda: scan(pl.scan_ndjson, "logs/*.gz").head(5),
    "long-listing": lambda: scan(pl.scan_ndjson, "tree/*/*.gz").head(5),
    "two-columns": lambda: totals(scan(pl.scan_parquet, "columns/")),
    "count": lambda: scan(pl.scan_parquet, "vectors/").select(amount=pl.len()),
    "two-folders": lambda: totals(
        scan(pl.scan_parquet, "days/", hive_partitioning=True).filter(pl.col("day").is_between(pl.lit("d0803"), pl.lit("d0804")))
    ),
    "delta-read": lambda: totals(scan(pl.scan_delta, "commits")),
    "small-join": lambda: totals(csv("hours/*.csv").join(csv("towns.csv"), on="shop"), "town"),
    "large-csv": lambda: totals(csv("large.csv")),
    "few-rows": lambda: save(csv("few.csv")),
    "delta-append": lambda: csv("few.csv").collect().write_delta("s3://results/out/rows", mode="append", **access),
    "convert": lambda: save(csv("hours/*.csv")),
    "large-output": lambda: save(csv("large.csv")),
    "partitioned-output": lambda: save(csv("hours/*.csv"), pl.PartitionBy("s3://results/out/rows/", key="shop")),
}

answer = works[sys.argv[1]]()
if answer is not None:
    answer.collect().write_ndjson("answer.jsonl")
