"""The program of `fanfold pack`. It starts Fanfold's command on the driver, and runs the tasks that the command asks for."""

import atexit
import collections
import json
import os
import queue
import re
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import urllib.parse

from pyspark import SparkContext, SparkFiles

from fanfold_settings import CONNECT_REFUSAL, is_connect
from fanfold_spark import Job
from fanfold_task import Refusal, check_node, end_of, home_of, line_of, node_of, relay, to_log

PACK = None
ARCHIVE = "fanfold.tar.gz"
ERROR_LINES_MAX = 30
HELP = """Usage: spark-submit [Spark's options] main.py [input...] [options]

A packed job runs on Spark. It takes the options of fanfold run, which follow, except --file, --external, --incremental, --inline, --runner and --workers.
It always needs --out with a folder.
"""
# How often this process has run the job with the same arguments.
RUNS = collections.Counter()
LOCK = threading.Lock()


class FanfoldError(Exception):
    def __init__(self, message, exit_code=2):
        super().__init__(message)
        self.exit_code = exit_code


def run(arguments):
    """Runs the job in the current Spark context, with the arguments of `fanfold run`. Raises FanfoldError if it fails."""
    if is_connect():
        raise FanfoldError("error USAGE: " + CONNECT_REFUSAL)
    if isinstance(arguments, str):
        raise FanfoldError('error USAGE: run() takes a list of arguments, such as ["--out", "s3://bucket/report"].')
    arguments = [str(each) for each in arguments]
    context = SparkContext.getOrCreate()
    try:
        with LOCK:
            home = unpacked(context)
            RUNS[tuple(arguments)] += 1
            key = [context.applicationId, PACK["id"], arguments, RUNS[tuple(arguments)]]
        check_node(node_of(home), PACK)
        secrets = secrets_of(arguments)
    except Refusal as error:
        raise FanfoldError("error USAGE: %s" % error) from None
    if "--help" in arguments or "-h" in arguments:
        print(HELP, flush=True)
    Command(context, home, arguments, key, secrets).run()


def unpacked(context):
    """Returns the archive's folder. If Spark has not unpacked it on the driver, as in YARN's client mode, it is added now."""
    home = home_of(PACK)
    if home:
        return home
    conf = context.getConf()
    listed = ",".join(conf.get(name, "") for name in ("spark.archives", "spark.yarn.dist.archives")).split(",")
    given = [each.split("#")[0] for each in listed if each.split("#")[0].endswith(ARCHIVE)]
    folders = [os.path.dirname(os.path.abspath(globals().get("__file__", ARCHIVE))), os.getcwd(), SparkFiles.getRootDirectory()]
    beside = [path for path in (os.path.join(each, ARCHIVE) for each in folders) if os.path.isfile(path)]
    if not beside + given:
        raise Refusal("The job's archive was not found. Pass --archives %s#fanfold, or put that file beside main.py." % ARCHIVE)
    source = (beside + given)[0]
    if beside:
        # Spark serves one file per name, and a context may run several packed jobs.
        folder = tempfile.mkdtemp(prefix="fanfold-archive-")
        atexit.register(shutil.rmtree, folder, ignore_errors=True)
        source = urllib.parse.quote(shutil.copy(source, os.path.join(folder, PACK["id"] + ".tar.gz")))
    context.addArchive("%s#%s.d" % (source, PACK["id"]))
    home = home_of(PACK)
    if home:
        return home
    raise Refusal("%s is from another run of fanfold pack than main.py. Copy both files again." % (beside + given)[0])


def secrets_of(arguments):
    """A secret is a variable of the driver, or else a file of that name from --files."""
    words = [part for word in arguments for part in (word.split("=", 1) if word.startswith("--secret=") else [word])]
    names = [name for flag, name in zip(words, words[1:]) if flag == "--secret"] + os.environ.get("FANFOLD_SECRETS", "").split(",")
    secrets = {}
    for name in filter(str.isidentifier, names):
        files = [path for path in (name, SparkFiles.get(name)) if os.path.isfile(path)]
        if os.environ.get(name):
            secrets[name] = os.environ[name]
        elif files:
            with open(files[0], encoding="utf-8") as file:
                secrets[name] = file.read().rstrip("\r\n")
        else:
            raise Refusal("The secret %s is not set on the driver. Pass a file of that name with Spark's --files." % name)
    return secrets


def attempt_of(context):
    """Returns the number of the driver's attempt on YARN; None where an application has only one."""
    attempt = context._jsc.sc().applicationAttemptId()
    return int(attempt.get()) if attempt.isDefined() and attempt.get().isdigit() else None


