"""Runs the tasks of a Fanfold job in a Spark context, which decides where they run, moves the blocks between them, and runs again what is lost."""

import contextlib
import json
import os
import sys
import threading
import time
import uuid

from pyspark import StorageLevel, cloudpickle

from fanfold_settings import CHECKPOINT_WARNING, is_on, warnings_of
from fanfold_task import Runtime, line_of

LOOP_END_ROUTE = 0xFFFFFFFF
# Spark walks the lineage of an RDD recursively, so a loop's lineage is cut after this many stages.
LINEAGE_MAX = 30
WAIT_FIRST_S = 30
WAIT_AGAIN_S = 300
STOP_GRACE_S = 15
GROUP_PROPERTIES = ("spark.jobGroup.id", "spark.job.description", "spark.job.interruptOnCancel")
# The folders of the latest jobs that have ended in this process.
ENDED = []
ENDED_MAX = 100

# Executors cannot import this file.
if __name__ != "__main__" and __name__ in sys.modules:
    cloudpickle.register_pickle_by_value(sys.modules[__name__])


def order_in(folder):
    with open(os.path.join(folder, "plan.json"), encoding="utf-8") as file:
        return json.load(file)


class Job:
    """`tell` takes the lines for the command, and `env` has the values of the job's secrets."""

    def __init__(self, context, folder, tell, env, pack=None):
        self.context = context
        self.tell = tell
        self.order = order_in(folder)
        self.name = "fanfold-job-" + uuid.uuid4().hex
        self.stages = {}
        self.broadcasts = []
        self.is_stopped = False
        self.ended = threading.Event()
        files = {}
        for name in os.listdir(folder):
            if not name.endswith(".py"):
                with open(os.path.join(folder, name), "rb") as file:
                    files[name] = self.broadcast(file.read())
        secrets = {name: env[name] for name in self.order["secrets"]}
        self.runtime = Runtime(self.name, files, self.order["program"], pack, secrets, ENDED[-ENDED_MAX:])

    def run(self):
        """Leaves the context as it was, because other jobs may share it."""
        context = self.context
        before = {name: context.getLocalProperty(name) for name in GROUP_PROPERTIES}
        context.setJobGroup(self.name, self.order["name"])
        # Before Spark 3.4, asking for the address fails if there is none.
        address = ", at %s" % context.uiWebUrl if is_on(context.getConf(), "spark.ui.enabled", "true") else ""
        self.tell(line_of("note", "Spark's application is %s%s" % (context.applicationId, address)))
        for text in warnings_of(context.getConf(), self.order):
            self.tell(line_of("warning", text))
        threading.Thread(target=self.watch, daemon=True).start()
        try:
            refusals = self.refusals()
            if refusals:
                self.tell(refusals[0])
            elif any("unless" in stage for stage in self.order["stages"]) or self.depth() > LINEAGE_MAX:
                self.run_in_steps()
            else:
                self.run_lazily()
        except BaseException:
            # Ctrl-C may have ended Java too, and those errors would hide the first one.
            with contextlib.suppress(Exception):
                self.cancel()
            raise
        finally:
            self.ended.set()
            ENDED.append(self.name)
            with contextlib.suppress(Exception):
                self.release(before)

    def release(self, properties):
        for name, value in properties.items():
            self.context.setLocalProperty(name, value)
        for output in self.stages.values():
            if output.is_cached:
                output.unpersist()
        for each in self.broadcasts:
            each.destroy()

    def stop(self):
        """Any thread may call it."""
        self.is_stopped = True

    def watch(self):
        waited = 0
        while not self.ended.wait(1):
            if self.is_stopped:
                self.context.cancelJobGroup(self.name)
            waited = 0 if self.has_tasks(self.context.statusTracker().getActiveJobsIds()) else waited + 1
            if waited % WAIT_AGAIN_S == WAIT_FIRST_S:
                text = "%s has waited %d s for an executor. Check that Spark's queue has free resources, and that an executor fits on a machine."
                self.tell(line_of("warning", text % (self.context.applicationId, waited)))

    def has_tasks(self, jobs):
        """Returns whether one of Spark's jobs with these ids runs a task of this job."""
        tracker = self.context.statusTracker()
        infos = (tracker.getJobInfo(each) for each in set(jobs) & set(tracker.getJobIdsForGroup(self.name)))
        stages = (tracker.getStageInfo(each) for info in infos if info for each in info.stageIds)
        return any(stage and stage.numActiveTasks > 0 for stage in stages)

    def cancel(self):
        """Waits for the running tasks to end, because they write into folders that are removed next."""
        self.context.cancelJobGroup(self.name)
        latest = sorted(self.context.statusTracker().getJobIdsForGroup(self.name))[-1:]
        deadline = time.monotonic() + STOP_GRACE_S
        while self.has_tasks(latest) and time.monotonic() < deadline:
            time.sleep(0.2)

    def begin(self, name):
        if self.is_stopped:
            raise RuntimeError("the job was stopped")
        self.context.setJobDescription("%s: %s" % (self.order["name"], name))

    def broadcast(self, value):
        self.broadcasts.append(self.context.broadcast(value))
        return self.broadcasts[-1]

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
        runtime, number, tasks = self.runtime, stage["id"], stage["tasks"]
        shared = []
        parts = []
        for index, read in enumerate(stage["reads"]):
            blocks = self.blocks_for(read, index, tasks)
            if read["isForAll"]:
                shared += blocks.values().collect()
            else:
                parts.append(blocks)
        given = self.broadcast(shared) if shared else None

        def run(task, blocks):
            before = given.value if given is not None else []
            own = (block for _, block in blocks)
            return runtime.run(number, task, (each for some in (before, own) for each in some))

        if parts:
            # A union would send all blocks through Java and Python once more.
            moved = (parts[0] if len(parts) == 1 else self.context.union(parts)).partitionBy(tasks, lambda task: task)
        else:
            moved = self.context.parallelize([], tasks)
        return moved.mapPartitionsWithIndex(run)

    def refusals(self):
        """One probe per core reaches the executors that have registered so far."""
        runtime = self.runtime
        self.begin("probe")
        lines = self.context.parallelize([], self.context.defaultParallelism).mapPartitions(lambda _: [runtime.probe()])
        return [line for line in lines.collect() if line.startswith("fanfold-refusal ")]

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
        for position, stage in enumerate(stages):
            number = stage["id"]
            if stage.get("unless") in ended:
                ended.add(number)
                continue
            if stage["tasks"] == 0:
                self.stages[number] = self.context.emptyRDD()
                continue
            self.begin(stage["name"])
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
            needed = {self.place_of(read)["stage"] for later in stages[position + 1 :] for read in later["reads"]}
            # Lost blocks are computed again from the checkpoints, so those must stay too.
            needed = needed.union(*(lineages[each][1] for each in needed if each in lineages))
            for old in stored - needed:
                self.stages[old].unpersist()
            stored &= needed

    def checkpointed(self, output):
        """Without a folder for checkpoints, two executors keep the blocks, which can no longer be computed again."""
        folder = self.context.getConf().get("spark.checkpoint.dir")
        # Spark 3 does not read this setting.
        if folder and self.context.getCheckpointDir() is None:
            self.context.setCheckpointDir(folder)
        if self.context.getCheckpointDir() is None:
            if is_on(self.context.getConf(), "spark.dynamicAllocation.enabled"):
                self.tell(line_of("warning", CHECKPOINT_WARNING))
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
            self.begin(stage["name"])
            output = self.define(stage)
            if readers.get(stage["id"], 0) + stage["isAwaited"] > 1:
                output = output.persist(StorageLevel.DISK_ONLY)
            self.stages[stage["id"]] = output
            if stage["isAwaited"] or stage["id"] not in readers:
                output.foreach(lambda block: None)
