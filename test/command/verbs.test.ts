import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import {
  command,
  FanfoldProcess,
  fanfold,
  jobs,
  outputLines,
  tempFolder,
} from "../harness/fanfold-process.js";
import { hasProgram } from "../programs.js";

const wordCount = join(jobs, "word-count.ts");

function input(dir: string): string {
  const file = join(dir, "words.txt");
  writeFileSync(file, "a b a\nc a\n");
  return file;
}

describe("verbs on this machine", () => {
  it("run a job in one process, with the result of several", async () => {
    const dir = tempFolder();
    const file = input(dir);
    for (const [name, more] of [["apart", []] as const, ["inline", ["--inline"]] as const]) {
      const done = await fanfold([
        "run",
        wordCount,
        file,
        "--out",
        join(dir, name),
        "--reducers",
        "2",
        ...more,
      ]);
      expect(done.exitCode, done.stderr).toBe(0);
    }
    expect(outputLines(join(dir, "inline"))).toEqual(outputLines(join(dir, "apart")));
  });

  it("tell of an error in one process as of one in several", async () => {
    const dir = tempFolder();
    const job = join(jobs, "throws.ts");
    writeFileSync(join(dir, "in.txt"), "poison\n");
    const done = await fanfold(["run", job, join(dir, "in.txt"), "--out", join(dir, "out"), "--inline"]);
    expect(done.exitCode).toBe(1);
    expect(done.stderr).toContain("error USER_CODE_FAILED: ");
    expect(done.stderr).toContain("throws.ts:");
  });

  it("run single steps as filters", async () => {
    const mapped = await fanfold(["map", wordCount], { input: "b a\na\n" });
    expect(mapped.stdout).toBe('"b"\t1\n"a"\t1\n"a"\t1\n');
    const reduced = await fanfold(["reduce", wordCount], { input: mapped.stdout });
    expect(reduced.stdout).toBe('"a"\t2\n"b"\t1\n');
    const bad = await fanfold(["reduce", wordCount], { input: '"a"\t1\nnonsense\n' });
    expect(bad.exitCode).toBe(1);
    expect(bad.stderr).toContain("Line 2 is not a JSON key and a JSON");
  });

  it("show the rows of a pipeline's steps for some records", async () => {
    const pipeline = join(jobs, "shared-key.ts");
    const customers = join(tempFolder(), "customers");
    writeFileSync(customers, "1 Ann\n3 Bo\n");
    const map = (...words: string[]): ReturnType<typeof fanfold> =>
      fanfold(["map", pipeline, ...words], { input: "1 apples\n2 pears\n1 nuts\n" });
    expect((await map()).stdout).toBe('["1","apples"]\n["2","pears"]\n["1","nuts"]\n');
    const joined = await map("by customer", "--input", `customers=${customers}`);
    expect(joined.stdout).toBe('["1",["apples","Ann"]]\n["1",["nuts","Ann"]]\n');
    expect((await map("named")).stderr).toContain(
      'no step "named". Available steps: "orders", "customers", "by customer"',
    );
    expect((await map("by customer")).stderr).toContain("add --input customers=FILES");
    const plain = await fanfold(["map", wordCount, "count"], { input: "" });
    expect(plain.stderr).toContain("word-count is not a pipeline");
  });

  it("explain how a job would run, and run nothing", async () => {
    const dir = tempFolder();
    const file = input(dir);
    const explained = await fanfold(["explain", wordCount, file, "--workers", "3", "--json"]);
    const plan = JSON.parse(explained.stdout) as {
      input: { splits: number };
      partitions: number;
      stages: { kind: string; tasks: number; steps: { what: string; runs: string }[] }[];
    };
    expect(plan.input.splits).toBe(1);
    expect(plan.stages.map(({ kind, tasks }) => [kind, tasks])).toEqual([
      ["map", 1],
      ["reduce", plan.partitions],
    ]);
    expect(plan.stages[0]?.steps).toContainEqual({ what: "map", runs: "user" });
    const counted = await fanfold(["explain", join(jobs, "job-count.ts"), file]);
    expect(counted.stdout).toContain("pre-aggregate by count() in a flat table");
    const missing = await fanfold(["explain", wordCount, join(dir, "none.txt")]);
    expect([missing.exitCode, missing.stderr]).toEqual([2, expect.stringContaining("INPUT_NOT_FOUND")]);
  });

  it("explain that a large input takes fewer tasks where they keep mere numbers", async () => {
    const file = input(tempFolder());
    truncateSync(file, 8 * 2 ** 30);
    for (const [job, splits] of [["word-count.ts", 98] as const, ["sort-lines.ts", 128] as const]) {
      const explained = await fanfold(["explain", join(jobs, job), file, "--json"]);
      expect(JSON.parse(explained.stdout), job).toMatchObject({ input: { splits } });
    }
  });

  it("run a job again when its code changes, on a sample of its input", async () => {
    const dir = tempFolder();
    const job = join(dir, "job.ts");
    const helper = join(dir, "weight.ts");
    writeFileSync(helper, "export const weight = 1;\n");
    writeFileSync(
      job,
      `import { defineJob, sum, textLines, type Emit } from "fanfold";
       import { weight } from "./weight.js";
       export default defineJob({ name: "w", input: textLines(), reduce: sum(), reducers: 1,
         map(line: string, emit: Emit<string, number>) { emit(line, weight); } });`,
    );
    mkdirSync(join(dir, "in"));
    writeFileSync(join(dir, "in", "lines.txt"), "x\n".repeat(1_000));
    const dev = new FanfoldProcess(["dev", job, join(dir, "in"), "--sample", "100"]);
    await dev.printed(/'x'\t50\n/);
    await dev.printed(/Waiting for a change/);
    writeFileSync(helper, "export const weight = 2;\n");
    await dev.printed(/weight\.ts has changed/);
    await dev.printed(/'x'\t100\n/);
    dev.child.kill("SIGINT");
    expect((await dev.finished).exitCode).toBe(130);
  });

  it("take whole records for a sample, whatever the job reads", async () => {
    const dir = tempFolder();
    const job = join(dir, "notes.ts");
    writeFileSync(
      job,
      `import { csv, defineJob, keyBy, count } from "fanfold";
       export default defineJob({ name: "notes", input: csv(), map: keyBy("note"), reduce: count(), reducers: 1 });`,
    );
    const rows = join(dir, "notes.csv");
    writeFileSync(rows, `id,note\n${'1,"first\nsecond"\n'.repeat(1_000)}`);
    const { exitCode, stdout } = await fanfold(["dev", job, rows, "--once", "--sample", "1000"]);
    expect(stdout).toBe("'first\\nsecond'\t58\n");
    expect(exitCode).toBe(0);
  });

  it("complete words in a real bash", () => {
    const script = `source <(${process.execPath} ${command} completion bash)
      try() { COMP_WORDS=("$@"); COMP_CWORD=$(($# - 1)); _fanfold; echo "\${COMPREPLY[*]}"; }
      try fanfold su; try fanfold cluster d; try fanfold cluster up --co; try fanfold submit --det`;
    const printed = execFileSync("bash", ["-c", script], { encoding: "utf8", cwd: tempFolder() });
    expect(printed).toBe("submit\ndown\n--coordinators\n--detach\n");
  });

  it.runIf(hasProgram("script", "completion at a prompt"))(
    "complete file names with blanks in them at a bash prompt",
    () => {
      const dir = tempFolder();
      for (const name of ["my job.ts", "other.ts"]) writeFileSync(join(dir, name), "");
      const typed = [
        `source <(${process.execPath} ${command} completion bash)`,
        `fanfold() { printf 'typed:'; printf '<%s>' "$@"; echo; }`,
        "fanfold run my\t oth\t",
        "exit",
      ];
      // A terminal of its own, where readline works as at a prompt.
      const args = ["-qec", "bash --norc --noprofile -i", "/dev/null"];
      const { stdout } = spawnSync("script", args, {
        cwd: dir,
        encoding: "utf8",
        env: { ...process.env, TERM: "dumb", HOME: dir },
        input: `${typed.join("\n")}\n`,
      });
      expect(stdout).toContain("typed:<run><my job.ts><other.ts>");
    },
  );
});

