import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { jobOptions, settingName } from "@fanfold/job";
import type { Command } from "commander";
import {
  type ClusterSummary,
  type CoordinatorConfig,
  type FanfoldConfig,
  FanfoldError,
  type JobSettings,
  type JobSummary,
  type StageSummary,
  type WorkerConfig,
} from "fanfold";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { wordsOf } from "../src/commands/completion.js";
import { eventText } from "../src/commands/events.js";
import { submitOptions } from "../src/commands/run.js";
import { lookText } from "../src/commands/top.js";
import { stageLine } from "../src/display/progress-display.js";
import { pairLine, parsePairLine } from "../src/display/record-lines.js";
import { reasonsFor } from "../src/display/why-text.js";
import { errorText, ofJob } from "../src/error-text.js";
import { exitCodeOf } from "../src/exit-codes.js";
import { localCoordinators } from "../src/local-cluster/local-cluster-place.js";
import { parseDuration, parseTaskName } from "../src/option-values.js";
import { createProgram, verbs } from "../src/program.js";
import { misspelledVariables } from "../src/settings/apply-settings.js";
import { allSettings, environmentName } from "../src/settings/settable.js";
import { findProjectFile, flatten, readSettingFile } from "../src/settings/setting-files.js";
import { runOptions } from "../src/verbs/options.js";
import { clusterWith, jobWith } from "./summaries.js";

describe("the verbs", () => {
  it("have an example each that begins with their name, and code behind them", async () => {
    for (const verb of verbs) {
      expect(verb.examples[0], verb.name).toContain(`fanfold ${verb.name}`);
      expect(await verb.load(createProgram()), verb.name).toBeTypeOf("function");
    }
  });

  it("answer in JSON where they answer at all", () => {
    const withoutJson = leavesOf(createProgram())
      .filter(({ command }) => !command.options.some(({ long }) => long === "--json"))
      .map(({ path }) => path);
    // Keys, values and rows are printed as JSON anyway; completion prints a script.
    expect(withoutJson).toEqual(["map", "reduce", "show", "completion"]);
  });

  it("show an example in their help", () => {
    for (const { path, command } of leavesOf(createProgram())) {
      let help = "";
      command.configureOutput({
        writeOut: (text) => {
          help += text;
        },
      });
      command.outputHelp();
      expect(help.split("Example")[1], path).toContain(`fanfold ${path} `.trimEnd());
    }
  });

  it("are all known to completion, with their options", () => {
    const words = wordsOf(createProgram());
    const paths = words.map(({ path }) => path);
    for (const { name } of verbs) expect(paths).toContain(name);
    expect(words.find(({ path }) => path === "cluster up")?.options).toContain("--workers");
  });
});

/** What can be called: verbs, and the words behind those that are groups. */
function leavesOf(parent: Command, before = ""): { readonly path: string; readonly command: Command }[] {
  return parent.commands.flatMap((command) => {
    const path = `${before}${command.name()}`;
    const below = leavesOf(command, `${path} `);
    const isGroup = ["token", "certs", "config"].includes(path);
    return isGroup ? below : [{ path, command }, ...below];
  });
}

