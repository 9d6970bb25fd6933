"""The part of a job that runs on Spark's executors.

Each task is a process of Node, which reads blocks from standard input and writes blocks to descriptor 3. A block is bytes that begin with
its route.
"""

import fcntl
import os
import platform
import re
import resource
import shutil
import signal
import socket
import struct
import subprocess
import sys
import tempfile
import threading
import urllib.parse

from pyspark import SparkFiles, TaskContext

KEY_BYTES = 24
PIPE_BYTES = 1 << 20
F_SETPIPE_SZ = 1031
SECRET_RUN = 12
# The exit codes of a task that has not crashed (see task-main.ts).
REPORTED_ENDS = {65: "failed, and has logged its error", 66: "has stopped, because the job starts over with another plan. This is no failure"}
# Moves the pipe for blocks to descriptor 3, so that whatever a task or its child processes print goes to the executor's log.
REDIRECT = ["/bin/sh", "-c", 'export FANFOLD_BLOCKS_FD=3; exec "$@" 3>&1 1>&2', "sh"]


class Refusal(Exception):
    """A machine cannot run the job."""


def line_of(kind, text=""):
    """Returns a message for the command (see engine-lines.ts)."""
    return "fanfold-%s %s\n" % (kind, urllib.parse.quote(text))


def home_of(pack):
    """Returns the folder into which Spark has unpacked the archive, whatever its name; None if there is none."""
    for root in (os.getcwd(), os.path.abspath(SparkFiles.getRootDirectory())):
        for folder in [root] + [os.path.join(root, name) for name in os.listdir(root)]:
            if os.path.exists(os.path.join(folder, pack["id"])):
                return os.path.realpath(folder)
    return None


def node_of(home):
    return os.environ.get("FANFOLD_NODE") or (os.path.join(home, "node", "bin", "node") if home else "node")


def check_node(name, pack):
    host = socket.gethostname()
    other = "pass --conf spark.executorEnv.FANFOLD_NODE=/path/to/node."
    node = shutil.which(name)
    if node is None and not os.path.isfile(name):
        raise Refusal("The host %s has no %s. Install Node 26 there, or %s" % (host, name, other))
    try:
        version = subprocess.check_output([node or name, "--version"], stderr=subprocess.STDOUT, encoding="utf-8").split()[-1]
    except (OSError, subprocess.CalledProcessError) as error:
        why = (getattr(error, "output", None) or str(error)).strip()
        here = " ".join((platform.system(), platform.machine()) + platform.libc_ver()).strip()
        packed = " The job was packed for %s: pack it again with --node and an archive of Node for this host." % pack["platform"] if pack else ""
        raise Refusal("The host %s (%s) cannot start %s: %s.%s%s" % (host, here, name, why, packed, limit_advice()))
    major, minor = (int(part) for part in version.lstrip("v").split(".")[:2])
    # An older Node refuses the options of `Runtime.command` before any program of ours could say why.
    if (major, minor) < (22, 2) and not (major == 20 and minor >= 15):
        raise Refusal("The host %s has Node %s. Install Node 26, or %s" % (host, version, other))


def limit_advice():
    limit = resource.getrlimit(resource.RLIMIT_AS)[0]
    if limit == resource.RLIM_INFINITY:
        return ""
    return (
        " Its address space is limited to %d MiB, and Node reserves more than it uses."
        " Unset spark.executor.pyspark.memory, and raise spark.executor.memoryOverhead instead." % (limit >> 20)
    )


def end_of(code):
    """Describes the end of a process, which leaves no report of its own if it crashes."""
    names = {each.value: each.name for each in signal.Signals}
    how = "exited with code %d" % code if code > 0 else "was killed by %s" % names.get(-code, "signal %d" % -code)
    return "%s.%s" % (how, limit_advice())


def relay(source, write, secrets):
    """Passes lines on in a thread. Every part of a secret is hidden, because messages cut long values."""
    forms = [form for value in secrets.values() for form in [urllib.parse.quote(value, safe="")] + value.splitlines() if form.strip()]
    runs = {form[at : at + SECRET_RUN] for form in forms for at in range(max(1, len(form) - SECRET_RUN + 1))}
    starts = re.compile("(?=(%s))" % "|".join(map(re.escape, sorted(runs, key=len, reverse=True)))) if runs else None

    def copy():
        with source:
            for data in source:
                line, shown, until = data.decode("utf-8", "replace"), "", 0
                for match in starts.finditer(line) if starts else []:
                    if match.start() > until or until == 0:
                        shown += line[until : match.start()] + "***"
                    until = max(until, match.end(1))
                write(shown + line[until:])

    thread = threading.Thread(target=copy, daemon=True)
    thread.start()
    return thread


