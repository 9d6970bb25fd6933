/** Runs the same commands on two builds, and lists what a user would find changed. */
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { gunzipSync } from "node:zlib";
import { DuckDBInstance } from "@duckdb/node-api";
import { vi } from "vitest";
import { FanfoldProcess, type Finished, token } from "../harness/fanfold-process.js";
import { differences, type Likeness } from "./differences.js";
import { lockFolder } from "./lock-folder.js";
import { UserProject } from "./user-project.js";

export interface Step {
  /** A change that the changelog lists: a text in what the release prints, and the text that is printed now. */
  readonly renamed?: readonly [string, string];
  readonly run: string;
  /** Unset if the commands print for people, whose wording may change. */
  readonly prints?: Likeness;
  /** Other steps must succeed on the release, because two failures would be equal and show nothing. */
  readonly mayFail?: boolean;
}

export interface Program {
  readonly name: string;
  readonly files?: Readonly<Record<string, string | Uint8Array>>;
  readonly steps: readonly Step[];
  readonly needsCluster?: boolean;
  /** Set if `.ci/run` leaves it out, because it compares another program of the same kind. */
  readonly isBreadth?: boolean;
}

interface OutputFile {
  readonly name: string;
  readonly content: string;
}

export const duckdb = await (
  await DuckDBInstance.create(":memory:", { autoinstall_known_extensions: "false" })
).connect();

interface Answers extends Awaited<ReturnType<typeof runProgram>> {
  readonly looks: readonly Step[];
  readonly seen: readonly Finished[];
}

/**
 * The release's answers and files are kept beside its build. Both builds run in one folder, because rows can contain its path, and
 * `split` draws by their content.
 */
export async function compareRuns(program: Program, release: string, build: string): Promise<string[]> {
  const key = JSON.stringify([program, process.version, readFileSync(import.meta.filename, "utf8")]);
  const folder = join(`${release}-answers`, createHash("sha256").update(key).digest("hex").slice(0, 16));
  const [home, kept, file] = [join(folder, "home"), join(folder, "kept"), join(folder, "answers.json")];
  mkdirSync(folder, { recursive: true });
  const lock = await lockFolder(folder);
  const compare = (): Promise<string[]> => {
    rmSync(home, { recursive: true, force: true });
    execFileSync("cp", ["-a", kept, home]);
    return compareWith(JSON.parse(readFileSync(file, "utf8")), program, build, home);
  };
  try {
    // A kept answer may depend on its day, so only a new one can show a difference.
    if (existsSync(file) && (await compare()).length === 0) return [];
    for (const path of [file, kept, home]) rmSync(path, { recursive: true, force: true });
    writeFileSync(`${file}.new`, JSON.stringify(await answersOf(program, new UserProject(release, home))));
    renameSync(home, kept);
    renameSync(`${file}.new`, file);
    return await compare();
  } finally {
    rmSync(home, { recursive: true, force: true });
    lock.stdin?.end();
  }
}

async function answersOf(program: Program, project: UserProject): Promise<Answers> {
  const run = await runProgram(program, project);
  const tables = run.files
    .filter(({ name }) => /\.(parquet|arrow)$/.test(name))
    .map(({ name }) => dirname(name).replace(/\/[^/]*=.*/, ""));
  const looks = [...new Set(tables)].flatMap(looksAt);
  return { ...run, looks, seen: await runSteps(looks, project) };
}

/** @param home has the files that the release wrote */
async function compareWith(
  before: Answers,
  program: Program,
  build: string,
  home: string,
): Promise<string[]> {
  const project = new UserProject(build, home);
  const seen = await runSteps(before.looks, project);
  project.remove();
  project.use(build);
  const after = await runProgram(program, project);
  // A step that failed on the release left no output there.
  const isFixed = before.steps.some(({ exitCode }, n) => exitCode !== 0 && after.steps[n]!.exitCode === 0);
  const files = after.files.filter(({ name }) => !isFixed || before.files.some((old) => old.name === name));
  return [
    ...compareSteps(program.steps, before.steps, after.steps),
    ...compareFiles(before.files, files),
    ...compareSteps(before.looks, before.seen, seen),
  ];
}

async function runProgram(program: Program, project: UserProject) {
  for (const [name, content] of Object.entries(program.files ?? {})) project.write(name, content);
  const steps = await (program.needsCluster ? runOnCluster : runSteps)(program.steps, project);
  const files: OutputFile[] = [];
  for (const name of outputFiles(project.dir))
    files.push({ name: masked(name), content: masked(await contentOf(join(project.dir, name))) });
  return { steps, files };
}

