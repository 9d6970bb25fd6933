/** The same job gives the same bytes, whatever runs its tasks. */
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { runJob, type SubmitOptions } from "fanfold";
import { afterAll, describe, expect, it, vi } from "vitest";
import { isSample } from "../../../../test/sweeps.js";
import { breadthIf } from "../../../../test/tags.js";
import { type Engine, hadoop, runOnEngine } from "../../src/index.js";
import { installStandInHadoop } from "../install-stand-in-hadoop.js";
import { standInEngine } from "../stand-in-engine.js";

const dir = mkdtempSync(join(tmpdir(), "fanfold-runners-"));
afterAll(() => rmSync(dir, { recursive: true, force: true }));

function jobFile(name: string, code: string): string {
  const path = join(dir, `${name}.ts`);
  const api = fileURLToPath(new URL("../../../../dist/job-entry.js", import.meta.url));
  writeFileSync(path, code.replace('"fanfold"', JSON.stringify(api)));
  return path;
}

function inputOf(name: string, files: Readonly<Record<string, string>>): string {
  const folder = join(dir, name);
  mkdirSync(folder, { recursive: true });
  for (const [file, content] of Object.entries(files)) writeFileSync(join(folder, file), content);
  return folder;
}

/** Every file but the manifest, which has the times and the job's id. */
function contentOf(folder: string, below = ""): Record<string, string> {
  const files: Record<string, string> = {};
  for (const entry of readdirSync(join(folder, below), { withFileTypes: true })) {
    const name = join(below, entry.name);
    if (entry.isDirectory()) Object.assign(files, contentOf(folder, name));
    else if (entry.name !== "_SUCCESS") files[name] = readFileSync(join(folder, name), "utf8");
  }
  return files;
}

let runs = 0;

/** Runs the job on Fanfold's own workers and on the engine; returns what it has written, which is the same. */
async function bothOf(job: string, options: SubmitOptions, engine: Engine) {
  runs += 1;
  const [own, other] = [join(dir, `own-${runs}`), join(dir, `other one-${runs}`)];
  const run = await runJob(job, { ...options, out: own });
  const expected = await run.result();
  run.close();
  const temporary = join(dir, `temporary-${runs}`);
  mkdirSync(temporary);
  vi.stubEnv("TMPDIR", temporary);
  const result = await runOnEngine(job, engine, { ...options, out: other });
  vi.unstubAllEnvs();
  expect(readdirSync(temporary)).toEqual([]);
  const files = contentOf(other);
  expect(files).toEqual(contentOf(own));
  expect(new Set(result.files)).toEqual(new Set(expected.files));
  expect(result.counters).toEqual(expected.counters);
  expect(result.skippedRecords).toBe(expected.skippedRecords);
  return { files, result };
}

const words = jobFile(
  "words",
  `import { defineJob, textLines, tsv } from "fanfold";
   export default defineJob({
     name: "words",
     input: textLines(),
     map(line, emit, context) {
       context.counters.add("lines");
       if (line === "bad") throw new Error("a bad line");
       if (line === "crash") process.kill(process.pid, "SIGKILL");
       if (line === "exit") process.exit(0);
       if (line === "loop") for (;;);
       for (const word of line.split(" ")) emit(word, 1);
     },
     reduce(word, values, emit) {
       let sum = 0;
       for (const value of values) sum += value;
       emit(word, sum);
     },
     output: tsv(),
   });`,
);

const decoding = jobFile(
  "decoding",
  `import { appendFileSync } from "node:fs";
   import { definePipeline, textLines } from "fanfold";
   export default definePipeline({
     name: "decoding",
     inputs: { lines: textLines() },
     plan: ({ lines }, { params }) => ({
       texts: lines.mapAsync("decode", async (line) => {
         appendFileSync(params.calls, line);
         if (line === "crash") process.kill(process.pid, "SIGKILL");
         if (line === "loop") for (;;);
         // A journal is written at most every 20 ms, so only slower calls are sure to be kept.
         await new Promise((resolve) => setTimeout(resolve, 30));
         return line.toUpperCase();
       }, { concurrency: 1, timeout: "2s", retries: 0, onError: (error) => error.code }).write(textLines()),
     }),
   });`,
);

const hadoopHome = installStandInHadoop(join(dir, "hadoop"));