def to_log(text):
    sys.stderr.write(text)
    sys.stderr.flush()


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


def feed(stream, blocks):
    try:
        for read, (key, value) in blocks:
            stream.write(b"".join((struct.pack(">I", KEY_BYTES + 1), key, bytes([read]), struct.pack(">I", len(value)))))
            stream.write(value)
        stream.close()
    except BrokenPipeError:
        pass  # The task has failed, which its exit code tells.


def widen(pipe):
    try:
        fcntl.fcntl(pipe, F_SETPIPE_SZ, PIPE_BYTES)
    except OSError:
        pass  # Only Linux can, and only up to a limit per user.


class Runtime:
    """All that the tasks of one job need. It travels inside Spark's tasks, and so appears in no setting and no log.

    The job's files are broadcasts. Files from `addFile` cannot be withdrawn, so every later executor of a shared context would fetch them.
    """

    def __init__(self, name, files, program, pack, secrets, ended):
        self.name = name
        self.files = files
        self.program = program
        self.pack = pack
        self.secrets = secrets
        # The names of earlier jobs of this context, whose files can go.
        self.ended = ended

    def home(self):
        home = self.pack and home_of(self.pack)
        if self.pack and not home:
            raise Refusal("The host %s lacks the job's archive. Pass --archives fanfold.tar.gz#fanfold." % socket.gethostname())
        return home

    def folder(self, home):
        """Returns the job's folder, which the first task of an executor writes."""
        root = os.path.abspath(SparkFiles.getRootDirectory())
        folder = os.path.join(root, self.name)
        with open(os.path.join(root, "fanfold.lock"), "w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            if os.path.isdir(folder):
                return folder
            for name in self.ended:
                shutil.rmtree(os.path.join(root, name), ignore_errors=True)
            staged = tempfile.mkdtemp(prefix=self.name, dir=root)
            for name, content in self.files.items():
                with open(os.path.join(staged, name), "wb") as file:
                    file.write(content.value)
                # PySpark would keep a model's bytes in memory. It reads them from its file again if they are needed.
                vars(content).pop("_value", None)
            for name in os.listdir(os.path.join(home, "job")) if home else []:
                if name.endswith(".part"):
                    os.symlink(os.path.join(home, "job", name), os.path.join(staged, name))
            os.rename(staged, folder)
        return folder

    def command(self, *arguments):
        home = self.home()
        folder = self.folder(home)
        # The archive's program finds the clouds' identity libraries beside itself.
        program = os.path.join(home, self.pack["task"]) if home else os.path.join(folder, self.program)
        return [node_of(home), "--disable-wasm-trap-handler", program, folder] + [str(each) for each in arguments]

    def probe(self):
        """Returns a line that refuses the job, or an empty text if this machine can run it."""
        try:
            check_node(node_of(self.home()), self.pack)
            env = {**os.environ, **self.secrets}
            return subprocess.check_output(self.command("probe"), stdin=subprocess.DEVNULL, encoding="utf-8", env=env)
        except subprocess.CalledProcessError as error:
            return line_of("refusal", "On the host %s, Node %s" % (socket.gethostname(), end_of(error.returncode)))
        except Refusal as error:
            return line_of("refusal", str(error))

    def run(self, stage, task, blocks):
        """Yields what the task writes for others. `blocks`: (read, (key, value))."""
        context = TaskContext.get()
        command = self.command(stage, task, context.attemptNumber() + 1, context.taskAttemptId())
        # Spark sizes these folders for shuffles, and removes them with the executor.
        disks = os.environ.get("SPARK_LOCAL_DIRS", "").split(",")
        scratch = tempfile.mkdtemp(prefix="fanfold-task-", dir=disks[task % len(disks)] or None)
        process = subprocess.Popen(
            REDIRECT + command,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE if self.secrets else None,
            env={**os.environ, **self.secrets, "FANFOLD_TASK_DIR": scratch},
        )
        log = relay(process.stderr, to_log, self.secrets) if self.secrets else None
        try:
            widen(process.stdout)
            feed(process.stdin, blocks)
            try:
                yield from blocks_of(process.stdout)
            except EOFError:
                if process.wait() == 0:
                    raise
            if process.wait() != 0:
                crash = "failed: its process %s If a row ends the process, --skip-bad-records finds it." % end_of(process.returncode)
                raise RuntimeError("task %d of stage %d %s" % (task, stage, REPORTED_ENDS.get(process.returncode, crash)))
        finally:
            if process.poll() is None:
                process.kill()
                process.wait()
            # A program that the job has started may hold the pipe open.
            if log:
                log.join(1)
            shutil.rmtree(scratch, ignore_errors=True)