/** Completions that a shell offers for a line. */
function completed(shell: string, script: string): readonly string[] {
  const env = { ...process.env, HOME: tempFolder(), TERM: "dumb" };
  return execFileSync(shell, ["-c", script], { encoding: "utf8", cwd: tempFolder(), env })
    .trimEnd()
    .split("\n");
}

const said = `${process.execPath} ${command}`;
const lines = ["fanfold su", "fanfold cluster d", "fanfold cluster up --co", "fanfold token create --r"];
const offered = ["submit", "down", "--coordinators", "--role"];

describe("completion", () => {
  it.runIf(hasProgram("fish", "completion"))(
    "works in a real fish, and keeps verbs of the same name apart",
    () => {
      const asked = [...lines, "fanfold cluster status --fol", "fanfold status --fol"];
      const script = [`${said} completion fish | source`, ...asked.map((line) => `complete -C '${line}'`)];
      const words = completed("fish", script.join("\n"));
      expect(words.map((line) => line.split("\t")[0])).toEqual([...offered, "--follow"]);
      expect(words[0]).toContain("submit a job to a cluster");
    },
  );

  it.runIf(hasProgram("zsh", "completion"))("works in a real zsh, through its own completion system", () => {
    // A zsh at a terminal of its own, where somebody types a line and a tab; what is offered goes through compadd.
    const typed = [
      "PS1=; unsetopt prompt_sp prompt_cr; autoload -Uz compinit && compinit -u",
      `source <(${said} completion zsh)`,
      'compadd() { local -a found; builtin compadd -O found "$@"; print -r -- "OFFERED $found[*]"; builtin compadd "$@" }',
      'print REA""DY',
    ];
    const script = [
      "zmodload zsh/zpty",
      "zpty shell 'zsh -f -i'",
      ...typed.map((line) => `zpty -w shell ${JSON.stringify(line).replaceAll("$", "\\$")}`),
      "zpty -r shell seen '*READY*'",
      ...lines.flatMap((line) => [
        `zpty -wn shell '${line}'$'\\t'`,
        "zpty -r shell seen $'*OFFERED *\\n'",
        'print -r -- "$seen"',
        "zpty -wn shell $'\\x15'",
      ]),
      "zpty -d shell",
    ];
    const printed = completed("zsh", script.join("\n"));
    const words = printed.flatMap((line) => /OFFERED ([\w-]+)/.exec(line)?.[1] ?? []);
    expect(words).toEqual(offered);
  });
});