describe("a wrong word", () => {
  /** What is written to standard error, of each command line. */
  async function refusalOf(...words: string[]): Promise<string> {
    let written = "";
    const program = createProgram();
    const listen = (command: Command): void => {
      command.configureOutput({
        writeErr: (text) => {
          written += text;
        },
      });
      command.commands.forEach(listen);
    };
    listen(program);
    const thrown = await program.parseAsync(words, { from: "user" }).catch((error: unknown) => error);
    return written === "" ? `${errorText(thrown)}\n` : written;
  }

  it("is answered by one line: a code, what is wrong, and what to do next", async () => {
    expect(await refusalOf("sumbit")).toBe(
      "error USAGE: unknown command 'sumbit'. Did you mean submit? See: fanfold --help\n",
    );
    expect(await refusalOf("run", "job.ts", "--wrokers", "3")).toBe(
      "error USAGE: unknown option '--wrokers'. Did you mean --workers? See: fanfold run --help\n",
    );
    expect(await refusalOf("submit", "job.ts", "in")).toBe(
      "error USAGE: --out <dir> is required. See: fanfold submit --help\n",
    );
    expect(await refusalOf("cluster", "up", "--cordinators", "3")).toMatch(
      /^error USAGE: .* See: fanfold cluster up --help\n$/,
    );
    expect(await refusalOf("cluster", "upp")).toBe(
      "error USAGE: unknown command 'cluster upp'. Available commands: up, down, status, check, add, remove, replace, backup, restore, recover, init, invite, invitations, revoke. See: fanfold cluster --help\n",
    );
    for (const id of ["../x", "", "a b", "a/b"])
      expect(await refusalOf("status", id)).toMatch(
        /^error USAGE: .*An id can contain only letters.* See: fanfold status --help\n$/,
      );
    expect(await refusalOf("wait", "j1", "../x")).toMatch(/An id can contain only letters/);
  });

  it("is not repeated if it may be an invitation", async () => {
    const invitation = `fanfold1.client.abc.${"s".repeat(43)}.${"a".repeat(43)}`;
    for (const verb of ["login", "join"]) {
      expect(await refusalOf(verb, "127.0.0.1:1", invitation)).toBe(
        `error USAGE: too many arguments for '${verb}'. Expected 1 argument but got 2. See: fanfold ${verb} --help\n`,
      );
      const asFile = await refusalOf(verb, "127.0.0.1:1", "--token-file", invitation);
      expect(asFile).toContain("--token-file takes a file, not the invitation itself");
      expect(asFile).not.toContain("sss");
      expect(await refusalOf(verb, "127.0.0.1:1", "--token-file", "fanfold1.txt")).toMatch(
        /cannot be read: ENOENT.*fanfold1\.txt/,
      );
    }
  });

  it("is not the only error that says what to do next, and exits as its kind does", () => {
    const unknown = new FanfoldError("JOB_UNKNOWN", "There is no job j1.");
    expect(errorText(unknown)).toBe("error JOB_UNKNOWN: There is no job j1. See: fanfold jobs");
    const known = new FanfoldError("NO_LEADER", "Nobody leads. See: fanfold x");
    expect(errorText(known)).toBe("error NO_LEADER: Nobody leads. See: fanfold x");
    const thrown = new FanfoldError("USER_CODE_FAILED", "map threw.", { details: { stage: "map", task: 3 } });
    expect(errorText(thrown)).toMatch(
      /^error USER_CODE_FAILED: map threw\. To debug it, .*fanfold run … --inline/,
    );
    expect(errorText(ofJob(thrown, { id: "j1", job: undefined }))).toBe(
      "error USER_CODE_FAILED: map threw. Debug it: fanfold replay j1 map.3 --inspect-brk",
    );
    const kept = { keptUntilMs: 1 } as JobSummary;
    expect(errorText(ofJob(thrown, { id: "j1", job: kept }))).toContain(" fanfold resume j1 ");
    const full = new Error("ENOSPC: no space left on device, write");
    const told = errorText(Object.assign(full, { code: "ENOSPC", syscall: "write" }));
    expect(told).toBe(
      "error DISK_FULL: ENOSPC: no space left on device, write. Free some space and try again.",
    );
    expect([unknown, new FanfoldError("WORKER_UNKNOWN", "")].map(exitCodeOf)).toEqual([4, 4]);
  });
});

describe("the cluster of this machine", () => {
  it("is found by all its addresses, and a file that is none is no cluster", () => {
    const dir = mkdtempSync(join(tmpdir(), "fanfold-place-"));
    expect(localCoordinators(dir)).toBeUndefined();
    const url = "ws://127.0.0.1:7102";
    writeFileSync(
      join(dir, "cluster.json"),
      JSON.stringify({ coordinators: [{ name: "a", url }, { name: "b" }] }),
    );
    expect(localCoordinators(dir)).toEqual([url]);
    writeFileSync(join(dir, "cluster.json"), "{");
    expect(localCoordinators(dir)).toBeUndefined();
    rmSync(dir, { recursive: true });
  });
});

