/** A job sees nothing that an earlier job has left in its process. */
import { once } from "node:events";
import { createServer } from "node:net";
import { LocalCluster, resumeJob, submitJob } from "fanfold";
import { afterAll, beforeAll, expect, it } from "vitest";
import { bytesOf, Project } from "./project.js";

let cluster: LocalCluster;
beforeAll(async () => {
  cluster = await LocalCluster.start({ workers: 1 });
});
afterAll(async () => {
  await cluster.close();
  cluster.removeFiles();
});

const read = 'readFileSync(new URL("./data.json", import.meta.url), "utf8")';

function projectOf(top: string, row: string): Project {
  const job = `
    import { readFileSync } from "node:fs";
    import { createRequire } from "node:module";
    import { definePipeline, textLines } from "fanfold";
    ${top}
    export default definePipeline({
      name: "job",
      inputs: { lines: textLines() },
      plan: ({ lines }) => ({ rows: lines.map(() => ${row}) }),
    });`;
  return new Project({ "job.ts": job, "in/a": "x\n" }, cluster);
}

function rowIn(project: Project): unknown {
  return JSON.parse(Object.values(bytesOf(project.at("out"))).join(""));
}

it.each([
  ["a file that is read at the start", `const rate = ${read};`, "rate", false],
  ["a file that is read once", "let rate;", `(rate ??= ${read})`, false],
  ["a file that is kept in a global", "", `(globalThis.rate ??= ${read})`, true],
  ["a file that sets a variable", `process.env.RATE ??= ${read};`, "process.env.RATE", true],
  ["a required file", 'const rate = createRequire(import.meta.url)("./data.json");', "rate", true],
  ["an external package", 'import rate from "rates";', "rate", true],
])("sees a change of %s", async (_, top, row, incremental) => {
  const project = projectOf(top, `Number(${row})`);
  for (const rate of [1, 2]) {
    project.write({
      "data.json": String(rate),
      "node_modules/rates/package.json": '{ "name": "rates", "version": "1.0.0", "type": "module" }',
      "node_modules/rates/index.js": `export default ${rate};`,
    });
    await project.run({ incremental, force: true, external: ["rates"] });
    expect(rowIn(project)).toBe(rate);
  }
});

it.each([false, true])("reads a repaired file after a resume, with incremental: %s", async (incremental) => {
  const project = projectOf(`const text = ${read};`, "JSON.parse(text)");
  project.write({ "data.json": "{" });
  const { coordinators, token } = cluster.target;
  const options = { inputs: project.at("in"), out: project.at("out"), maxAttempts: 1, incremental };
  const run = await submitJob(project.at("job.ts"), { coordinators, token, ...options });
  await expect(run.result()).rejects.toMatchObject({ code: "USER_CODE_FAILED" });
  project.write({ "data.json": "7" });
  await (await resumeJob(run.id, { coordinators, token })).result();
  expect(rowIn(project)).toBe(7);
});

it("gives each job a new process, and loads a job once for all its tasks", async () => {
  const project = projectOf("const load = Math.random();", "[process.pid, load]");
  project.write({ "in/b": "y\n" });
  const rows = new Set<string>();
  for (const incremental of [false, true, false]) {
    const { bytes } = await project.run({ incremental, force: true, ignoreWarnings: ["NOT_DETERMINISTIC"] });
    for (const row of Object.values(bytes).join("").trim().split("\n")) rows.add(row);
  }
  expect(rows.size).toBe(3);
  expect(new Set([...rows].map((row) => JSON.parse(row)[0])).size).toBe(3);
});

it("closes the connection that the top level of an earlier job has opened", async () => {
  const closings: Promise<unknown>[] = [];
  const server = createServer((socket) =>
    closings.push(once(socket.resume(), "close").catch(() => undefined)),
  );
  await once(server.listen(0, "127.0.0.1").unref(), "listening");
  const { port } = server.address() as { port: number };
  const top = `import { connect } from "node:net";
    const socket = connect(${port}, "127.0.0.1").on("error", () => undefined);`;
  // This process loads the file too, to plan the job.
  const project = projectOf(`${top} if (process.pid === ${process.pid}) socket.destroy();`, "process.pid");
  await project.run({ incremental: false, force: true });
  const [first, earlier] = [rowIn(project), [...closings]];
  await project.run({ incremental: false, force: true });
  expect(rowIn(project)).not.toBe(first);
  expect(earlier).not.toHaveLength(0);
  await Promise.all(earlier);
  server.close();
});

it("does not blame a file for a side value that has changed", async () => {
  const project = projectOf('import { count } from "fanfold";', "0");
  project.edit("job.ts", "() => 0", '(_, { all }) => all, { all: lines.total("all", count()) }');
  await project.run();
  project.write({ "in/b": "y\n" });
  expect((await project.run()).reasons).toEqual(["input changed", "new file"]);
});