class Command:
    """Fanfold's command, and the socket on which it asks for runs (see spark-application.ts)."""

    def __init__(self, context, home, arguments, key, secrets):
        self.context = context
        self.link, other = socket.socketpair()
        self.folders = queue.Queue()
        self.job = None
        self.stops = 0
        self.error = []
        self.sending = threading.Lock()
        driver = {"fd": other.fileno(), "key": json.dumps(key), "attempt": attempt_of(context)}
        self.env = {**os.environ, **secrets, "FANFOLD_SPARK_DRIVER": json.dumps(driver)}
        command = [node_of(home), os.path.join(home, PACK["command"]), "run", os.path.join(home, "job"), "--runner", "spark"]
        with other:
            self.process = subprocess.Popen(
                command + arguments,
                stdin=subprocess.DEVNULL,
                stdout=subprocess.PIPE,
                stderr=subprocess.PIPE,
                env=self.env,
                pass_fds=[other.fileno()],
            )
        self.relays = [relay(self.process.stdout, self.show, secrets), relay(self.process.stderr, self.log, secrets)]

    def show(self, line):
        print(line, end="", flush=True)

    def log(self, line):
        if re.match(r"error [A-Z_]+: ", line):
            self.error = [line]
        elif 0 < len(self.error) < ERROR_LINES_MAX:
            self.error.append(line)
        to_log(line)

    def tell(self, line):
        with self.sending:
            try:
                self.link.sendall(line.encode())
            except OSError:
                pass  # The command has ended, which `listen` notices.

    def listen(self):
        try:
            with self.link.makefile(encoding="utf-8") as lines:
                for line in lines:
                    kind, _, text = line.rstrip("\n").partition(" ")
                    if kind == "fanfold-run":
                        self.folders.put((urllib.parse.unquote(text), self.stops))
                    else:
                        self.stop()
        except OSError:
            pass  # The command was killed.
        self.stop()
        self.folders.put((None, 0))

    def stop(self):
        self.stops += 1
        if self.job:
            self.job.stop()

    def serve(self):
        """Runs the jobs in the caller's thread, whose scheduler pool then applies."""
        while True:
            folder, stops = self.folders.get()
            if folder is None:
                return
            try:
                self.job = Job(self.context, folder, self.tell, self.env, PACK)
                if self.stops != stops:
                    self.job.stop()
                self.job.run()
                self.tell(line_of("done"))
            except Exception as error:
                self.tell(line_of("failed", str(error)))

    def run(self):
        threading.Thread(target=self.listen, daemon=True).start()
        try:
            self.serve()
        except BaseException:
            # The command then removes what the job has written. A signal could be its second one, after which it would not.
            self.link.shutdown(socket.SHUT_WR)
            raise
        finally:
            code = self.process.wait()
            self.link.close()
            for each in self.relays:
                each.join(5)
        if code != 0:
            message = "".join(self.error).strip() or "error JOB_FAILED: Fanfold's process on the driver %s" % end_of(code)
            raise FanfoldError(message, code if code > 0 else 1)


def fail_on_yarn(context, error):
    """Makes the message YARN's diagnostics, which would otherwise have only the exit code. Spark has no public call for that."""
    if attempt_of(context) is None:
        return
    jvm = context._jvm
    try:
        companion = getattr(getattr(jvm.org.apache.spark.deploy.yarn, "ApplicationMaster$"), "MODULE$")
        field = next(each for each in companion.getClass().getDeclaredFields() if each.getName().endswith("master"))
        field.setAccessible(True)
        field.get(companion).finish(jvm.org.apache.hadoop.yarn.api.records.FinalApplicationStatus.FAILED, error.exit_code, str(error))
    except Exception:
        pass  # The message is in the driver's log too.


def main(arguments):
    is_own = SparkContext._active_spark_context is None
    try:
        run(arguments)
    except FanfoldError as error:
        context = SparkContext._active_spark_context
        if not is_own:
            raise
        # Services show the end of the log, and Spark's own last lines would bury the message.
        if context:
            context.setLogLevel("ERROR")
        to_log("The job has failed:\n%s\n" % error)
        if context:
            fail_on_yarn(context, error)
        sys.exit(error.exit_code)
    except KeyboardInterrupt:
        if not is_own:
            raise
        sys.exit(128 + signal.SIGINT)
    if is_own:
        SparkContext.getOrCreate().stop()


if __name__ == "__main__":
    main(sys.argv[1:])