/** Loses the output of a map task once. */
const engines: Readonly<Record<string, () => Engine>> = {
  "another engine": () =>
    standInEngine({ loses: (stage: number, task: number) => stage + task === 1, mixes: true }),
  Hadoop: () => hadoop({ args: ["-D", "stand-in.loses=m1"], env: hadoopHome }),
};

describe.each(Object.entries(engines))("a job on %s", (name, engine) => {
  const isLeftOut = isSample && name === "Hadoop";
  const variation = breadthIf(name === "Hadoop");

  it("gives the same files as on Fanfold's workers, whatever the engine loses or mixes up", async () => {
    const inputs = inputOf("texts", {
      "a.txt": "to be or not\nto be\n",
      "b.txt": "be it\n",
      "c.txt": "or not\n",
    });
    const { files } = await bothOf(words, { inputs, reducers: 3 }, engine());
    expect(Object.values(files).join("").split("\n").filter(Boolean).sort()).toEqual([
      "be\t3",
      "it\t1",
      "not\t2",
      "or\t2",
      "to\t2",
    ]);
  });

  it("skips bad records, and says where they are", variation, async () => {
    const inputs = inputOf("bad", { "a.txt": "one\nbad\ntwo\n" });
    const { result } = await bothOf(words, { inputs, reducers: 1, skipBadRecords: 2 }, engine());
    expect(result.skippedRecords).toBe(1);
  });

  it("gives up the calls that crash or loop, and repeats no finished call", variation, async () => {
    const calls = join(dir, `calls of ${name}`);
    const inputs = inputOf("harmful", { "a.txt": "one\ncrash\ntwo\nloop\nthree\n" });
    const options = { inputs, out: join(dir, `decoded by ${name}`), reducers: 1, params: { calls } };
    await runOnEngine(decoding, engine(), options);
    expect(Object.values(contentOf(options.out)).join("")).toBe(
      "ONE\nEXECUTOR_EXITED\nTWO\nTASK_STALLED\nTHREE\n",
    );
    const sound = readFileSync(calls, "utf8").match(/one|two|three/g);
    expect(sound?.sort()).toEqual(["one", "three", "two"]);
  });

  it.skipIf(isLeftOut)(
    "skips a record that crashes map, like Fanfold's workers",
    { tags: "breadth" },
    async () => {
      const inputs = inputOf("crashing", { "a.txt": "one\ncrash\ntwo\n" });
      const { files, result } = await bothOf(words, { inputs, reducers: 1, skipBadRecords: 1 }, engine());
      expect([result.skippedRecords, files["part-00000.tsv"]]).toEqual([1, "one\t1\ntwo\t1\n"]);
    },
  );

  it(
    "names the signal and the record if map crashes, and the record may not be skipped",
    variation,
    async () => {
      const inputs = inputOf("fatal", { "a.txt": "one\ncrash\n" });
      const run = runOnEngine(words, engine(), { inputs, out: join(dir, "fatal-out"), reducers: 1 });
      await expect(run).rejects.toThrow(/killed by SIGKILL.*a\.txt byte 4/);
    },
  );

  it("fails with the error of the user's code, and leaves nothing behind", variation, async () => {
    const inputs = inputOf("failing", { "a.txt": "one\nbad\n" });
    const out = join(dir, "failed");
    const run = runOnEngine(words, engine(), { inputs, out, reducers: 1 });
    await expect(run).rejects.toMatchObject({
      code: "USER_CODE_FAILED",
      message: expect.stringContaining("a bad line"),
    });
    expect(existsSync(out)).toBe(false);
    expect(readdirSync(dir).filter((name) => name.startsWith(".failed"))).toEqual([]);
  });

  it("asks what the machines see, where no task has reported", variation, async () => {
    const silent: Engine = {
      name: "An engine",
      check: () => undefined,
      start: () => ({
        ended: Promise.resolve({ isDone: false, how: "it gave up" }),
        stop: async () => undefined,
      }),
    };
    const inputs = inputOf("unseen", { "a.txt": "one\n" });
    const run = runOnEngine(words, silent, { inputs, out: join(dir, "unseen-out") });
    await expect(run).rejects.toThrow(
      /An engine did not run the job: it gave up\nNo task has reported its result\. Does each machine see .*unseen-out/,
    );
  });

  it("fails with an error that user code has thrown where nobody awaits it", variation, async () => {
    const job = jobFile(
      "forgetful",
      `import { defineJob, textLines, tsv } from "fanfold";
       export default defineJob({
         name: "forgetful",
         input: textLines(),
         async map(line, emit) {
           void Promise.reject(new Error("nobody awaits this"));
           await new Promise((resolve) => setImmediate(resolve));
           emit(line, 1);
         },
         output: tsv(),
       });`,
    );
    const inputs = inputOf("forgotten", { "a.txt": "one\n" });
    const run = runOnEngine(job, engine(), { inputs, out: join(dir, "forgotten-out") });
    await expect(run).rejects.toMatchObject({
      code: "USER_CODE_FAILED",
      message: expect.stringContaining("nobody awaits this"),
    });
  });

  it.skipIf(isLeftOut)("sorts by ranges that are cut from a sample", variation, async () => {
    const job = jobFile(
      "sorted",
      `import { defineJob, identity, rangePartitioner, textLines } from "fanfold";
       export default defineJob({
         name: "sorted",
         input: textLines(),
         map: (line, emit) => emit(Number(line), line),
         partitioner: rangePartitioner(),
         reduce: identity(),
         output: textLines(),
       });`,
    );
    const numbers = Array.from({ length: 200 }, (_, index) => (index * 37) % 199);
    const inputs = inputOf("numbers", {
      "a.txt": `${numbers.slice(0, 90).join("\n")}\n`,
      "b.txt": numbers.slice(90).join("\n"),
    });
    const { files } = await bothOf(job, { inputs, reducers: 3 }, engine());
    const all = Object.values(files).join("").trim().split("\n").map(Number);
    expect(all).toEqual(numbers.toSorted((a, b) => a - b));
  });

  it.skipIf(isLeftOut)("runs pipelines: joins, side values, several outputs", variation, async () => {
    const job = jobFile(
      "orders",
      `import { csv, definePipeline, jsonLines, sum, tsv } from "fanfold";
       export default definePipeline({
         name: "orders",
         inputs: {
           orders: csv({ fields: { customer: "string", amount: "int32" } }),
           customers: csv({ fields: { id: "string", country: "string" } }),
         },
         plan({ orders, customers }) {
           const total = orders.map(({ amount }) => amount).total("all", sum());
           const byCountry = orders
             .keyBy("customer", "amount")
             .join("customers", customers.keyBy("id", "country"))
             .map(([, [amount, country]]) => ({ amount, country }))
             .keyBy("country", "amount")
             .reduce("by country", sum());
           const shares = byCountry.map(([country, amount], { total }) => ({ country, share: amount / total }), { total });
           return { sums: byCountry.write(tsv()), shares: shares.write(jsonLines()) };
         },
       });`,
    );
    const folder = inputOf("shop", {
      "orders.csv": "customer,amount\\na,1\\nb,2\\na,3\\nc,4\\n".replaceAll("\\n", "\n"),
      "customers.csv": "id,country\\na,DE\\nb,FR\\nc,DE\\n".replaceAll("\\n", "\n"),
    });
    const inputs = { orders: join(folder, "orders.csv"), customers: join(folder, "customers.csv") };
    const { files } = await bothOf(job, { inputs, reducers: 2 }, engine());
    expect(Object.values(files).join("")).toContain("DE\t8");
    expect(Object.values(files).join("")).toContain('{"country":"FR","share":0.2}');
  });

  it.skipIf(isLeftOut)(
    "reads sources of the user's own, and writes named outputs to folders and sinks",
    variation,
    async () => {
      const job = jobFile(
        "numbers",
        `import { renameSync, rmSync, writeFileSync } from "node:fs";
       import { defineJob, defineSource, sum, tsv } from "fanfold";
       const stored = ({ params, jobId }) => params.sink + "." + jobId;
       export default defineJob({
         name: "numbers",
         input: defineSource({
           name: "counted",
           splits: ({ params }) => [0, Number(params.half)],
           *read(from, { params }) {
             for (let number = from; number < from + Number(params.half); number += 1) yield number;
           },
         }),
         map(number, emit, context) {
           emit(number % 3, number);
           context.output("even").write(number % 2 === 0);
           if (number > 6) context.output("large").write(number);
         },
         reduce: sum(),
         output: tsv(),
         sinks: {
           large: {
             prepare: (transaction, values) => writeFileSync(stored(transaction), [...values].join(" ")),
             commit: (transaction) => renameSync(stored(transaction), transaction.params.sink),
             abort: (transaction) => rmSync(stored(transaction), { force: true }),
           },
         },
       });`,
      );
      const [folder, sink] = [join(dir, `even-${runs}`), join(dir, `large-${runs}`)];
      const options = { reducers: 2, params: { half: "5", sink }, folders: { even: folder }, force: true };
      const { files } = await bothOf(job, options, engine());
      expect(Object.values(files).join("").split("\n").filter(Boolean).sort()).toEqual([
        "0\t18",
        "1\t12",
        "2\t15",
      ]);
      expect(readFileSync(sink, "utf8")).toBe("7 8 9");
      expect(Object.keys(contentOf(folder))).toHaveLength(2);
      expect(readdirSync(dir).filter((name) => name.startsWith("large-") && name.includes("."))).toEqual([]);
    },
  );
});

