/** The secrets and files that a job brings to a cluster. */
import { randomBytes } from "node:crypto";
import { mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, expect, it } from "vitest";
import { freePort } from "../../scripts/free-ports.js";
import {
  fanfold,
  outputLines,
  startCoordinator,
  startWorker,
  tempFolder,
  token,
} from "../harness/fanfold-process.js";
import { filesBelow } from "../harness/files-below.js";
import { Replicas } from "../harness/replicas.js";
import { unpacked } from "../harness/unpacked.js";

const patient = { timeout: 120_000, interval: 500 };
let dir: string;
const at = (name: string): string => join(dir, name);

beforeEach(() => {
  dir = tempFolder();
  writeFileSync(at("in"), "word\n");
  writeFileSync(
    at("job.ts"),
    `import { defineJob, textLines, tsv } from "fanfold";
    const key = process.env.API_KEY ?? "";
    export default defineJob({ name: "leaky", input: textLines(), output: tsv(),
      map(line, emit, context) {
        console.log("printed " + key);
        console.warn("warned " + key);
        context.log.info("logged " + key, { key });
        context.counters.add("counted " + key);
        if (key.endsWith("old")) throw new Error("the service refuses " + key, { cause: new Error(key) });
        emit(line, key.length);
      } });`,
  );
});

/** Returns the contents of the files in a folder, and whatever in them can be decompressed. */
function contentsOf(folder: string): Buffer[] {
  const files = filesBelow(folder).filter((name) =>
    statSync(join(folder, name), { throwIfNoEntry: false })?.isFile(),
  );
  return files.flatMap((name) => {
    try {
      return unpacked(readFileSync(join(folder, name)));
    } catch {
      // It was deleted meanwhile.
      return [];
    }
  });
}

const sealedIn = (folder: string): number =>
  contentsOf(folder).filter((bytes) => bytes.includes("fanfold secrets 1\n")).length;

it("gives a secret to its job only, after a change of leader, and leaves it in no log, answer, backup or snapshot", async () => {
  const secret = randomBytes(12).toString("hex");
  const replicas = await Replicas.start(dir);
  const printed: string[] = [];
  const run = async (args: readonly string[], API_KEY = "") => {
    const done = await fanfold([...args, "--coordinators", replicas.urls], { env: { API_KEY } });
    printed.push(done.stdout, done.stderr);
    return done;
  };
  const first = await replicas.leader();
  const submit = ["submit", at("job.ts"), at("in"), "--out"];
  const id = (
    await run([...submit, at("out"), "--secret", "API_KEY", "--keep", "1h", "--detach"], `${secret}old`)
  ).stdout.trim();
  await replicas.kill(first);
  const worker = await startWorker("w1", replicas.urls, at("w1"), ["--slots", "1"]);
  expect((await run(["wait", id])).stderr + printed.at(-2)).toContain("the service refuses ***");
  expect((await run([...submit, at("other")])).exitCode).toBe(0);
  expect(outputLines(at("other"))).toEqual(["word\t0"]);

  mkdirSync(at("saved"));
  expect((await run(["cluster", "backup", "--out", at("saved/backup")])).exitCode).toBe(0);
  expect((await run(["snapshot", "--out", at("saved/snapshot")])).exitCode).toBe(0);
  expect([sealedIn(at("saved")), sealedIn(at("w1"))]).toEqual([0, 0]);
  const leader = await replicas.leader();
  expect(sealedIn(at(leader.id))).toBe(1);
  const resumed = await run(["resume", id, "--secret", "API_KEY"], `${secret}-new`);
  expect((await run(["wait", id])).exitCode, resumed.stderr).toBe(0);
  expect(outputLines(at("out"))).toEqual(["word\t28"]);

  expect((await run(["logs", id])).stdout).toMatch(
    /printed \*\*\*[\s\S]*logged \*\*\*|logged \*\*\*[\s\S]*printed \*\*\*/,
  );
  for (const args of [["status", id], ["events"], ["why", id], ["jobs"]]) await run([...args, "--json"]);
  expect((await run(["report", id, "--out", at("saved/report.html")])).exitCode).toBe(0);
  for (const path of ["", "/params", "/logs", "/events", "/attempts", "/stages/0"]) {
    const url = `${leader.url.replace("ws", "http")}/v1/jobs/${id}${path}`;
    const answer = await fetch(url, { headers: { authorization: `Bearer ${token}` } });
    expect(answer.status, path).toBe(200);
    printed.push(await answer.text());
  }
  await first.start();
  await expect.poll(() => replicas.all.map((each) => sealedIn(at(each.id))), patient).toEqual([0, 0, 0]);
  for (const daemon of [worker, ...replicas.all.map(({ process }) => process)]) {
    daemon.child.kill("SIGTERM");
    printed.push((await daemon.finished).stderr);
  }
  const forms = [secret, Buffer.from(secret).toString("base64"), Buffer.from(secret).toString("hex")];
  const everything = [...contentsOf(dir), ...printed.map((text) => Buffer.from(text))];
  expect(everything.filter((bytes) => forms.some((form) => bytes.includes(form))).map(String)).toEqual([]);
});