describe("settings", () => {
  it("come from a flag, the environment, the project, the user, in this order", async () => {
    const dir = tempFolder();
    const below = join(dir, "project", "deep");
    mkdirSync(below, { recursive: true });
    mkdirSync(join(dir, "user", "fanfold"), { recursive: true });
    writeFileSync(
      join(dir, "project", "fanfold.config.ts"),
      'import { defineConfig } from "fanfold";\nexport default defineConfig({ splitSize: "3M", tempDir: "tmp", worker: { slots: 7 } });\n',
    );
    writeFileSync(join(dir, "user", "fanfold", "config.json"), '{ "splitSize": "4M", "memory": "32M" }');
    const env = {
      XDG_CONFIG_HOME: join(dir, "user"),
      FANFOLD_REDUCERS: "5",
      FANFOLD_MEMORY: "",
      FANFOLD_BACKUPS: "no",
    };
    const view = async (
      more: NodeJS.ProcessEnv,
    ): Promise<Record<string, { value: unknown; source: string }>> =>
      JSON.parse(
        (await fanfold(["config", "view", "--json"], { cwd: below, env: { ...env, ...more } })).stdout,
      );
    const config = join(dir, "project", "fanfold.config.ts");
    const settings = await view({});
    expect(settings["splitSize"]).toEqual({ value: 3 * 1024 ** 2, source: config });
    expect(settings["tempDir"]?.value).toBe(join(dir, "project", "tmp"));
    expect(settings["worker.slots"]).toEqual({ value: 7, source: config });
    expect(settings["reducers"]).toEqual({ value: 5, source: "FANFOLD_REDUCERS" });
    expect(settings["backups"]).toEqual({ value: false, source: "FANFOLD_BACKUPS" });
    expect(settings["memory"]?.source).toBe(join(dir, "user", "fanfold", "config.json"));
    expect(settings["token"]).toEqual({ value: "********", source: "FANFOLD_TOKEN" });
    expect((await view({ FANFOLD_SPLIT_SIZE: "1M" }))["splitSize"]?.value).toBe(1024 ** 2);

    const file = input(dir);
    const explained = await fanfold(["explain", wordCount, file, "--reducers", "2", "--json"], {
      cwd: below,
      env,
    });
    expect(JSON.parse(explained.stdout).partitions).toBe(2);
  });

  it.each([
    ["throws", 'throw new Error("no");', /fanfold\.config\.ts:2:7/],
    ["exits", 'console.error("gone"); process.exit(1);', /^gone/],
    ["is interrupted", 'console.error("gone"); process.kill(process.pid, "SIGINT"); for (;;);', /^gone/],
  ])("leave no temporary file if their module %s", async (_, statement, told) => {
    const [dir, temp] = [tempFolder(), tempFolder()];
    writeFileSync(join(dir, "fanfold.config.ts"), `export default {};\n${statement}\n`);
    const { exitCode, stderr } = await fanfold(["config", "view"], { cwd: dir, env: { TMPDIR: temp } });
    expect(exitCode).not.toBe(0);
    expect(stderr).toMatch(told);
    expect(readdirSync(temp).filter((name) => name.startsWith("fanfold-"))).toEqual([]);
  });

  it("are refused where they are none, or of another kind", async () => {
    const dir = tempFolder();
    writeFileSync(join(dir, "fanfold.config.json"), '{ "splitSiez": "3M" }');
    const misspelled = await fanfold(["explain", wordCount, input(dir)], { cwd: dir });
    expect(misspelled.exitCode).toBe(2);
    expect(misspelled.stderr).toMatch(
      /error CONFIG_INVALID: .*"splitSiez", which is not a setting; did you mean "splitSize"/,
    );
    writeFileSync(join(dir, "fanfold.config.json"), '{ "__proto__": { "quiet": true } }');
    expect((await fanfold(["config", "view"], { cwd: dir })).stderr).toContain('"__proto__"');
    const env = { FANFOLD_REDUCERS: "many" };
    const wrong = await fanfold(["explain", wordCount, join(dir, "words.txt")], { env });
    expect(wrong.stderr).toMatch(/error CONFIG_INVALID: FANFOLD_REDUCERS is "many"/);
  });
});