describe("the options of a job", () => {
  const none = {
    set: {},
    folder: {},
    force: false,
    backups: true,
    earlyFetch: true,
    json: false,
    quiet: false,
    out: "out",
  };
  // Files go to the API by themselves.
  const names = runOptions.map((option) => option.attributeName()).filter((name) => name !== "input");

  it.each(names.filter((name) => name !== "json" && name !== "quiet"))("reach it: %s", (name) => {
    const other = {
      file: ["a"],
      secret: ["A"],
      set: { a: "b" },
      folder: { a: "b" },
      force: true,
      backups: false,
      earlyFetch: false,
    };
    const given = { ...none, [name]: other[name as keyof typeof other] ?? 2 };
    expect(submitOptions(given)).not.toEqual(submitOptions(none));
  });
});

describe("words with a form", () => {
  it("are times and tasks", () => {
    expect(["500ms", "90s", "10m", "24h", "7d", "3"].map(parseDuration)).toEqual([
      500, 90_000, 600_000, 86_400_000, 604_800_000, 3_000,
    ]);
    for (const bad of ["", "soon", "-1s", "0", "1y"]) expect(() => parseDuration(bad)).toThrow();
    expect(parseTaskName("map.3")).toEqual({ stage: "map", task: 3 });
    expect(parseTaskName("1.0")).toEqual({ stage: "1", task: 0 });
    for (const bad of ["map", "map.", "../3", "map.-1"]) expect(() => parseTaskName(bad)).toThrow(/map\.3/);
  });

  it("are pairs on a line, which JSON must carry exactly", () => {
    expect(pairLine(["a", 1], { x: null })).toBe('["a",1]\t{"x":null}\n');
    expect(parsePairLine('["a",1]\t{"x":null}', 1)).toEqual([["a", 1], { x: null }]);
    for (const odd of [1n, new Map(), Number.NaN, -0, new Date(0)]) {
      expect(() => pairLine("k", odd)).toThrow(/cannot represent/);
    }
    expect(() => parsePairLine("{}", 7)).toThrow(/Line 7/);
  });

  it("are names of variables", () => {
    expect(environmentName("splitSize")).toBe("FANFOLD_SPLIT_SIZE");
    expect(environmentName("worker.dataDir")).toBe("FANFOLD_WORKER_DATA_DIR");
  });
});

/** The compiler holds these to the types, and a test to the options of the command. */
type PlainNames = Exclude<
  keyof FanfoldConfig,
  keyof JobSettings | "coordinator" | "worker" | `${string}.${string}`
>;
const plainSettings: Readonly<Record<PlainNames, true>> = {
  files: true,
  secrets: true,
  coordinators: true,
  tokenFile: true,
  insecure: true,
  tlsCa: true,
  tlsCert: true,
  tlsKey: true,
  external: true,
  workers: true,
  tempDir: true,
  s3Endpoint: true,
  quiet: true,
};
const daemonSettings = { listen: true, dataDir: true, advertise: true } as const;
const entrySettings = { peers: true, initialPeers: true, join: true } as const;
const coordinatorSettings: Readonly<Record<keyof CoordinatorConfig, true>> = {
  notifyUrl: true,
  notifyFormat: true,
  notifyWarnings: true,
  history: true,
  electionTimeout: true,
  ...daemonSettings,
  ...entrySettings,
  id: true,
  protectJobs: true,
};
const workerSettings: Readonly<Record<keyof WorkerConfig, true>> = {
  ...daemonSettings,
  name: true,
  slots: true,
  has: true,
  executorMemory: true,
  diskLimit: true,
  drainTimeout: true,
  networkShuffle: true,
};

