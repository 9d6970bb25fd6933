"""Finds the settings of Spark that do not suit a job."""

import os
import re

OVERHEAD_LEAST_MIB = 384
CHECKPOINT_WARNING = (
    "With dynamic allocation, Spark may remove the executors that hold this job's checkpoint, and the job then fails."
    " Set spark.checkpoint.dir to a folder that all executors share."
)
CONNECT_REFUSAL = (
    "Spark Connect has no RDDs, so it cannot run a Fanfold job. Use spark-submit with --master, or on Databricks the dedicated access mode."
)


def is_connect():
    return "SPARK_LOCAL_REMOTE" not in os.environ and any(os.environ.get(name) for name in ("SPARK_REMOTE", "SPARK_CONNECT_MODE_ENABLED"))


def is_on(conf, name, default="false"):
    return conf.get(name, default).strip().lower() == "true"


def mebibytes(text):
    count, unit = re.match(r"\s*(\d+)\s*([bkmgt]?)", text.lower()).groups()
    return int(count) * 1024.0 ** ("bkmgt".index(unit or "m") - 2)


def memory_warnings(conf, task_mib):
    """Only YARN and Kubernetes end an executor that exceeds its overhead."""
    master = conf.get("spark.master", "")
    if not master.startswith(("yarn", "k8s")):
        return []
    usual = "0.1" if master.startswith("yarn") else conf.get("spark.kubernetes.memoryOverheadFactor", "0.4")
    share = float(conf.get("spark.executor.memoryOverheadFactor", usual)) * mebibytes(conf.get("spark.executor.memory", "1g"))
    given = conf.get("spark.executor.memoryOverhead")
    room = (mebibytes(given) if given else max(OVERHEAD_LEAST_MIB, share)) + mebibytes(conf.get("spark.executor.pyspark.memory", "0"))
    needed = task_mib * max(1, int(int(conf.get("spark.executor.cores", "1")) // float(conf.get("spark.task.cpus", "1"))))
    if needed <= room:
        return []
    text = (
        "The tasks of an executor may need %d MiB outside Java's heap, and Spark gives them %d MiB."
        " Add --conf spark.executor.memoryOverhead=%dm, or lower --memory."
    )
    return [text % (needed, room, needed + OVERHEAD_LEAST_MIB)]


def warnings_of(conf, order):
    speculation = "Spark may run a task twice, which repeats the calls of an async step. Add --conf spark.speculation=false."
    repeats = [speculation] if order["makesCalls"] and is_on(conf, "spark.speculation") else []
    return repeats + memory_warnings(conf, order["taskMebibytes"])
