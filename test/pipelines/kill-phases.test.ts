/** A worker or the leader is killed in every step of a pipeline: its output is, byte for byte, that of a run that nobody disturbed. */
import { createHash } from "node:crypto";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type AnyPipeline, type JobSummary, runJob, submitJob } from "fanfold";
import { beforeEach, expect, it } from "vitest";
import { fanfold, jobs, startWorker, tempFolder, token } from "../harness/fanfold-process.js";
import { patiently, Replicas } from "../harness/replicas.js";
import { itEach } from "../tags.js";

const pipeline = join(jobs, "several-steps.ts");
let dir: string;
const at = (name: string): string => join(dir, name);
let expected: Readonly<Record<string, string>> | undefined;

beforeEach(async () => {
  dir = tempFolder();
  writeFileSync(at("words"), Array.from({ length: 400 }, (_, n) => `word${(n * n) % 61}\n`).join(""));
  writeFileSync(at("names"), Array.from({ length: 40 }, (_, n) => `word${n} name${n}\n`).join(""));
  expected ??= await undisturbed();
});

function partsOf(out: string): Readonly<Record<string, string>> {
  const parts = readdirSync(join(out, "shares"));
  return Object.fromEntries(parts.map((name) => [name, readFileSync(join(out, "shares", name), "utf8")]));
}

async function undisturbed(): Promise<Readonly<Record<string, string>>> {
  const inputs = ["--input", `words=${at("words")}`, "--input", `names=${at("names")}`];
  const sizes = ["--reducers", "4", "--split-size", "500"];
  const { exitCode, stderr } = await fanfold([
    "run",
    pipeline,
    ...inputs,
    ...sizes,
    "--out",
    at("alone"),
    "--quiet",
  ]);
  expect(exitCode, stderr).toBe(0);
  return partsOf(at("alone"));
}

/** Whether a step has some tasks done and some to do. */
const isAt =
  (step: string) =>
  ({ stages }: JobSummary): boolean =>
    stages.some(
      ({ name, kind, done, tasks }) => name === step && kind !== "sample" && done >= 1 && done < tasks,
    );

itEach(
  [
    ["a worker", "words"],
    ["a worker", "count"],
    ["a worker", "double/again#2"],
    ["a worker", "names"],
    ["the leader", "count"],
    ["the leader", "double/again#3"],
    ["the leader", "greatest first"],
  ],
  (who, step) => step !== (who === "a worker" ? "count" : "double/again#3"),
)("%s is killed in the step %s", async (who, step) => {
  const replicas = await Replicas.start(dir);
  await replicas.leader();
  const [first] = await Promise.all(
    ["w1", "w2"].map((name) => startWorker(name, replicas.urls, at(name), ["--slots", "1"])),
  );
  const run = await patiently(() =>
    submitJob<AnyPipeline>(pipeline, {
      coordinators: replicas.urls.split(","),
      token,
      key: "once",
      inputs: { words: at("words"), names: at("names") },
      out: at("out"),
      reducers: 4,
      splitBytes: 500,
    }),
  );
  for await (const event of run.events()) if ("job" in event && isAt(step)(event.job)) break;
  if (who === "a worker") first?.child.kill("SIGKILL");
  else await replicas.kill(await replicas.leader());
  await run.result();
  expect(partsOf(at("out"))).toEqual(expected);
});