async function runSteps(steps: readonly Step[], project: UserProject, env = {}): Promise<Finished[]> {
  const results: Finished[] = [];
  for (const { run } of steps) results.push(await project.run(run, env));
  return results;
}

async function runOnCluster(steps: readonly Step[], project: UserProject): Promise<Finished[]> {
  const start = (words: string) =>
    new FanfoldProcess(words.split(" "), { cwd: project.home, command: "bin/fanfold" });
  const coordinator = start("coordinator --id a --listen 127.0.0.1:0 --data-dir a");
  const [, url] = await coordinator.printed(/"url":"(ws:[^"]+)"/);
  const worker = start(`worker --name w --slots 1 --coordinators ${url} --data-dir w`);
  await worker.printed(/worker is up/);
  const env = { FANFOLD_COORDINATORS: url, FANFOLD_TOKEN: token };
  // A worker tells its version with its first heartbeat.
  await vi.waitUntil(
    async () => (await project.run("fanfold cluster --json", env)).stdout.includes('"version"'),
    {
      timeout: 60_000,
    },
  );
  const results = await runSteps(steps, project, env);
  for (const { child, finished } of [worker, coordinator]) {
    child.kill("SIGKILL");
    await finished;
  }
  return results;
}

function compareSteps(steps: readonly Step[], old: readonly Finished[], now: readonly Finished[]): string[] {
  return steps.flatMap(({ run, prints, mayFail, renamed }, index) => {
    const [before, after] = [old[index]!, now[index]!];
    if (before.exitCode !== 0)
      return mayFail ? [] : `${run}: fails on the release: ${before.stderr || before.stdout}`;
    if (after.exitCode !== 0) return `${run}: exits with ${after.exitCode}: ${after.stderr || after.stdout}`;
    const expected = renamed ? before.stdout.replaceAll(...renamed) : before.stdout;
    return prints
      ? differences(masked(expected), masked(after.stdout), prints).map((text) => `${run}: ${text}`)
      : [];
  });
}

export function looksAt(path: string): Step[] {
  return [
    { run: `fanfold schema '${path}' --json`, prints: "answer", mayFail: true },
    { run: `fanfold head '${path}' --json`, prints: "rows", mayFail: true },
  ];
}

function masked(text: string): string {
  return text.replaceAll(/\bj[0-9a-z]{8}[0-9a-f]{10}\b/g, "JOB");
}

/** Lists the files in and below the folders with a manifest. Job ids begin with their time, so the order is that of the runs. */
function outputFiles(dir: string, folder = "", isInOutput = false): string[] {
  const entries = readdirSync(join(dir, folder), { withFileTypes: true }).filter(
    ({ name }) => !/^(\.|_loads$|node_modules$)/.test(name),
  );
  const isOutput = isInOutput || entries.some(({ name }) => name === "_SUCCESS");
  return entries
    .flatMap((entry) => {
      const path = join(folder, entry.name);
      return entry.isDirectory() ? outputFiles(dir, path, isOutput) : isOutput ? [path] : [];
    })
    .sort();
}

function compareFiles(before: readonly OutputFile[], after: readonly OutputFile[]): string[] {
  const listOf = (files: readonly OutputFile[]): string => files.map(({ name }) => name).join("\n");
  const [renamed] = differences(listOf(before), listOf(after), "rows");
  if (renamed !== undefined) return [`the list of output files: ${renamed}`];
  return before.flatMap(({ name, content }, index) => {
    const likeness = /(^|\/)_(SUCCESS|delta_log|skipped)/.test(name) ? "report" : "rows";
    return differences(content, after[index]!.content, likeness).map((text) => `${name}: ${text}`);
  });
}

/** Returns what another program reads from the file, so that its encoding and compression may change. */
async function contentOf(path: string): Promise<string> {
  if (path.endsWith(".gz")) return gunzipSync(readFileSync(path)).toString("latin1");
  if (path.endsWith(".zst")) return execFileSync("zstd", ["-dc", path], { encoding: "latin1" });
  if (!path.endsWith(".parquet")) return readFileSync(path, "latin1");
  const types = await duckdb.runAndReadAll(
    "select name, type, repetition_type, logical_type::varchar from parquet_schema($1)",
    [path],
  );
  const rows = await duckdb.runAndReadAll("select whole::varchar from read_parquet($1) whole", [path]);
  return [...types.getRowsJS(), ...rows.getRowsJS()].join("\n");
}