describe("a slow engine", () => {
  it("gets all that a task writes, though the pipe between them is full", async () => {
    const lines = Array.from({ length: 40_000 }, (_, index) => `word-${(index * 7919) % 40_009} ${index}`);
    const inputs = inputOf("many", { "a.txt": lines.join("\n") });
    await bothOf(words, { inputs, reducers: 1 }, standInEngine({ isSlow: true }));
  });
});

it("tells a line of console.warn once, and calls map as the release did where bad records are skipped", async () => {
  const job = jobFile(
    "warning",
    `import { defineJob, textLines, tsv } from "fanfold";
     export default defineJob({
       name: "warning", input: textLines(), output: tsv(),
       map(line, emit) { console.warn("low %s", line); emit(this.name, line); },
     });`,
  );
  const inputs = inputOf("tides", { a: "tide\n", b: "tide\n" });
  const out = join(dir, "warned");
  const told: string[] = [];
  await runOnEngine(job, standInEngine(), {
    inputs,
    out,
    skipBadRecords: 2,
    onPrinted: (line) => told.push(line),
  });
  expect(told).toEqual(["low tide"]);
  expect(Object.values(contentOf(out))).toEqual(["warning\ttide\n", "warning\ttide\n"]);
});

it("fails a task whose code exits with 0", async () => {
  const [inputs, out] = [inputOf("exiting", { "a.txt": "one\n", "b.txt": "exit\n" }), join(dir, "exited")];
  const stages: number[][] = [];
  const run = runOnEngine(words, standInEngine(), {
    ...{ inputs, out, reducers: 1 },
    onProgress: (job) => stages.push(job.stages.map(({ done }) => done)),
  });
  await expect(run).rejects.toMatchObject({
    code: "EXECUTOR_EXITED",
    message: expect.stringMatching(/exited with code 0 .*b\.txt byte 0/),
  });
  expect(stages.at(-1)).toEqual([1, 0]);
});

