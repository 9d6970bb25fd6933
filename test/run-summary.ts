/** Ends a run of the tests with its costliest files, and with the commands that repeat its failures. */
import { relative } from "node:path";
import type { Reporter, TestModule } from "vitest/node";

const costliestShown = 10;
/** The variables that choose which cases run. */
const settings = ["FANFOLD_SWEEPS", "FANFOLD_SEEDS", "FANFOLD_HOSTS", "FANFOLD_TEST_S3"];

export class RunSummary implements Reporter {
  readonly #seed: number;

  constructor(seed: number) {
    this.#seed = seed;
  }

  onTestRunEnd(modules: readonly TestModule[]): void {
    const files = modules.map((module) => {
      const { duration, collectDuration } = module.diagnostic();
      const name = relative(module.project.config.root, module.moduleId);
      const { cpuSeconds = 0 } = module.meta();
      return {
        name,
        cpuSeconds,
        seconds: (duration + collectDuration) / 1000,
        hasFailed: module.state() === "failed",
      };
    });
    const costliest =
      files.length > 1 ? files.toSorted((a, b) => b.cpuSeconds - a.cpuSeconds).slice(0, costliestShown) : [];
    if (costliest.length > 0) console.log("Costliest files, in CPU time and on the clock:");
    for (const { name, cpuSeconds, seconds } of costliest)
      console.log(`${cpuSeconds.toFixed(1).padStart(8)} s${seconds.toFixed(1).padStart(8)} s  ${name}`);
    const given = settings.flatMap((name) => (process.env[name] ? `${name}=${process.env[name]}` : []));
    const replay = [`FANFOLD_TEST_SEED=${this.#seed}`, ...given, "npx vitest run"].join(" ");
    const failed = files.filter(({ hasFailed }) => hasFailed).map(({ name }) => name);
    console.log(`The seed was ${this.#seed}. To repeat ${failed.length > 0 ? "the failures" : "a file"}:`);
    console.log(`  ${replay} ${failed.join(" ") || "FILE"}`);
  }
}
