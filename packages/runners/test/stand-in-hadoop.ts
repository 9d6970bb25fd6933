/**
 * Hadoop's commands in a few lines: `mapred streaming` does with the flags what Hadoop Streaming does with them, as far as Fanfold uses
 * them, and what it does badly too: it drops the output of reduce tasks that have got nothing. `-D stand-in.loses=m1` loses the output
 * of the second map task once. As on YARN, a job outlives the command that has submitted it, until `mapred job -kill` ends it.
 */
import { spawn, spawnSync } from "node:child_process";
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";

/** A record of `rawbytes`. */
interface Pair {
  readonly key: Buffer;
  readonly bytes: Buffer;
}

/** What a map task is given. */
interface MapInput {
  readonly file: string;
  readonly stdin: Buffer;
}

const triesMax = 4;
const jobNumber = `1_${String(process.pid).padStart(4, "0")}`;

const [command, ...words] = process.argv.slice(2);
const last = words.at(-1)!;
if (command === "streaming") submit();
else if (command === "submitted") stream(words);
else if (command === "job") process.kill(-Number(last.split("_").at(-1)), "SIGKILL");
else if (words.includes("-mkdir")) mkdirSync(last);
else if (words.includes("-put")) cpSync(new URL(words.at(-2)!), last, { recursive: true });
else if (words.includes("-text"))
  for (const { stdin } of storedIn(dirname(last))) process.stdout.write(stdin);
else if (words.includes("-rm")) rmSync(last, { recursive: true, force: true });
else process.exit(2);

function submit(): void {
  const job = spawn(process.execPath, [process.argv[1]!, "submitted", ...words], { detached: true });
  job.stderr.pipe(process.stderr);
  job.once("close", (code) => process.exit(code ?? 1));
}

function stream(args: readonly string[]): void {
  const flags = new Map<string, string[]>();
  for (let at = 0; at < args.length; at += 2)
    flags.set(args[at]!, [...(flags.get(args[at]!) ?? []), args[at + 1]!]);
  const flag = (name: string): string => flags.get(name)?.at(-1) ?? "";
  const settings = new Map(
    (flags.get("-D") ?? []).map((each) => each.split(/=(.*)/s, 2) as [string, string]),
  );
  const isText = settings.get("stream.map.output") === "text";
  const out = flag("-output");
  if (existsSync(out)) throw new Error(`the output ${out} exists`);
  const [cached = "", link = ""] = settings.get("mapreduce.job.cache.files")!.split("#");
  const cwd = join(dirname(cached), `container_${jobNumber}`);
  mkdirSync(cwd);
  symlinkSync(cached, join(cwd, link));
  const given = (flags.get("-cmdenv") ?? []).map((each) => each.split(/=(.*)/s, 2));
  console.error(`INFO mapreduce.Job: Running job: job_${jobNumber}`);

  const run = (
    program: string,
    kind: "m" | "r",
    index: number,
    { file, stdin }: MapInput,
  ): readonly Pair[] => {
    const isLost = settings.get("stand-in.loses") === `${kind}${index}`;
    for (let attempt = 0; attempt < triesMax; attempt += 1) {
      const [node = "", ...rest] = [...program.matchAll(/"([^"]*)"|[^ ]+/g)].map(
        (word) => word[1] ?? word[0],
      );
      const env = {
        // Tasks on a cluster do not inherit the client's variables.
        TMPDIR: cwd,
        HOME: cwd,
        ...Object.fromEntries(given),
        mapreduce_task_partition: String(index),
        mapreduce_task_attempt_id: `attempt_${jobNumber}_${kind}_${String(index).padStart(6, "0")}_${attempt}`,
        mapreduce_map_input_file: file,
      };
      const { status, stdout } = spawnSync(node, rest, { input: stdin, env, cwd, maxBuffer: 2 ** 30 });
      if (status === 0 && !(isLost && attempt === 0))
        return isText ? [{ key: stdout, bytes: stdout }] : [...pairsOf(stdout)];
    }
    console.error(`Task failed task_${jobNumber}_${kind}_${String(index).padStart(6, "0")}`);
    process.exit(1);
  };

  const isStored = flag("-inputformat").endsWith("SequenceFileInputFormat");
  const inputs = (flags.get("-input") ?? []).flatMap(isStored ? storedIn : linesIn);
  const mapped = inputs.map((input, index) => run(flag("-mapper"), "m", index, input));
  const reducers = Number(flag("-numReduceTasks"));
  const written =
    reducers === 0
      ? mapped
      : Array.from({ length: reducers }, (_, index) => {
          const own = mapped.flat().filter(({ key }) => partitionOf(key, reducers) === index);
          const sorted = own.sort((a, b) => a.key.compare(b.key)).map(({ bytes }) => bytes);
          const output = run(flag("-reducer"), "r", index, { file: "", stdin: Buffer.concat(sorted) });
          return own.length === 0 ? [] : output;
        });
  mkdirSync(out, { recursive: true });
  for (const [index, pairs] of written.entries())
    writeFileSync(join(out, `part-0000${index}`), Buffer.concat(pairs.map(({ bytes }) => bytes)));
}

function linesIn(list: string): readonly MapInput[] {
  const lines = readFileSync(list, "utf8").trimEnd().split("\n");
  return lines.map((line) => ({ file: list, stdin: Buffer.from(`${line}\n`) }));
}

function storedIn(folder: string): readonly MapInput[] {
  const files = readdirSync(folder).map((name) => join(folder, name));
  return files.map((file) => ({ file: `hdfs://host:9000${file}`, stdin: readFileSync(file) }));
}

function* pairsOf(output: Buffer): Generator<Pair> {
  for (let at = 0; at < output.length;) {
    const keyEnd = at + 4 + output.readInt32BE(at);
    const end = keyEnd + 4 + output.readInt32BE(keyEnd);
    yield { key: output.subarray(at + 4, keyEnd), bytes: output.subarray(at, end) };
    at = end;
  }
}

/** As `BinaryPartitioner` with the offsets -4 and -1, in the numbers of Java. */
function partitionOf(key: Buffer, partitions: number): number {
  let hash = 1;
  for (const byte of new Int8Array(key.subarray(-4))) hash = (Math.imul(31, hash) + byte) | 0;
  return (hash & 0x7fffffff) % partitions;
}
