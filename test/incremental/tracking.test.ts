/** Tests what an incremental run knows of the data that a job's code reads by itself, also on other runtimes. */
// @module-tag breadth
import { spawnSync } from "node:child_process";
import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import {
  knownGlobals,
  knownModules,
  knownOfProcess,
} from "../../packages/reuse/src/tracking/known-built-ins.js";
import { command } from "../harness/fanfold-process.js";
import { notTested } from "../oracles.js";
import { itEach } from "../tags.js";
import { bytesOf, Project, reasonsOf, sharedCluster } from "./project.js";

const cluster = sharedCluster();

/** `top` is on line 2, and `plan` on line 3. */
function projectOf(top: string, plan: string, files: Readonly<Record<string, string>> = {}): Project {
  const job = `import * as fs from "node:fs"; import { count, definePipeline, textLines } from "fanfold";
    const read = (name) => fs.readFileSync(import.meta.dirname + "/" + name, "utf8"); ${top}
    export default definePipeline({ name: "job", inputs: { lines: textLines() }, plan: ({ lines }) => (${plan}) });`;
  return new Project({ "job.ts": job, "in/a": "x\n", ...files }, cluster());
}

const textOf = (bytes: Readonly<Record<string, string>>): string =>
  Object.values(bytes).join("").replace(/["\n]/g, "");

async function outcomeOf(project: Project): Promise<readonly string[]> {
  const { bytes, reasons } = await project.run();
  return [textOf(bytes), ...reasons];
}

interface Runtime {
  readonly program: string;
  readonly flags?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
}

function start({ program, flags = [], env }: Runtime, project: Project, ...args: string[]): string {
  const { status, stdout, stderr } = spawnSync(program, [...flags, ...args], {
    cwd: project.dir,
    encoding: "utf8",
    env: { ...process.env, DENO_NO_UPDATE_CHECK: "1", DO_NOT_TRACK: "1", ...env },
  });
  expect(status, stderr).toBe(0);
  return stdout;
}

function outcomeOn(runtime: Runtime, project: Project): readonly string[] {
  const args = ["run", "job.ts", "in", "--out", "out", "--incremental", "--workers", "1", "--json"];
  const { stages } = JSON.parse(start(runtime, project, command, ...args));
  return [textOf(bytesOf(project.at("out"))), ...reasonsOf(stages)];
}

const node: Runtime = { program: process.execPath };
const runtimes = (
  [
    ["Node 26", "node26/bin/node", []],
    ["Bun", "bun/bin/bun", []],
    ["Deno", "deno/deno", ["run", "-A"]],
  ] as const
).flatMap(([name, path, flags]): (readonly [string, Runtime])[] => {
  const program = join(process.env["FANFOLD_RUNTIMES"] ?? "/none", path);
  if (existsSync(program)) return [[name, { program, flags }]];
  notTested(`incremental runs on ${name}, since FANFOLD_RUNTIMES does not have it`);
  return [];
});

it.each([["this Node", node] as const, ...runtimes])(
  "has a rule for every global and module of %s",
  (_, runtime) => {
    const list = `import { builtinModules } from "node:module";
    console.log(JSON.stringify([Object.getOwnPropertyNames(globalThis), builtinModules, Object.getOwnPropertyNames(process)]));`;
    const printed = start(runtime, new Project({ "list.mjs": list }), "list.mjs");
    const [globals, modules, ofProcess] = JSON.parse(printed) as [string[], string[], string[]];
    expect([
      globals.filter((name) => !knownGlobals.has(name)),
      modules.filter((name) => !knownModules.has(name.replace(/^node:/, ""))),
      ofProcess.filter((name) => !knownOfProcess.has(name) && !name.startsWith("_")),
    ]).toEqual([[], [], []]);
  },
);

itEach(runtimes, (name) => name !== "Node 26")(
  "sees a changed file and variable on %s, and reuses versioned rows",
  (name, runtime) => {
    const project = projectOf("", '{ rows: lines.map(() => process.env.UNIT + read("size")) }');
    const run = (UNIT: string, size: string): readonly string[] => {
      project.write({ size });
      return outcomeOn({ ...runtime, env: { UNIT } }, project);
    };
    run("kg", "1");
    const reason = name.startsWith("Node") ? "reads a file, in job.ts:2" : `cannot be tracked, with ${name}`;
    expect(run("lb", "2")).toEqual(["lb2", expect.stringContaining(reason)]);
    project.edit("job.ts", '"size"))', '"size")).versioned("1")');
    run("lb", "3");
    expect(run("lb", "4")).toEqual(["lb3"]);
  },
);

it.for(runtimes.filter(([name]) => name === "Node 26"))("sees the clock of Temporal on %s", ([, runtime]) => {
  const project = projectOf("", "{ rows: lines.map(() => Temporal.Now.plainDateISO().year > 2000) }");
  expect(outcomeOn(runtime, project)).toEqual(["true", "reads the clock, in job.ts:3"]);
});

it.each(["globalThis.meter = {}", "process.meter = {}"])(
  "does not trust a built-in without a rule: %s",
  (added) => {
    const holder = added.split(" ")[0];
    const project = projectOf("", `{ rows: lines.map(() => ${holder}.value) }`, {
      "add.cjs": `${added}; ${holder}.value = 5;`,
    });
    const env = { NODE_OPTIONS: `--require ${project.at("add.cjs")}` };
    expect(outcomeOn({ ...node, env }, project)).toEqual(["5", "uses an untracked API, in job.ts:3"]);
  },
);

it("caches only steps that cannot reach outside if the job keeps the watcher from seeing its calls", async () => {
  const plan =
    '{ rows: lines.map(() => ({ size: read("size") })).groupBy("size", { n: count() }).map(({ size }) => size) }';
  const project = projectOf("Error.captureStackTrace = () => undefined;", plan, { size: "1" });
  await project.run();
  project.write({ size: "2" });
  expect(await outcomeOf(project)).toEqual([
    "2",
    expect.stringMatching(/^cannot be tracked/),
    "input changed",
  ]);
});

describe("a stage that depends on the whole bundle", () => {
  const whole = "const hidden = new Proxy({}, {});";
  const plan = "{ rows: lines.map(() => hidden.none ?? value) }";

  it("sees a file of variables, and a variable that changes between two reads", async () => {
    const top = `${whole} if (!process.env.TONE) process.loadEnvFile(import.meta.dirname + "/vars"); const value = process.env.TONE;`;
    const project = projectOf(top, plan, { vars: "TONE=low" });
    outcomeOn(node, project);
    project.write({ vars: "TONE=high" });
    expect(outcomeOn(node, project)).toEqual(["high", "bundle changed"]);
  });

  it("is reused until an optional package is installed, although a text mentions import()", async () => {
    const top = `${whole} let value = "use import(name) or import(\\"x\\")".length;
      try { value = require(String("extra")); } catch {}
      await import("also-absent").catch(() => undefined);`;
    const project = projectOf(top, plan);
    await project.run();
    expect(await outcomeOf(project)).toEqual(["31"]);
    project.write({ "node_modules/extra/index.js": "module.exports = 'installed';" });
    expect(await outcomeOf(project)).toEqual(["installed", "loads a module while loading, in job.ts:3"]);
  });

  it("names its external package", async () => {
    const project = projectOf(`${whole} import value from "units";`, plan, {
      "node_modules/units/index.js": "module.exports = 1;",
    });
    expect((await project.run({ external: ["units"] })).reasons).toEqual(["uses an external package, units"]);
  });
});

it("sees the accesses of a module that the job has required by itself", async () => {
  const project = projectOf(
    'const draw = require(String("dice"));',
    "{ rows: lines.map(() => draw() < 1) }",
    {
      "node_modules/dice/index.js": "module.exports = () => Math.random();",
    },
  );
  expect(await outcomeOf(project)).toEqual(["true", "uses random numbers, in dice"]);
});

it("reuses a step that holds a copy of the environment, and notices a variable that a task removes", () => {
  const top =
    "const { HOME, ...copy } = process.env; const take = () => [process.env.PIN, delete process.env.PIN][0];";
  const project = projectOf(top, "{ rows: lines.map(() => copy.SHADE) }");
  const run = (env: Record<string, string>): readonly string[] => outcomeOn({ ...node, env }, project);
  run({ SHADE: "red" });
  expect(run({ SHADE: "red" })).toEqual(["red"]);
  project.edit("job.ts", "copy.SHADE", 'take() ?? "none"');
  run({ PIN: "1" });
  expect(run({})).toEqual(["none", "environment changed"]);
});

it("does not trust a job that imports a module which cannot be watched, but one that only names it", async () => {
  const project = projectOf("", '{ rows: lines.map(() => Math.abs(1) + "trace_events") }');
  expect(await outcomeOf(project)).toEqual(["1trace_events", "first run"]);
  project.edit(
    "job.ts",
    "const read",
    'import { createTracing } from "node:trace_events"; String(createTracing); const read',
  );
  expect((await project.run()).reasons).toEqual(["cannot be tracked, with node:trace_events"]);
});

it("does not cache a step whose function is a bound built-in", async () => {
  const project = projectOf("", "{ rows: lines.map(Math.random.bind(Math)).map((n) => n < 1) }");
  expect(await outcomeOf(project)).toEqual(["true", "reads outside data, with Math.random"]);
});

it("names the line that gives the code another value in every run", async () => {
  const project = projectOf("const salt = Math.random();", "{ rows: lines.map(() => salt < 1) }");
  await project.run();
  expect(await outcomeOf(project)).toEqual(["true", "uses random numbers while loading, in job.ts:2"]);
});

describe("a version", () => {
  const versioned = 'lines.map(() => read("old")).versioned("1")';

  it.each([
    ["another branch", `{ a: ${versioned}, b: lines.map(() => read("new")) }`],
    ["a later step", `{ a: ${versioned}.map((text) => text + read("new")) }`],
  ])("does not stand for the files of %s", async (_, plan) => {
    const project = projectOf("", plan, { old: "o", new: "1" });
    await project.run();
    project.write({ new: "2" });
    expect(await outcomeOf(project)).toEqual(["o2", "reads a file, in job.ts:2"]);
  });

  it("keeps its stage cached beside steps that read no file", async () => {
    const later = '.map((text) => ({ text, at: new Date(Math.abs(0)) })).groupBy("text", { n: count() })';
    const project = projectOf(
      "",
      `{ a: ${versioned}${later}.map(({ text }) => text), b: lines.map((line) => line + line) }`,
      { old: "o" },
    );
    await project.run();
    rmSync(project.at("old"));
    expect(await outcomeOf(project)).toEqual(["oxx"]);
  });
});