it("masks a secret in a run on this machine", async () => {
  const args = ["run", at("job.ts"), at("in"), "--out", at("out"), "--secret", "API_KEY"];
  const { stderr } = await fanfold(args, { env: { API_KEY: "a-key-that-is-old" } });
  expect(stderr).toContain("the service refuses ***");
  expect(stderr).not.toContain("a-key-that");
});

it.each([
  [["--secret", "NOT_SET_ANYWHERE"], "The secret NOT_SET_ANYWHERE is not set"],
  [["--secret", "KEY=value"], "and not its value"],
  [["--file", "no-such-model"], "no-such-model cannot be sent with the job: it does not exist"],
])("refuses %j at submission", async (options, message) => {
  const nobody = ["--coordinators", `127.0.0.1:${await freePort()}`];
  const refused = await fanfold([
    "submit",
    at("job.ts"),
    at("in"),
    "--out",
    at("out"),
    ...options,
    ...nobody,
  ]);
  expect(refused).toMatchObject({ exitCode: 2, stderr: expect.stringContaining(message) });
});

it("reuses the tasks of an incremental run until a file of the settings changes, and runs a schedule without the file", {
  tags: "breadth",
}, async () => {
  mkdirSync(at("project/src"), { recursive: true });
  writeFileSync(at("project/fanfold.config.json"), JSON.stringify({ files: ["suffix.txt"] }));
  writeFileSync(
    at("project/src/job.ts"),
    `import { readFileSync } from "node:fs";
    import { definePipeline, textLines } from "fanfold";
    const file = new URL("../suffix.txt", import.meta.url);
    export default definePipeline({ name: "suffixed", inputs: { lines: textLines() },
      plan: ({ lines }) => ({ lines: lines.map((line) => line + readFileSync(file, "utf8")) }) });`,
  );
  const { url } = await startCoordinator(at("c"));
  await startWorker("w1", url, at("w1"), ["--slots", "1"]);
  const run = async (...args: string[]): Promise<string> => {
    const { exitCode, stdout, stderr } = await fanfold([...args, "--coordinators", url], {
      cwd: at("project"),
    });
    expect(exitCode, stderr).toBe(0);
    return stdout;
  };
  const submit = ["submit", "src/job.ts", at("in"), "--out", at("out"), "--incremental", "--json"];
  for (const [suffix, reused] of [
    ["s", 0],
    ["s", 1],
    ["y", 0],
  ] as const) {
    writeFileSync(at("project/suffix.txt"), suffix);
    expect(JSON.parse(await run(...submit)).stages[0].incremental).toMatchObject({ reused });
    expect(outputLines(at("out/lines"))).toEqual([`"word${suffix}"`]);
  }
  writeFileSync(at("project/suffix.txt"), "ing");
  await run(...submit, "--cron", "0 0 1 1 *");
  rmSync(at("project/suffix.txt"));
  await run("wait", (await run("schedules", "run", "suffixed")).trim());
  expect(outputLines(at("out/lines"))).toEqual(['"wording"']);
});
