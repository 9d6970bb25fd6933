/** Measures an async step against a mock service: its throughput beside p-map, its limits, and the calls that each fault repeats. */
import { deepStrictEqual, strictEqual } from "node:assert";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { flagsOf, whole } from "@fanfold/scripts/command-line";
import { type AnyPipeline, submitJob } from "fanfold";
import { CoordinatorClient, whileLeadersChange } from "fanfold/internal";
import { CallService } from "./call-service.js";
import { Fleet, root } from "./fleet.js";

const flags = flagsOf("pnpm bench async [--rows 5000] [--rate 195] [--only TRIAL,…]", {
  rows: "5000",
  rate: "195",
  only: "",
});
const [rows, rate] = [whole("--rows", flags.rows), whole("--rate", flags.rate)];
const job = join(root, "bench/chaos/jobs/ask-rows.ts");
const faultAt = Math.floor(rows * 0.4);

class Trial {
  readonly dir = mkdtempSync(join(tmpdir(), "fanfold-async-"));
  readonly service = new CallService();
  readonly input = join(this.dir, "rows.txt");
  readonly out = join(this.dir, "out");
  url = "";

  writeRows(count: number): void {
    writeFileSync(this.input, Array.from({ length: count }, (_, row) => `${row}\n`).join(""));
  }

  /** Returns the exit code and the seconds. `interruption` resolves when Ctrl-C is to be sent. */
  async node(args: readonly string[], interruption?: Promise<unknown>): Promise<readonly [number, number]> {
    const startMs = performance.now();
    const child = spawn(process.execPath, args, { stdio: "ignore" });
    void interruption?.then(() => child.kill("SIGINT"));
    const [code] = (await once(child, "close")) as [number];
    return [code, (performance.now() - startMs) / 1_000];
  }

  run(bug = "no", interruption?: Promise<unknown>): ReturnType<Trial["node"]> {
    const params = [`url=${this.url}`, `rate=${rate}`, `bug=${bug}`].flatMap((param) => ["--set", param]);
    const command = [join(root, "packages/cli/bin/fanfold.js"), "run", job, this.input];
    return this.node([...command, "--out", this.out, "--force", ...params], interruption);
  }

  /** Runs the job on three coordinators and four workers, and calls `fault` on the way. */
  async onFleet(fault?: (fleet: Fleet) => Promise<unknown>): Promise<void> {
    mkdirSync(join(this.dir, "fleet"));
    const fleet = await Fleet.start({ dir: join(this.dir, "fleet"), coordinators: 3, workers: 4, slots: 1 });
    try {
      await fleet.leader(performance.now() + 60_000);
      while ((await CoordinatorClient.describe(fleet.target)).workers.length < 4)
        await new Promise((resolve) => setTimeout(resolve, 100));
      void this.service.paid(faultAt).then(() => fault?.(fleet));
      const params = { url: this.url, rate: String(rate) };
      const options = { ...fleet.target, key: "once", inputs: this.input, out: this.out, params };
      await (await whileLeadersChange(() => submitJob<AnyPipeline>(job, options))).result();
    } finally {
      await fleet.stop();
    }
  }

  /** Checks that the output has each row once and in order, and describes the calls. */
  report(count = rows): string {
    const folder = join(this.out, "answers");
    const text = readdirSync(folder)
      .sort()
      .map((name) => readFileSync(join(folder, name), "utf8"))
      .join("");
    deepStrictEqual(text.match(/^\d+/gm)?.map(Number), [...Array(count).keys()]);
    return this.calls(count);
  }

  calls(count = rows): string {
    const { counts, times } = this.service;
    const [refused, perSecond] = [
      (100 * counts.refused) / counts.requests,
      (1_000 * counts.paid) / (times.lastMs - times.firstMs),
    ];
    return `${counts.paid - count} paid twice, at most ${counts.most} at once, ${refused.toFixed(2)} % refused, ${perSecond.toFixed(0)} calls/s`;
  }
}

const throughput = ([code, seconds]: readonly [number, number]): string => {
  strictEqual(code, 0);
  return `${(rows / seconds).toFixed(1)} rows/s for the whole command`;
};

const trials: Readonly<Record<string, (trial: Trial) => Promise<string>>> = {
  async "p-map"(trial) {
    const ended = await trial.node([
      join(root, "bench/dist/chaos/plain-calls.js"),
      trial.url,
      String(rows),
      String(rate),
    ]);
    return `${throughput(ended)}; ${trial.calls()}`;
  },
  run: async (trial) => `${throughput(await trial.run())}; ${trial.report()}`,
  async "four-workers"(trial) {
    await trial.onFleet();
    return trial.report();
  },
  async "worker-killed"(trial) {
    await trial.onFleet((fleet) => fleet.workers[0]!.kill());
    return trial.report();
  },
  async "leader-killed"(trial) {
    await trial.onFleet(async (fleet) => (await fleet.leader(performance.now() + 10_000))?.kill());
    return trial.report();
  },
  async "ctrl-c"(trial) {
    strictEqual((await trial.run("no", trial.service.paid(faultAt)))[0], 130);
    await trial.run();
    return trial.report();
  },
  async "bug-then-new-rows"(trial) {
    const { counts } = trial.service;
    strictEqual((await trial.run("yes"))[0], 1);
    const failed = counts.paid;
    await trial.run();
    const fixed = counts.paid;
    trial.writeRows(rows + 100);
    await trial.run();
    trial.report(rows + 100);
    return `${fixed - failed} calls after the fix, ${counts.paid - fixed} for 100 new rows`;
  },
};

console.log(`${rows} rows, concurrency 50, ${rate} calls per second.\n\n| trial | result |\n|---|---|`);
for (const [name, measure] of Object.entries(trials)) {
  if (flags.only !== "" && !flags.only.split(",").includes(name)) continue;
  const trial = new Trial();
  try {
    trial.url = await trial.service.start();
    trial.writeRows(rows);
    console.log(`| ${name} | ${await measure(trial)} |`);
  } finally {
    trial.service.close();
    rmSync(trial.dir, { recursive: true, force: true });
  }
}