it("several tasks share a partition in which one key has nearly all rows, and a worker is killed among them", async () => {
  const orders = Array.from(
    { length: 70_000 },
    (_, n) => [n % 10 === 0 ? (n / 10) % 70 : 7, textOf(n)] as const,
  );
  writeFileSync(at("orders"), orders.map(([customer, order]) => `${customer} ${order}\n`).join(""));
  writeFileSync(at("customers"), Array.from({ length: 60 }, (_, n) => `${n} name${n}\n`).join(""));
  const replicas = await Replicas.start(dir);
  await replicas.leader();
  const [first] = await Promise.all(
    ["w1", "w2"].map((name) => startWorker(name, replicas.urls, at(name), ["--slots", "1"])),
  );
  const run = await submitJob<AnyPipeline>(join(jobs, "shared-key.ts"), {
    coordinators: replicas.urls.split(","),
    token,
    inputs: { orders: at("orders"), customers: at("customers") },
    out: at("out"),
    reducers: 3,
    splitBytes: 2 ** 20,
  });
  for await (const event of run.events()) if ("job" in event && isAt("by customer")(event.job)) break;
  first?.child.kill("SIGKILL");
  const { stages } = await run.result();
  expect(stages.at(-1)?.pieces?.filter((tasks) => tasks > 1)).toHaveLength(1);
  // The rows of each name stand together, in the order of the input.
  const parts = readdirSync(at("out/named")).sort();
  expect(parts).toEqual([0, 1, 2].map((part) => `part-0000${part}.tsv`));
  const lines = parts.flatMap((name) =>
    readFileSync(at(`out/named/${name}`), "utf8")
      .trimEnd()
      .split("\n"),
  );
  const names = [...new Set(lines.map((line) => line.split("\t")[0]!))];
  const wanted = names.flatMap((name) =>
    orders.flatMap(([customer, order]) => (`name${customer}` === name ? [`${name}\t${order}`] : [])),
  );
  expect(names).toHaveLength(60);
  expect(lines.length).toBe(wanted.length);
  expect(lines.findIndex((line, at) => line !== wanted[at])).toBe(-1);
});

/** Text that does not compress to nothing. */
function textOf(n: number): string {
  return createHash("sha512").update(String(n)).digest("hex");
}

it("runs in the program's own process, whose connections are none of its business", async () => {
  const inputs = { words: at("words"), names: at("names") };
  const run = await runJob<AnyPipeline>(pipeline, { inputs, inline: true });
  const lines: string[] = [];
  for await (const event of run.events()) if (event.type === "logged") lines.push(event.entry.message);
  run.close();
  expect(lines).toEqual([]);
});

it("writes all outputs to standard output, keeps each bad record, and tells of a loop that was cut short", async () => {
  writeFileSync(at("w"), "a\nbad\nb\na\n");
  writeFileSync(at("p"), "word,price\na,2\nb,many\n");
  const inputs = [
    "--input",
    `words=${at("w")}`,
    "--input",
    `prices=${at("p")}`,
    "--skip-bad-records",
    "5",
    "--no-fail-on-warnings",
  ];
  const job = join(jobs, "two-outputs.ts");
  const printed = await fanfold(["run", job, ...inputs, "--reducers", "1", "--out", "-"]);
  expect(printed.stdout).toBe("a\t2\na\t4\nb\t3\n");
  expect(printed.stderr).toContain('repeat("grow") ended after 2 rounds, without any round returning done');
  await fanfold(["run", job, ...inputs, "--out", at("out"), "--quiet"]);
  const skipped = readdirSync(join(at("out"), "_skipped"));
  const texts = skipped.map((name) => readFileSync(join(at("out"), "_skipped", name), "utf8"));
  expect(
    texts
      .join("")
      .match(/a bad word|many/g)
      ?.sort(),
  ).toEqual(["a bad word", "many"]);
});

it("explains a loop once, and counts the records that one step passes to the next", async () => {
  const inputs = { words: at("words"), names: at("names") };
  const given = Object.entries(inputs).flatMap(([name, path]) => ["--input", `${name}=${path}`]);
  const { stdout } = await fanfold(["explain", pipeline, ...given]);
  expect(stdout.match(/^stage \d+ +"double\/again#\d+"/gm)).toHaveLength(1);
  expect(stdout).toMatch(/repeated +in up to 1 more round, last as stage 5/);
  const run = await runJob<AnyPipeline>(pipeline, { inputs, out: at("out"), workers: 1 });
  const { stages } = await run.result();
  // 61 has 31 squares, so there are 31 words.
  expect(stages.find(({ name }) => name === "double/again#1")?.recordsOut).toBe(31);
});
