/** Runs a package's quick tests with one mutant at a time: only the files that reach it, the cheapest first, until one fails. */
import { join } from "node:path";
import {
  BaseSequencer,
  createVitest,
  type TestModule,
  type TestSpecification,
  type Vitest,
} from "vitest/node";

export type Verdict =
  | { readonly type: "caught"; readonly by: string }
  | { readonly type: "timed out" | "survived" | "not reached" };

interface TestFile {
  readonly specification: TestSpecification;
  readonly durationMs: number;
  readonly reached: ReadonlySet<string>;
}

/** A hang counts as caught, so a busy machine must stay well below the limit. */
const slowdownMax = 4;
const startMsMax = 20_000;

class AsGiven extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return files;
  }
}

export class Trials {
  readonly #vitest: Vitest;
  readonly #ended: TestModule[];
  #files: readonly TestFile[] = [];

  private constructor(vitest: Vitest, ended: TestModule[]) {
    this.#vitest = vitest;
    this.#ended = ended;
  }

  static async open(root: string): Promise<Trials> {
    const ended: TestModule[] = [];
    const vitest = await createVitest("test", {
      root,
      watch: false,
      project: ["unit", "quick"],
      maxWorkers: 1,
      bail: 1,
      reporters: [{ onTestModuleEnd: (module) => void ended.push(module) }],
      sequence: { sequencer: AsGiven },
    });
    for (const { config } of vitest.projects)
      config.setupFiles.unshift(join(root, "scripts/mutate/switch-setup.ts"));
    return new Trials(vitest, ended);
  }

  /**
   * Runs the tests in `folder` without a mutant, and notes what each file reaches.
   * @throws if one fails, because it would seem to catch every mutant
   */
  async survey(folder: string): Promise<void> {
    const specifications = await this.#vitest.globTestSpecifications([folder]);
    const failure = await this.#run(specifications, undefined);
    if (failure !== undefined) throw new Error(`A test fails without any mutant: ${failure}`);
    // Files share a process, in which only the first loads a module. Its constants can affect them all.
    const loaded = new Set(this.#ended.flatMap((module) => module.meta().reached?.whileLoading ?? []));
    this.#files = this.#ended
      .map((module) => ({
        specification: specifications.find(({ moduleId }) => moduleId === module.moduleId)!,
        durationMs: module.diagnostic().duration,
        reached: new Set([...loaded, ...(module.meta().reached?.inTests ?? [])]),
      }))
      .sort((a, b) => a.durationMs - b.durationMs);
  }

  reaches(mutant: string): boolean {
    return this.#files.some(({ reached }) => reached.has(mutant));
  }

  async judge(mutant: string): Promise<Verdict> {
    const files = this.#files.filter(({ reached }) => reached.has(mutant));
    if (files.length === 0) return { type: "not reached" };
    const limitMs = startMsMax + slowdownMax * files.reduce((sum, { durationMs }) => sum + durationMs, 0);
    let interruption: Promise<void> | undefined;
    const timer = setTimeout(() => {
      interruption = this.#interrupt();
    }, limitMs);
    const specifications = files.map(({ specification }) => specification);
    const by = await this.#run(specifications, mutant).finally(() => clearTimeout(timer));
    if (interruption !== undefined) return interruption.then(() => ({ type: "timed out" }));
    return by === undefined ? { type: "survived" } : { type: "caught", by };
  }

  /** Ends the current run. The second request makes Vitest kill the tests' process, which may be in an endless loop. */
  async #interrupt(): Promise<void> {
    await Promise.allSettled([1, 2].map(() => this.#vitest.cancelCurrentRun("keyboard-input")));
  }

  close(): Promise<void> {
    return this.#vitest.close();
  }

  /** Returns the first failure. */
  async #run(specifications: TestSpecification[], mutant: string | undefined): Promise<string | undefined> {
    this.#ended.length = 0;
    // `bail` counts the failures of earlier runs too.
    this.#vitest.state.filesMap.clear();
    this.#vitest.state.idMap.clear();
    this.#vitest.provide("trial", { mutant });
    const { unhandledErrors } = await this.#vitest.runTestSpecifications(specifications);
    for (const module of this.#ended) {
      const [test] = module.children.allTests("failed");
      if (test !== undefined || module.state() === "failed")
        return `${module.relativeModuleId}: ${test?.fullName ?? module.errors()[0]?.message}`;
    }
    return unhandledErrors.length > 0
      ? `an unhandled error: ${(unhandledErrors[0] as Error).message}`
      : undefined;
  }
}
