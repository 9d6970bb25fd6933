/** Jobs on another engine that change their plan, depend on the state of their outputs, or are started twice. */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { delta, from, jsonLines } from "fanfold";
import { afterAll, afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { itEach } from "../../../../test/tags.js";
import { type Engine, type EngineOptions, hadoop, runOnEngine } from "../../src/index.js";
import { installStandInHadoop } from "../install-stand-in-hadoop.js";
import { standInEngine } from "../stand-in-engine.js";

const top = mkdtempSync(join(tmpdir(), "fanfold-runners-"));
let dir: string;
beforeEach(() => {
  dir = mkdtempSync(join(top, "test-"));
});
afterEach(() => void vi.unstubAllEnvs());
afterAll(() => rmSync(top, { recursive: true, force: true }));

function write(name: string, text: string): string {
  mkdirSync(dirname(join(dir, name)), { recursive: true });
  writeFileSync(join(dir, name), text);
  return join(dir, name);
}

function run(code: string, options: Partial<EngineOptions> = {}, engine: Engine = standInEngine()) {
  const head = `import { appendFileSync } from "node:fs";
    import { csv, defineJob, delta, from, newFiles, sum, textLines } from "fanfold";
    const [dir, fields] = [${JSON.stringify(dir)}, { id: "int32", amount: "number" }];`;
  const job = write("job.mjs", `${head}\n${code}`);
  return runOnEngine(job, engine, {
    out: join(dir, "out"),
    reducers: 1,
    onWarning: () => undefined,
    ...options,
  });
}

const rowsOf = (output: string) =>
  from(join(dir, "out", output), jsonLines<Record<string, unknown>>()).toArray();
const tableOf = async (output = "result") => {
  const rows = await from(
    join(dir, "out", output),
    delta({ fields: { id: "int32", amount: "number" } }),
  ).toArray();
  return rows.map(({ id, amount }) => `${id}:${amount}`).sort();
};

describe("rows that two stages need", () => {
  it("keep the ids that a package has drawn", async () => {
    write("in.csv", "amount\n1\n3\n");
    write("node_modules/ids/package.json", '{ "name": "ids", "version": "1.0.0" }');
    write(
      "node_modules/ids/index.js",
      'exports.next = () => require("node:crypto").randomBytes(8).toString("hex");',
    );
    await run(`import { next } from "ids";
      const rows = from(dir + "/in.csv").map((row) => ({ ...row, id: next() }));
      const all = rows.total("all", sum("amount"));
      export default { rows, shares: rows.map(({ id, amount }, { all }) => ({ id, share: amount / all }), { all }) };`);
    const [first, second] = await rowsOf("rows");
    expect(await rowsOf("shares")).toEqual([
      { id: first!["id"], share: 0.25 },
      { id: second!["id"], share: 0.75 },
    ]);
  });

  itEach(
    [
      ["another engine", standInEngine],
      ["Hadoop", () => hadoop({ args: [], env: installStandInHadoop(join(dir, "hadoop")) })],
    ],
    (_, engine) => engine !== standInEngine,
  )("are computed again on %s if they cannot be stored, before a batch is sent", async (_, engine) => {
    write("in.csv", "host,amount\na.example,1\nb.example,3\n");
    const sent = write("sent", "");
    const result = await run(
      `const send = async (rows) => appendFileSync(dir + "/sent", rows.length + " at " + rows[0].at + "\\n");
      const stamped = from(dir + "/in.csv").map(({ host }) => ({ host, at: process.pid }));
      const pages = from(dir + "/in.csv").map(({ host, amount }) => ({ url: new URL("https://" + host), amount, at: Date.now() }));
      const all = pages.total("all", sum("amount"));
      export default {
        sent: stamped.writeBatches("send", send, { size: 10 }),
        shares: pages.map(({ url, amount }, { all }) => ({ host: url.host, share: amount / all }), { all }),
      };`,
      // The two computations differ in the time, which no output has.
      { failOnWarnings: false },
      engine(),
    );
    expect(await rowsOf("shares")).toEqual([
      { host: "a.example", share: 0.25 },
      { host: "b.example", share: 0.75 },
    ]);
    expect(result.warnings.join()).toContain("an instance of URL");
    expect(readFileSync(sent, "utf8")).toMatch(/^2 at \d+\n$/);
  });
});

describe("a table", () => {
  it("takes each new file once, and keeps one row per key", async () => {
    const load = () =>
      run(
        `export default from(dir + "/in", newFiles(csv({ fields }))).write(delta({ fields, upsert: ["id"] }));`,
        {
          mode: "append",
        },
      );
    write("in/1.csv", "id,amount\n1,10\n2,20\n");
    await load();
    write("in/2.csv", "id,amount\n2,21\n3,30\n");
    expect((await load()).newFiles).toEqual({ loaded: 1, waiting: 0 });
    expect((await load()).newFiles).toEqual({ loaded: 0, waiting: 0 });
    expect(await tableOf()).toEqual(["1:10", "2:21", "3:30"]);
  });

  it("loses no rows to a sync that has skipped a file", { tags: "breadth" }, async () => {
    const sync = () =>
      run(`export default from(dir + "/in", csv({ fields })).write(delta({ fields, sync: ["id"] }));`, {
        skipBadFiles: 1,
      });
    write("in/1.csv", "id,amount\n1,10\n");
    write("in/2.csv", "id,amount\n2,20\n");
    await sync();
    rmSync(join(dir, "in/2.csv"));
    writeFileSync(join(dir, "in/2.csv.gz"), Buffer.from([0x1f, 0x8b, 8, 0, 1, 2, 3]));
    expect((await sync()).skippedFiles).toBe(1);
    expect(await tableOf()).toEqual(["1:10", "2:20"]);
  });
});

describe("a second attempt of the driver", () => {
  const attempt = (number: number, key = dir): Engine => ({ ...standInEngine(), attempt: { key, number } });
  const copy = (writer: string) => `export default from(dir + "/in.csv", csv({ fields })).write(${writer});`;
  beforeEach(() => void write("in.csv", "id,amount\n1,10\n"));

  it.each([
    ["a new output", "csv()", {}],
    ["an append", "csv()", { mode: "append" }],
    ["an append to Delta", "delta({ fields })", { mode: "append" }],
  ] as const)("does not repeat %s", async (_, writer, options) => {
    const first = await run(copy(writer), options, attempt(1));
    const files = readdirSync(join(dir, "out"), { recursive: true });
    const third = await run(copy(writer), options, attempt(3));
    expect(third).toMatchObject({
      jobId: first.jobId,
      warnings: [expect.stringContaining("An earlier attempt")],
    });
    expect(readdirSync(join(dir, "out"), { recursive: true })).toEqual(files);
  });

  it("runs the job if only another run has published", async () => {
    await run(copy("delta({ fields })"), { mode: "append" }, attempt(1, "another"));
    await run(copy("delta({ fields })"), { mode: "append" }, attempt(2));
    expect(await tableOf()).toEqual(["1:10", "1:10"]);
  });

  it("gives a sink the id that it has already committed", async () => {
    const code = `const note = (step) => ({ jobId }) => appendFileSync(dir + "/" + step, jobId + " ");
      export default from(dir + "/in.csv").write({ check: note("check"), prepare: note("prepare"), commit: note("commit"), abort: note("abort") });`;
    const first = await run(code, {}, attempt(1));
    // The job's own folder is committed last.
    rmSync(join(dir, "out"), { recursive: true });
    expect((await run(code, {}, attempt(2))).jobId).not.toBe(first.jobId);
    for (const step of ["check", "prepare", "commit"])
      expect(readFileSync(join(dir, step), "utf8"), step).toBe(`${first.jobId} ${first.jobId} `);
  });

  it("refuses to go on if only one of two tables has the rows", async () => {
    const both = `const rows = from(dir + "/in.csv", csv({ fields }));
      export default { a: rows.write(delta({ fields })), b: rows.write(delta({ fields })) };`;
    await run(both, { mode: "append" }, attempt(1));
    rmSync(join(dir, "out/b"), { recursive: true });
    await expect(run(both, { mode: "append" }, attempt(2))).rejects.toThrow(
      /has published \S+\/a, but not \S+\/b/,
    );
    expect(await tableOf("a")).toEqual(["1:10"]);
  });
});

describe("a task", () => {
  /** The engine's tasks inherit the variables that this process has when it starts. */
  const withVariable = (name: string, value: string): Engine => ({
    ...standInEngine(),
    takesSecrets: true,
    start: (...args) => {
      vi.stubEnv(name, value);
      return standInEngine().start(...args);
    },
  });

  it.each([
    ["getDate", "Asia/Tokyo", 1],
    ["getUTCDate", "Asia/Tokyo", 0],
    ["getDate", "Etc/UTC", 0],
  ])("that calls %s in %s gives %i warnings about the time zone", async (method, zone, count) => {
    vi.stubEnv("TZ", "UTC");
    write("in.csv", "at\n2026-03-02T20:30:00Z\n");
    const code = `export default from(dir + "/in.csv").map(({ at }) => ({ day: at.${method}() }));`;
    const { warnings } = await run(code, { failOnWarnings: false }, withVariable("TZ", zone));
    expect(warnings.filter((text) => text.includes("time zone Asia/Tokyo, not in UTC"))).toHaveLength(count);
    expect(warnings).toHaveLength(count);
  });

  it("hides a secret in its error", async () => {
    vi.stubEnv("API_KEY", "a-long-and-private-key");
    write("in.txt", "a\n");
    const code = `export default from(dir + "/in.txt", textLines()).map(() => { throw new Error("refused " + process.env.API_KEY); });`;
    const options = { secrets: ["API_KEY"] };
    await expect(run(code, options, withVariable("OTHER", ""))).rejects.toThrow("refused ***");
    await expect(run(code, options)).rejects.toThrow("--secret cannot be used on The stand-in");
  });
});