it("skips a record that shows no progress for the stall timeout", { tags: "breadth" }, async () => {
  const [inputs, out] = [inputOf("stalling", { "a.txt": "one\nloop\n" }), join(dir, "stalled")];
  await runOnEngine(words, standInEngine(), {
    inputs,
    out,
    reducers: 1,
    skipBadRecords: 1,
    stallTimeoutMs: 3_000,
  });
  const [skipped, counts] = Object.values(contentOf(out));
  expect([JSON.parse(skipped!), counts]).toMatchObject([{ code: "TASK_STALLED", offset: 4 }, "one\t1\n"]);
});

it("skips the rounds after the end of a loop, and reads the last one that ran", {
  tags: "breadth",
}, async () => {
  const job = jobFile(
    "halving",
    `import { definePipeline, sum, textLines } from "fanfold";
     export default definePipeline({
       name: "halving",
       inputs: { lines: textLines() },
       plan: ({ lines }, { repeat }) => ({
         last: repeat("halve", lines.map(Number).total("start", sum()), 9, (last) => {
           const next = last.map((n) => n / 2);
           return { next, done: next.map((n) => n < 10) };
         }),
       }),
     });`,
  );
  const inputs = inputOf("halving", { "a.txt": "10\n20\n" });
  const { files, result } = await bothOf(job, { inputs, reducers: 1 }, standInEngine());
  expect(Object.values(files)).toEqual(["7.5\n"]);
  expect(result.stages.some(({ isSkipped }) => isSkipped)).toBe(true);
});
