"""Runs the tasks of a Fanfold job on Spark: spark-submit fanfold_spark.py FOLDER

Spark decides where tasks run, moves the blocks between them, and runs again what is lost. Each task is a process of Node, which reads
blocks from standard input and writes blocks to descriptor 3. A block is bytes that begin with its route.
"""

import json
import os
import shutil
import signal
import socket
import struct
import subprocess
import sys
import threading
import urllib.parse

from pyspark import SparkConf, SparkContext, SparkFiles, StorageLevel, TaskContext

KEY_BYTES = 24
LOOP_END_ROUTE = 0xFFFFFFFF
# Spark walks the lineage of an RDD recursively, so a loop's lineage is cut after this many stages.
LINEAGE_MAX = 30
# Moves the pipe for blocks to descriptor 3, so that whatever a task or its child processes print goes to the executor's log.
REDIRECT = ["/bin/sh", "-c", 'export FANFOLD_BLOCKS_FD=3; exec "$@" 3>&1 1>&2', "sh"]


def read_exactly(stream, count):
    data = stream.read(count)
    if len(data) != count:
        raise EOFError("a block is truncated")
    return data


def blocks_of(stream):
    """The blocks that a task writes, as (route, key and value as they are)."""
    while True:
        head = stream.read(4)
        if not head:
            return
        key = read_exactly(stream, struct.unpack(">I", head)[0])
        size = read_exactly(stream, 4)
        value = read_exactly(stream, struct.unpack(">I", size)[0])
        yield struct.unpack(">I", key[:4])[0], (key, value)


def frame(read, block):
    key, value = block
    return b"".join((struct.pack(">I", KEY_BYTES + 1), key, bytes([read]), struct.pack(">I", len(value)), value))


class NodeMissing(Exception):
    pass


def command_of(program, *arguments):
    name = os.environ.get("FANFOLD_NODE") or "node"
    node = shutil.which(name)
    if node is None:
        remedy = "Install Node 20 there, or pass --conf spark.executorEnv.FANFOLD_NODE=/path/to/node."
        raise NodeMissing("The host %s has no %s. %s" % (socket.gethostname(), name, remedy))
    folder = SparkFiles.getRootDirectory()
    return [node, "--disable-wasm-trap-handler", os.path.join(folder, program), folder] + [str(each) for each in arguments]


def probe(program):
    """Returns a line that refuses the job (see refusal.ts), or an empty text if this machine can run it."""
    try:
        command = command_of(program, "probe")
        check_version(command[0])
        return subprocess.check_output(command, stdin=subprocess.DEVNULL, encoding="utf-8")
    except NodeMissing as error:
        return "fanfold-refusal %s\n" % urllib.parse.quote(str(error))


def check_version(node):
    """An older Node refuses the option of `command_of` before any program of ours could say why."""
    version = subprocess.check_output([node, "--version"], encoding="utf-8").strip()
    major, minor = (int(part) for part in version.lstrip("v").split(".")[:2])
    if (major, minor) < (22, 2) and not (major == 20 and minor >= 15):
        remedy = "Install Node 20.19, or 22.12 and newer, or pass --conf spark.executorEnv.FANFOLD_NODE=/path/to/node."
        raise NodeMissing("The host %s has Node %s. %s" % (socket.gethostname(), version, remedy))


def end_of(code):
    """Describes the end of a process, which leaves no report of its own if it crashes."""
    names = {each.value: each.name for each in signal.Signals}
    how = "exited with code %d" % code if code > 0 else "was killed by %s" % names.get(-code, "signal %d" % -code)
    return how + ". If a row ends the process, --skip-bad-records finds it."


def run_task(program, stage, task, blocks):
    """Yields what the task writes for others. `blocks`: (read, (key, value))."""
    context = TaskContext.get()
    process = subprocess.Popen(
        REDIRECT + command_of(program, stage, task, context.attemptNumber() + 1, context.taskAttemptId()),
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
    )

    def feed():
        try:
            for read, block in blocks:
                process.stdin.write(frame(read, block))
            process.stdin.close()
        except BrokenPipeError:
            pass  # It has failed, which its exit code tells.

    try:
        feed()
        try:
            yield from blocks_of(process.stdout)
        except EOFError:
            if process.wait() == 0:
                raise
        if process.wait() != 0:
            raise RuntimeError("task %d of stage %d failed: its process %s" % (task, stage, end_of(process.returncode)))
    finally:
        if process.poll() is None:
            process.kill()
            process.wait()