describe("a settings file", () => {
  const names = ["splitSize", "worker.slots"];

  it("has sections, and nothing that is no setting", () => {
    expect([...flatten({ splitSize: "1M", worker: { slots: 2 } }, "f", names)]).toEqual([
      ["splitSize", "1M"],
      ["worker.slots", 2],
    ]);
    const bad: unknown[] = [
      [],
      null,
      "x",
      { other: 1 },
      { worker: { size: 1 } },
      { splitSize: {} },
      JSON.parse('{"__proto__": {"splitSize": 1}}'),
      JSON.parse('{"constructor": {"prototype": 1}}'),
    ];
    for (const content of bad) expect(() => flatten(content, "f", names)).toThrow(/^f /);
    expect(({} as { splitSize?: number }).splitSize).toBeUndefined();
  });

  it("is told the nearest name of a misspelled one", () => {
    const refused =
      (content: object): (() => unknown) =>
      () =>
        flatten(content, "f", names);
    expect(refused({ splitsize: 1 })).toThrow(
      '"splitsize", which is not a setting; did you mean "splitSize"?',
    );
    expect(refused({ worker: { slot: 1 } })).toThrow('did you mean "worker.slots"?');
    expect(refused({ wroker: { slots: 1 } })).toThrow('did you mean "worker"?');
    expect(refused({ other: 1 })).toThrow("there are: splitSize, worker.slots.");
  });

  it("is found and read in each form that a project may have it in", async () => {
    const dir = mkdtempSync(join(tmpdir(), "fanfold-settings-"));
    const esm = 'import { defineConfig } from "fanfold"; export default defineConfig({ splitSize: "1M" });';
    const cjs = 'module.exports = require("fanfold").defineConfig({ splitSize: "1M" });';
    const compiled =
      'Object.defineProperty(exports, "__esModule", {}); exports.default = { splitSize: "1M" };';
    for (const [name, text] of [
      ["ts", esm],
      ["mts", `#!/usr/bin/env node\n${esm}`],
      ["cts", esm],
      ["js", esm],
      ["js", cjs],
      ["js", compiled],
      ["cjs", cjs],
      ["json", '{ "splitSize": "1M" }'],
    ] as const) {
      const path = join(dir, `fanfold.config.${name}`);
      writeFileSync(path, text);
      expect(findProjectFile(join(dir, "below"))).toBe(path);
      expect([...(await readSettingFile(path, names)).values], text).toEqual([["splitSize", "1M"]]);
      rmSync(path);
    }
    rmSync(dir, { recursive: true });
  });

  it("has a type with the names of all settings", () => {
    const sections: readonly (readonly [string, object])[] = [
      ["", plainSettings],
      ["", Object.fromEntries(Object.keys(jobOptions).map((name) => [settingName(name), true]))],
      ["coordinator.", coordinatorSettings],
      ["worker.", workerSettings],
    ];
    const typed = sections.flatMap(([section, of]) => Object.keys(of).map((name) => section + name));
    expect(typed.sort()).toEqual(
      allSettings()
        .map(({ name }) => name)
        .sort(),
    );
  });
});

describe("a variable of the environment", () => {
  it("that is nearly a setting is told of, where that setting is open and not set", () => {
    const tell = (env: NodeJS.ProcessEnv): readonly string[] => misspelledVariables(runOptions, env);
    expect(
      tell({ FANFOLD_REDUCER: "3", REDUCER: "3", FANFOLD_HOME: "x", FANFOLD_WORKER_SLOTS: "1" }),
    ).toEqual(["FANFOLD_REDUCER is not a setting; did you mean FANFOLD_REDUCERS?"]);
    expect(tell({ FANFOLD_REDUCER: "3", FANFOLD_REDUCERS: "3" })).toEqual([]);
  });
});