describe("a cluster that one command started", () => {
  let dir: string;
  let env: NodeJS.ProcessEnv;

  beforeAll(async () => {
    dir = mkdtempSync(join(tmpdir(), "fanfold-verbs-"));
    // Its processes outlive the test's own: they are ended by `down`, below.
    env = { XDG_STATE_HOME: join(dir, "state"), XDG_CONFIG_HOME: join(dir, "config") };
    // Somebody who stops waiting leaves nothing behind that nobody knows of: the next one finds it.
    const impatient = new FanfoldProcess(["cluster", "up", "--workers", "2"], { env });
    await impatient.printed(/starting w2/);
    impatient.child.kill("SIGINT");
    const { exitCode, stderr } = await impatient.finished;
    expect([exitCode, stderr]).toEqual([130, expect.stringMatching(/Interrupted\..*fanfold cluster down/)]);
    const up = await fanfold(["cluster", "up", "--workers", "2", "--json"], { env });
    expect(up.stderr).not.toContain("starting");
    expect(up.exitCode, up.stderr).toBe(0);
    const { coordinators } = JSON.parse(up.stdout) as { coordinators: string[] };
    env["FANFOLD_COORDINATORS"] = coordinators.join(",");
  });

  afterAll(async () => {
    const down = await fanfold(["cluster", "down", "--purge"], { env });
    expect(down.stdout).toContain("Stopped");
    rmSync(dir, { recursive: true, force: true });
  });

  it("is left as it is by a second one, and made whole when a process has died", async () => {
    const before = await statuses();
    const again = await fanfold(["cluster", "up", "--workers", "2"], { env });
    expect(again.stderr).toContain("Already up: 3 coordinators, 2 workers.");
    process.kill(before[0]?.pid ?? 0, "SIGKILL");
    const mended = await fanfold(["cluster", "up", "--workers", "2"], { env });
    expect(mended.stderr.match(/^starting .*$/gm)).toEqual(["starting a"]);
    const after = await statuses();
    expect(after.map(({ isRunning }) => isRunning)).toEqual([true, true, true, true, true]);
    expect(after.slice(1).map(({ pid }) => pid)).toEqual(before.slice(1).map(({ pid }) => pid));
  });

  it("runs a job that is waited for, explained, told of and replayed with its options", async () => {
    const file = join(dir, "touchy.jsonl");
    writeFileSync(file, '{"kind":"a","n":1}\n}{\n{"kind":"b","n":2}\n{"kind":"c","n":3}\n');
    const args = ["submit", join(jobs, "touchy.ts"), file, "--out", join(dir, "out"), "--detach"];
    args.push("--reducers", "2", "--skip-bad-records", "1");
    const id = (await fanfold(args, { env })).stdout.trim();
    const waited = await fanfold(["wait", id, "--timeout", "30d"], { env });
    expect([waited.exitCode, waited.stdout]).toEqual([0, `${id} succeeded\n`]);
    expect((await fanfold(["why", id], { env })).stdout).toContain("the job has succeeded");

    const events = (await fanfold(["events", id, "--json"], { env })).stdout.trimEnd().split("\n");
    const types = events.map((line) => (JSON.parse(line) as { type: string }).type);
    expect(types).toEqual([
      "jobSubmitted",
      "jobPlanned",
      "stageDone",
      "stageDone",
      "jobCommitDecided",
      "jobSucceeded",
    ]);
    const all = (await fanfold(["events"], { env })).stdout;
    expect(all).toMatch(/leaderChanged {2}[abc] is the leader/);
    expect(all).toMatch(/workerJoined/);

    const parts = outputLines(join(dir, "out"));
    const replayed = await fanfold(["replay", id, "reduce.0"], { env });
    expect(replayed.exitCode, replayed.stderr).toBe(0);
    const counts = replayed.stdout
      .trimEnd()
      .split("\n")
      .filter((line) => line !== "")
      .map((line) => line.replaceAll('"', ""));
    expect(parts).toEqual(expect.arrayContaining(counts));
    expect((await fanfold(["top"], { env })).stdout).toContain(id);
  });

  it("tells what a job waits for, and ends a wait in time", async () => {
    const file = input(dir);
    const args = ["submit", join(jobs, "waits.ts"), file, "--set", `gate=${join(dir, "gate")}`];
    const id = (await fanfold([...args, "--out", join(dir, "late"), "--detach"], { env })).stdout.trim();
    const late = await fanfold(["wait", id, "--timeout", "300ms"], { env });
    expect(late.exitCode).toBe(124);
    expect(late.stderr).toMatch(/error TIMED_OUT: .* See: fanfold why j/);
    // Whoever only watches says so when a signal ends it, and the job goes on.
    for (const [verb, shown] of [["status", /waits: map/] as const, ["logs", /waiting/] as const]) {
      const watcher = new FanfoldProcess([verb, id, "-f"], { env });
      await watcher.printed(shown);
      watcher.child.kill("SIGTERM");
      const stopped = await watcher.finished;
      expect([stopped.exitCode, stopped.stderr], verb).toEqual([
        143,
        expect.stringContaining("Stopped watching; the job is still running."),
      ]);
    }
    expect((await fanfold(["pause", id], { env })).stdout).toContain("paused");
    expect((await fanfold(["why", id], { env })).stdout).toContain(`fanfold resume ${id}`);
    expect((await fanfold(["cancel", id], { env })).exitCode).toBe(0);
    const cancelled = await fanfold(["wait", id], { env });
    expect(cancelled.exitCode).toBe(5);
    const missing = await fanfold(["why", "jnone"], { env });
    expect([missing.exitCode, missing.stderr]).toEqual([4, expect.stringContaining("JOB_UNKNOWN")]);
    const nobody = { ...env, FANFOLD_COORDINATORS: "ws://127.0.0.1:9" };
    const unknown = await fanfold(["status", "jnone", "--json"], { env: nobody });
    expect(JSON.parse(unknown.stdout)).toMatchObject({ error: { code: "NO_COORDINATOR" } });
  });

  it("retries a job that failed, as a new one", async () => {
    const file = join(dir, "poison.txt");
    writeFileSync(file, "poison\n");
    const out = join(dir, "retried");
    const failing = join(jobs, "throws.ts");
    const args = ["submit", failing, file, "--out", out, "--max-attempts", "1", "--detach"];
    const id = (await fanfold(args, { env })).stdout.trim();
    const failed = await fanfold(["wait", id], { env });
    expect(failed.exitCode).toBe(1);
    expect(failed.stderr).toContain("USER_CODE_FAILED");
    expect(failed.stderr).toContain(`Debug it: fanfold replay ${id} map.0 --inspect-brk`);
    const followed = await fanfold(["status", id, "--follow", "--json"], { env });
    expect(followed.exitCode).toBe(1);
    expect(JSON.parse(followed.stdout)).toMatchObject({ id, state: "failed", outputs: [] });
    expect((await fanfold(["why", id], { env })).stdout).toMatch(/the job has failed: USER_CODE_FAILED/);
    const retried = await fanfold(["retry", id, "--json"], { env });
    const again = JSON.parse(retried.stdout) as { id: string; retryOf: string };
    expect(again).toMatchObject({ retryOf: id });
    expect(again.id).not.toBe(id);
    expect((await fanfold(["wait", again.id, "--json"], { env })).exitCode).toBe(1);
    const replayed = await fanfold(["replay", id, "map.0"], { env });
    expect(replayed.exitCode).toBe(1);
    expect(replayed.stderr).toContain("throws.ts:");
  });

  async function statuses(): Promise<{ pid: number; isRunning: boolean }[]> {
    const shown = await fanfold(["cluster", "status", "--json"], { env });
    return (JSON.parse(shown.stdout) as { processes: { pid: number; isRunning: boolean }[] }).processes;
  }
});
