"""The program that `--runner spark` submits: spark-submit fanfold_runner.py FOLDER"""

import os
import sys
import threading

from pyspark import SparkConf, SparkContext

from fanfold_settings import CONNECT_REFUSAL, is_connect
from fanfold_spark import Job, order_in
from fanfold_task import line_of


def end_with_submit():
    """spark-submit holds standard input open, and does not end this program when it is stopped."""
    # Not by sys.stdin, whose lock the end of this program would wait for.
    while os.read(0, 4096):
        pass
    os._exit(1)


def to_command(line):
    print(line, flush=True)


def main(folder):
    if is_connect():
        return to_command(line_of("refusal", CONNECT_REFUSAL))
    conf = SparkConf()
    if order_in(folder)["makesCalls"]:
        conf.set("spark.speculation", "false")
    context = SparkContext(conf=conf)
    context.setLogLevel("ERROR")
    threading.Thread(target=end_with_submit, daemon=True).start()
    Job(context, folder, to_command, os.environ).run()
    context.stop()


if __name__ == "__main__":
    main(sys.argv[1])