describe("why", () => {
  const text = (job: JobSummary | undefined, cluster: ClusterSummary): string[] =>
    reasonsFor({ job, cluster, events: [], nowMs: 10_000 }).map((reason) => reason.text);

  it("names the coordinators that cannot be reached", () => {
    const alone = clusterWith({ leader: null, toleratedFailures: -1, away: ["b", "c"] });
    expect(text(undefined, alone)[0]).toMatch(/^No leader can be reached from here: b \(unreach.*2 of 3/);
  });

  it("counts the slots that are busy, with this job or others", () => {
    const job = jobWith({ tasks: 10, done: 3, running: 1 });
    expect(text(job, clusterWith({ slots: 2, busy: 2 }))).toEqual([
      "map: 1 running, 3 of 10 done",
      "6 map tasks wait: no free slot: 2 of 2 busy (1 by other jobs)",
    ]);
    expect(text(job, clusterWith({ workers: false }))[0]).toContain("no worker is connected");
  });

  it("calls no slot free that a task of the job runs in", () => {
    const job = jobWith({ tasks: 6, done: 3, running: 2 });
    expect(text(job, clusterWith({ slots: 2, busy: 0 }))[1]).toContain("no free slot: 2 of 2 busy");
  });

  it("names slow workers, for whom a free slot is not enough", () => {
    const job = jobWith({
      tasks: 10,
      done: 7,
      running: 1,
      slowWorkers: [{ workerId: "w-1", slowness: 10.04 }],
    });
    expect(text(job, clusterWith({ slots: 2, busy: 1 }))[1]).toBe(
      "2 map tasks wait for faster workers; these are slow: w-1 (10.0×)",
    );
  });

  it("tells a vote on the output from its publication, which are one state", () => {
    const codes = (commit: JobSummary["commit"]): string[] => {
      const job = jobWith({ state: "committing", commit });
      return reasonsFor({ job, cluster: clusterWith({}), events: [], nowMs: 10_000 }).map(({ code }) => code);
    };
    expect(codes("preparing")).toEqual(["preparing"]);
    expect(codes("decided")).toEqual(["publishing"]);
  });

  it("names the key that makes a partition too large, and workers that get no tasks", () => {
    const metrics = { 'heavyKey 3 "the"': 380, "heavyPartition 3": 1_000, recordsIn: 5_000 };
    const quarantine = {
      why: "failures",
      text: "3 tasks failed there and nowhere else",
      untilMs: 0,
      times: 2,
    };
    const quarantined = clusterWith({ state: "quarantined", quarantine });
    const told = text(jobWith({ metrics, tasks: 4, done: 4 }), quarantined);
    expect(told).toContain(`key "the" is 38 % of partition 3, which is larger than the others`);
    expect(told.join()).toMatch(
      /w-1 is quarantined, for the 2nd time: 3 tasks failed there and nowhere else/,
    );
  });

  it("says who may do something about it", () => {
    expect(text(jobWith({ state: "paused" }), clusterWith({}))[0]).toContain("fanfold resume j1");
    expect(text(jobWith({ state: "cancelled" }), clusterWith({}))[0]).toContain("fanfold retry j1");
    const kept = { ...jobWith({ state: "failed" }), keptUntilMs: 1 };
    expect(text(kept, clusterWith({}))[0]).toContain("fanfold resume j1");
    expect(text(jobWith({ failed: 2 }), clusterWith({})).join()).toContain("2 attempts have failed");
  });
});

describe("the progress of a stage", () => {
  const plain = (text: string): string => text;
  it("is one line of a terminal however narrow, with what matters most", () => {
    const rates = { bytesInPerSecond: 1e7, recordsInPerSecond: 1e6 };
    const read = { recordsIn: 12_345_678, bytesIn: 5e8, ...rates, finishedMs: null };
    const [stage] = jobWith({ tasks: 120, done: 60, running: 2, failed: 3, ...read }).stages;
    for (const columns of [40, 60, 80, 200]) {
      const line = stageLine(stage as StageSummary, columns, plain, plain);
      expect(line.length).toBeLessThan(columns);
      expect(line).toContain(" 60/120 tasks");
    }
    expect(stageLine(stage as StageSummary, 80, plain, plain)).toContain("3 failed attempts");
  });

  it("tells the time that is left by the work that is done, also of tasks that are not", () => {
    onTestFinished(vi.spyOn(Date, "now").mockReturnValue(1e12).mockRestore);
    const lineAt = (share: number): string => {
      const startedMs = Date.now() - 30_000;
      const read = { recordsIn: 12_345_678, bytesIn: 5e8, startedMs, finishedMs: null };
      const [stage] = jobWith({ tasks: 4, running: 4, share, ...read }).stages;
      return stageLine(stage as StageSummary, 80, plain, plain);
    };
    expect(lineAt(0.01)).not.toContain("left");
    expect(lineAt(0.25)).toContain("about 1 min 30 s left");
    expect(lineAt(0.25).match(/█/g)).toHaveLength(6);
  });
});

describe("what is printed", () => {
  it("obeys no job's name", () => {
    const job = { ...jobWith({}), name: "\u001b[31mred\u0007" };
    expect(lookText({ cluster: clusterWith({}), jobs: [job] }, 0)).toContain("\\x1b[31mred\\x07");
    const event = { index: 1, atMs: 0, type: "jobFailed" as const, jobId: "j1", text: "a\n\u001b]0;b" };
    expect(eventText(event)).toBe("1970-01-01 00:00:00  j1  jobFailed  a \\x1b]0;b");
  });
});
