import { existsSync } from "node:fs";
import { availableParallelism } from "node:os";
import { posix } from "node:path";
import { fileURLToPath } from "node:url";
import {
  defaultExclude,
  defineConfig,
  type Plugin,
  type TestProjectInlineConfiguration,
} from "vitest/config";
import { BaseSequencer, type TestSpecification } from "vitest/node";
import { linkedPath, linkPackages } from "./test/linked-packages.js";
import { runSeed } from "./test/run-seed.js";
import { RunSummary } from "./test/run-summary.js";
import { leftOutOf } from "./test/tiers.js";

const root = fileURLToPath(new URL(".", import.meta.url));
const seed = runSeed(root, process.env["FANFOLD_TEST_SEED"]);
const leftOut = leftOutOf(process.env["FANFOLD_TIER"], root, seed);

// Every test file is in exactly one of two sets, by its folder: `pnpm test` runs "quick", and `pnpm test:slow` runs "slow".
const unitTests = ["{packages,examples}/*/test/**/*.test.ts", "scripts/test/**/*.test.ts"];
const systemTests = ["test/**/*.test.ts", "bench/test/**/*.test.ts"];

/** System tests that are in the quick set, so that it runs the command on real jobs and kills a real leader. */
const smokeTests = ["test/cluster/run.test.ts", "test/cluster/failover.test.ts"];

/**
 * Unit tests that are in the slow set, because they start a server or need more than five seconds of CPU time. Those of
 * `stores`, `formats` and `tables` work on real files and take a quarter of the time of all unit tests.
 */
const slowUnitTests = Object.entries({
  "examples/{databases,graphs,own-store,sales-lake,tpch,web-pages}": ["*"],
  "packages/dataflow": [
    "collector",
    "column-shuffle",
    "exact-sums",
    "full-tables",
    "kernel-{entries,folds,records}",
    "partial-aggregation",
    "partition-piece",
    "pipeline",
    "random-pipelines",
    "repeated-keys",
    "typed-rows",
  ],
  "packages/fanfold": ["bundle-job", "contracts", "laws", "pipeline-laws"],
  "packages/placement": ["hash-ring"],
  "packages/runners": ["run-on-engine"],
  "packages/scheduler": ["elastic-placement", "random-faults"],
  "packages/simulation": ["planted-bugs", "schedules", "simulation"],
  "packages/{formats,stores,tables}": ["*"],
  "packages/reuse": ["journals"],
  "packages/transport": ["door", "folder-lock"],
  "packages/worker": ["coordinator-link"],
}).flatMap(([folder, names]) => names.map((name) => `${folder}/test/**/${name}.test.ts`));

/**
 * Starts the tests of whole systems and of many seeds first, because they take longest. Vitest goes by size where it has not run the files
 * before, so a small file with a long test would run alone at the end.
 */
class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const usual = await super.sort(files);
    const isLong = ({ moduleId, project }: TestSpecification): boolean =>
      /^(test|bench|examples)\/|\/simulation\/|\/random-/.test(posix.relative(project.config.root, moduleId));
    return [...usual.filter(isLong), ...usual.filter((file) => !isLong(file))];
  }
}

const seededFastCheck = fileURLToPath(new URL("test/seeded-fast-check.ts", import.meta.url));

const withRunSeed: Plugin = {
  name: "run-seed",
  enforce: "pre",
  resolveId: {
    filter: { id: /^fast-check$/ },
    handler: (_name, importer) => (importer === seededFastCheck ? undefined : seededFastCheck),
  },
};

/** Mocks reach only the modules that Vite loads. */
const mockingTest = "/collect-garbage.test.ts";

/**
 * Tests name a package or its sources, and get its built and linked files. Vite would transform the sources for each run and evaluate
 * them for each test file, and would turn every call between two modules into a lookup.
 */
const withBuiltSources: Plugin = {
  name: "built-sources",
  enforce: "pre",
  resolveId: {
    filter: { id: /^\.\.\/.*\b(src|dist)\/.*\.js$|^@fanfold\/|^fanfold(\/|$)/ },
    async handler(name, importer = "") {
      if (importer.endsWith(mockingTest)) return undefined;
      const built = name.startsWith(".")
        ? posix.join(importer, "..", name).replace(/(\/packages\/[^/]+)\/src\//, "$1/dist/")
        : (await this.resolve(name, importer))?.id;
      return built === undefined ? undefined : [linkedPath(built), built].find(existsSync);
    },
  },
};

await linkPackages(fileURLToPath(new URL("packages", import.meta.url)));

const builtLibrary = new RegExp(
  `^${fileURLToPath(new URL("dist/", import.meta.url)).replaceAll(/[^\w/]/g, "\\$&")}`,
);

/** A set does not extend the root configuration: the `maxWorkers` that it would inherit overrides the one on the command line. */
function testSet(name: string, include: string[], exclude: string[]): TestProjectInlineConfiguration {
  return {
    plugins: [withRunSeed, withBuiltSources],
    test: {
      name,
      include,
      exclude: [...defaultExclude, ...exclude],
      // For what hangs, and not for what is slow: a busy machine takes ten times as long for the same, and a
      // full sweep has up to a hundred times as many cases.
      testTimeout: process.env["FANFOLD_SWEEPS"] === "full" ? 1_800_000 : 240_000,
      hookTimeout: 240_000,
      // Node loads what is built already, so Vite does not transform it for the tests.
      server: { deps: { external: [/\/packages\/[^/]+\/dist\//, builtLibrary] } },
      env: {
        FANFOLD_TEST_SEED: String(seed),
        // Every Node process would parse these certificates as it starts. Only npm needs them.
        NODE_EXTRA_CA_CERTS: "",
        REGISTRY_CA_CERTS: process.env["NODE_EXTRA_CA_CERTS"] ?? "",
      },
    },
  };
}

export default defineConfig({
  test: {
    projects: [
      testSet("quick", [...unitTests, ...smokeTests], slowUnitTests),
      testSet("slow", [...systemTests, ...slowUnitTests], [...smokeTests, ...leftOut]),
    ],
    reporters: ["default", new RunSummary(seed)],
    // The reporter lists every test that takes longer than this.
    slowTestThreshold: 20_000,
    sequence: { sequencer: LongestFirst },
    // Tests of real processes wait as much as they compute: one file at a time would leave half of two cores idle.
    maxWorkers: Math.max(2, availableParallelism() - 1),
  },
});
