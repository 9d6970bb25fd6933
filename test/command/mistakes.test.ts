/** What a user gets for each mistake: one clear paragraph with a stable code, the right exit code, and no output. */
import { spawnSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { beforeEach, describe, expect, it } from "vitest";
import { command, type Finished, fanfold, jobs, tempFolder } from "../harness/fanfold-process.js";
import { notTested } from "../oracles.js";

let dir: string;
let input: string;
let out: string;
const wordCount = join(jobs, "word-count.ts");

beforeEach(() => {
  dir = tempFolder();
  input = join(dir, "input.txt");
  out = join(dir, "results", "out");
  mkdirSync(join(dir, "results"));
  writeFileSync(input, "a b a\nc a b\n");
});

/** Runs and checks what holds for every failure. */
async function failing(args: readonly string[], exitCode: number, code: string): Promise<Finished> {
  const finished = await fanfold(["run", ...args]);
  expect(finished.stderr).toContain(`error ${code}: `);
  expect(finished.exitCode).toBe(exitCode);
  expect(finished.stdout).toBe("");
  expect(readdirSync(join(dir, "results")), "no output and no staging is left").toEqual([]);
  return finished;
}

function jobFile(name: string, text: string): string {
  const path = join(dir, name);
  writeFileSync(path, text);
  return path;
}

describe("a job file", () => {
  it("that does not exist is named", async () => {
    const { stderr } = await failing([join(dir, "no-such-job.ts"), input, "--out", out], 2, "JOB_NOT_FOUND");
    expect(stderr).toContain("no-such-job.ts");
  });

  it("that does not compile is shown with line and column", async () => {
    const job = jobFile("broken.ts", "export default {\n  name: 'x'\n  input: 1,\n};\n");
    const { stderr } = await failing([job, input, "--out", out], 2, "JOB_BUNDLE_FAILED");
    expect(stderr).toMatch(/broken\.ts:3:2/);
  });

  it("without a default export is told what it lacks", async () => {
    const job = jobFile("empty.ts", "export const job = 1;\n");
    const { stderr } = await failing([job, input, "--out", out], 2, "JOB_NO_DEFAULT_EXPORT");
    expect(stderr).toContain("export default defineJob(");
  });

  it("whose definition is wrong is told which field", async () => {
    const job = jobFile(
      "wrong.ts",
      'import { defineJob, textLines } from "fanfold";\nexport default defineJob({ name: "x", input: textLines(), map: 3 as never });\n',
    );
    const { stderr } = await failing([job, input, "--out", out], 2, "JOB_INVALID");
    expect(stderr).toContain('"map" must be a function');
  });

  it("that throws while it loads shows the author's own line", async () => {
    const job = jobFile(
      "throws-at-load.ts",
      "const settings: Record<string, { x: number }> = {};\n\nconsole.log(settings['none']!.x);\nexport default 1;\n",
    );
    const { stderr } = await failing([job, input, "--out", out], 2, "JOB_LOAD_FAILED");
    expect(stderr).toContain("Cannot read properties of undefined");
    expect(stderr).toMatch(/throws-at-load\.ts:3:\d+/);
  });
});

describe("the command line", () => {
  it.each([
    ["no output", [wordCount, "INPUT"]],
    ["no input", [wordCount, "--out", "OUT"]],
    ["a --set without a value", [wordCount, "INPUT", "--out", "OUT", "--set", "name"]],
    ["a memory that is no size", [wordCount, "INPUT", "--out", "OUT", "--memory", "lots"]],
    ["zero workers", [wordCount, "INPUT", "--out", "OUT", "--workers", "0"]],
    ["an unknown flag", [wordCount, "INPUT", "--out", "OUT", "--frobnicate"]],
    ["too little memory", [wordCount, "INPUT", "--out", "OUT", "--memory", "1M"]],
  ])("with %s is refused", async (_what, args) => {
    await failing(
      args.map((arg) => (arg === "INPUT" ? input : arg === "OUT" ? out : arg)),
      2,
      "USAGE",
    );
  });
});

describe("input", () => {
  it("that matches nothing is named", async () => {
    const { stderr } = await failing([wordCount, join(dir, "*.none"), "--out", out], 2, "INPUT_NOT_FOUND");
    expect(stderr).toContain("*.none");
  });

  it("that cannot be read fails with the system's reason", async () => {
    await failing([wordCount, "/proc/self/mem", "--out", out], 2, "INPUT_UNREADABLE");
  });

  it("that is a truncated gzip file leaves nothing, though its good part was read", async () => {
    const whole = gzipSync(Array.from({ length: 50_000 }, (_, n) => `line ${n * 7919}\n`).join(""));
    writeFileSync(`${input}.gz`, whole.subarray(0, whole.length - 1_000));
    const { stderr } = await failing(
      [wordCount, `${input}.gz`, "--out", out, "--max-attempts", "2"],
      1,
      "INPUT_CORRUPT",
    );
    expect(stderr, "one try tells").toMatch(/map task 0 failed: .*input\.txt\.gz/);
  });

  it("with a line of 600 MB fails with the file and the offset, in bounded memory", async () => {
    writeFileSync(input, "short\n");
    truncateSync(input, 600 * 1024 * 1024);
    const args = [wordCount, input, "--out", out, "--max-attempts", "1", "--split-size", "1G"];
    const { stderr } = await failing(args, 1, "RECORD_TOO_LARGE");
    expect(stderr).toContain("input.txt");
    expect(stderr).toMatch(/byte 6\b|offset 6\b/);
  });

  it("that is not UTF-8 fails rather than make different keys equal", async () => {
    writeFileSync(input, Buffer.from([0x61, 0x0a, 0xff, 0xfe, 0x0a]));
    const { stderr } = await failing(
      [wordCount, input, "--out", out, "--max-attempts", "1"],
      1,
      "INPUT_ENCODING",
    );
    expect(stderr).toContain("windows-1252");
  });
});

describe("user code", () => {
  it("that throws is shown with its own file and line, the record and the attempt", async () => {
    writeFileSync(input, "fine\npoison\nfine\n");
    const { stderr } = await failing([join(jobs, "throws.ts"), input, "--out", out], 1, "USER_CODE_FAILED");
    expect(stderr).toContain("TypeError: cannot digest this");
    expect(stderr).toMatch(/throws\.ts:7:\d+/);
    expect(stderr).toContain(input);
    expect(stderr).toMatch(/byte 5\b/);
    expect(stderr).toContain("map task 0 failed 4 times, each time at the same record: map threw");
  });

  it.each(["function", "cycle", "symbol"])(
    "that emits a %s is refused at emit, with the record named",
    async (what) => {
      writeFileSync(input, `fine\n${what}\n`);
      const args = [join(jobs, "emits-nonsense.ts"), input, "--out", out, "--max-attempts", "1"];
      const { stderr } = await failing(args, 1, "VALUE_UNSUPPORTED");
      expect(stderr).toContain(input);
      expect(stderr).toMatch(/byte 5\b/);
    },
  );

  it("is shown with its line also where its folders are named like the engine's, or in any script", async () => {
    const folder = join(dir, "übung 100%", "packages", "worker", "src");
    mkdirSync(folder, { recursive: true });
    const job = join(folder, "throws.ts");
    writeFileSync(job, readFileSync(join(jobs, "throws.ts"), "utf8"));
    writeFileSync(input, "poison\n");
    const { stderr } = await failing(
      [job, input, "--out", out, "--max-attempts", "1"],
      1,
      "USER_CODE_FAILED",
    );
    expect(stderr).toContain(`at map (${job}:7:`);
  });

  it.each(["rejects", "throws later"])(
    "that %s where nothing awaits it fails the job, rather than lose a pair",
    async (how) => {
      const args = [
        join(jobs, "strays.ts"),
        input,
        "--out",
        out,
        "--max-attempts",
        "1",
        "--set",
        `how=${how}`,
      ];
      const { stderr } = await failing(args, 1, "USER_CODE_FAILED");
      expect(stderr).toContain("stray failure");
      expect(stderr).toMatch(/strays\.ts:\d+/);
    },
  );

  it("that emits after reduce has returned fails the job at once, with the line that lacks an await", async () => {
    const job = jobFile(
      "forgets.ts",
      [
        'import { defineJob, textLines, type Emit } from "fanfold";',
        "const rate = (): Promise<number> => new Promise((resolve) => setTimeout(() => resolve(2), 30));",
        "export default defineJob({",
        '  name: "forgets",',
        "  input: textLines(),",
        "  map: (line, emit: Emit<string, number>) => emit(line, 1),",
        "  reduce(key, _values, emit: Emit<string, number>) {",
        "    rate().then((value) => emit(key, value));",
        "  },",
        "});",
      ].join("\n"),
    );
    const { stderr } = await failing([job, input, "--out", out], 1, "USER_CODE_FAILED");
    expect(stderr).toContain("emit was called after reduce had returned (forgets.ts:8)");
    expect(stderr.match(/is an await missing/g), "the warning appears once").toHaveLength(1);
  });

  it("that kills its process again and again fails the job in the end, naming the task", async () => {
    const job = jobFile(
      "exits.ts",
      'import { defineJob, textLines, type Emit } from "fanfold";\nexport default defineJob({ name: "exits", input: textLines(), map(line, emit: Emit<string, number>) { console.error("dying on purpose"); process.exit(7); } });\n',
    );
    const { stderr } = await failing([job, input, "--out", out, "--max-attempts", "2"], 1, "EXECUTOR_EXITED");
    expect(stderr).toContain("exited with code 7");
    expect(stderr).toContain("map task 0");
    expect(stderr).toContain("dying on purpose");
  });
});

describe("output", () => {
  it("is refused where --force would replace the input, the job file or anything else of the user's", async () => {
    const folder = join(dir, "data");
    mkdirSync(folder);
    writeFileSync(join(folder, "precious.txt"), "a b\n");
    const job = join(folder, "job.ts");
    writeFileSync(job, readFileSync(wordCount, "utf8"));
    for (const args of [
      [wordCount, folder, "--out", folder],
      [wordCount, join(folder, "precious.txt"), "--out", folder],
      [wordCount, join(folder, "*.txt"), "--out", folder],
      [job, input, "--out", folder],
    ]) {
      const { stderr } = await failing([...args, "--force"], 2, "OUTPUT_EXISTS");
      expect(stderr).toContain("(job.ts, precious.txt)");
    }
    expect(readdirSync(folder).sort()).toEqual(["job.ts", "precious.txt"]);
  });

  it("onto a standard output that cannot be written says so", () => {
    const args = [command, "run", wordCount, input, "--out", "-"];
    const { status, stderr } = spawnSync("sh", ["-c", '"$0" "$@" > /dev/full', process.execPath, ...args], {
      encoding: "utf8",
    });
    expect(stderr).toContain("error DISK_FULL: Standard output cannot be written");
    expect(status).toBe(1);
  });

  // A file system of its own, so small that it fills up: needs Linux namespaces, which some containers forbid.
  const canMount = spawnSync("unshare", ["-rm", "true"]).status === 0;
  if (!canMount) notTested("a full disk, since unshare -rm is not allowed here");

  it.skipIf(!canMount)("onto a full disk fails with the reason, and leaves nothing", () => {
    writeFileSync(
      input,
      Array.from({ length: 20_000 }, (_, n) => `word${n.toString(36).replace(/\d/g, "x")}\n`).join(""),
    );
    const full = join(dir, "results");
    const script = `mount -t tmpfs -o size=64k tmpfs "$0" && "$@"; code=$?; ls -A "$0"; exit $code`;
    const args = [
      process.execPath,
      command,
      "run",
      join(jobs, "lengths.ts"),
      input,
      "--out",
      join(full, "out"),
    ];
    const { status, stderr, stdout } = spawnSync(
      "unshare",
      ["-rm", "sh", "-c", script, full, ...args, "--max-attempts", "1"],
      {
        encoding: "utf8",
      },
    );
    expect(status).toBe(1);
    expect(stderr).toContain("error DISK_FULL: ");
    expect(stdout).toBe("");
  });
});