class Job:
    def __init__(self, context, folder):
        self.context = context
        for name in os.listdir(folder):
            if name != os.path.basename(__file__):
                context.addFile(os.path.join(folder, name))
        with open(os.path.join(folder, "plan.json"), encoding="utf-8") as file:
            self.order = json.load(file)
        self.stages = {}

    def place_of(self, read):
        """Returns the last round of a loop that a read names and that has run."""
        places = read["earlier"] + [read]
        return next((place for place in reversed(places) if place["stage"] in self.stages), places[0])

    def blocks_for(self, read, index, tasks):
        """The blocks that answer a read, by task."""
        place = self.place_of(read)
        first = place["first"]
        last = first + (place["routes"] if read["isForAll"] else min(place["routes"], tasks))
        written = self.stages[place["stage"]] if place["stage"] in self.stages else self.context.emptyRDD()
        blocks = written.filter(lambda block: first <= block[0] < last)
        return blocks.map(lambda block: (block[0] - first, (index, block[1])))

    def define(self, stage):
        program, number, tasks = self.order["program"], stage["id"], stage["tasks"]
        shared = []
        parts = []
        for index, read in enumerate(stage["reads"]):
            blocks = self.blocks_for(read, index, tasks)
            if read["isForAll"]:
                shared += blocks.values().collect()
            else:
                parts.append(blocks)
        given = self.context.broadcast(shared) if shared else None

        def run(task, blocks):
            before = given.value if given is not None else []
            own = (block for _, block in blocks)
            return run_task(program, number, task, (each for some in (before, own) for each in some))

        if parts:
            moved = self.context.union(parts).partitionBy(tasks, lambda task: task)
        else:
            moved = self.context.parallelize([], tasks)
        return moved.mapPartitionsWithIndex(run)

    def refusals(self):
        """One probe per core reaches the executors that have registered so far."""
        program = self.order["program"]
        self.context.setJobDescription("probe")
        lines = self.context.parallelize([], self.context.defaultParallelism).mapPartitions(lambda _: [probe(program)])
        return [line for line in lines.collect() if line.startswith("fanfold-refusal ")]

    def run(self):
        refusals = self.refusals()
        if refusals:
            print(refusals[0], flush=True)
        elif any("unless" in stage for stage in self.order["stages"]) or self.depth() > LINEAGE_MAX:
            self.run_in_steps()
        else:
            self.run_lazily()

    def depth(self):
        """Returns the length of the longest chain of stages."""
        depths = {}
        for stage in self.order["stages"]:
            depths[stage["id"]] = 1 + max((depths.get(read["stage"], 0) for read in stage["reads"]), default=0)
        return max(depths.values(), default=0)

    def run_in_steps(self):
        """Runs one stage after the other, so that a result can end a loop, and a long lineage can be cut."""
        stages = self.order["stages"]
        ended = set()
        stored = set()
        # For each stage: the length of its lineage, and the checkpoints at which that ends.
        lineages = {}
        for stage in stages:
            number = stage["id"]
            if stage.get("unless") in ended:
                ended.add(number)
                continue
            if stage["tasks"] == 0:
                self.stages[number] = self.context.emptyRDD()
                continue
            self.context.setJobDescription(stage["name"])
            sources = [lineages.get(self.place_of(read)["stage"], (0, set())) for read in stage["reads"]]
            length = 1 + max((each for each, _ in sources), default=0)
            if length < LINEAGE_MAX:
                lineages[number] = (length, set().union(*(ends for _, ends in sources)))
                output = self.define(stage).persist(StorageLevel.DISK_ONLY)
            else:
                lineages[number] = (0, {number})
                output = self.checkpointed(self.define(stage))
            self.stages[number] = output
            stored.add(number)
            if output.filter(lambda block: block[0] == LOOP_END_ROUTE).count() > 0:
                ended.add(number)
            needed = {self.place_of(read)["stage"] for later in stages[number + 1 :] for read in later["reads"]}
            # Lost blocks are computed again from the checkpoints, so those must stay too.
            needed = needed.union(*(lineages[each][1] for each in needed if each in lineages))
            for old in stored - needed:
                self.stages[old].unpersist()
            stored &= needed

    def checkpointed(self, output):
        """Without a folder for checkpoints, two executors keep the blocks, which can no longer be computed again."""
        if self.context.getCheckpointDir() is None:
            output.persist(StorageLevel.DISK_ONLY_2).localCheckpoint()
        else:
            output.persist(StorageLevel.DISK_ONLY).checkpoint()
        return output

    def run_lazily(self):
        """Leaves the order of the stages to Spark, which then runs independent ones at the same time."""
        stages = [stage for stage in self.order["stages"] if stage["tasks"] > 0]
        readers = {}
        for stage in stages:
            for read in stage["reads"]:
                readers[read["stage"]] = readers.get(read["stage"], 0) + 1
        for stage in self.order["stages"]:
            if stage["tasks"] == 0:
                self.stages[stage["id"]] = self.context.emptyRDD()
                continue
            self.context.setJobDescription(stage["name"])
            output = self.define(stage)
            if readers.get(stage["id"], 0) > 1:
                output = output.persist(StorageLevel.DISK_ONLY)
            self.stages[stage["id"]] = output
            if stage["isAwaited"] or stage["id"] not in readers:
                output.foreach(lambda block: None)


def end_with_submit():
    """spark-submit holds standard input open, and does not end this program when it is stopped."""
    # Not by sys.stdin, whose lock the end of this program would wait for.
    while os.read(0, 4096):
        pass
    os._exit(1)


if __name__ == "__main__":
    spark = SparkContext(conf=SparkConf())
    spark.setLogLevel("ERROR")
    threading.Thread(target=end_with_submit, daemon=True).start()
    Job(spark, sys.argv[1]).run()
    spark.stop()
