import { existsSync, realpathSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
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
import { SkipSummary } from "./test/skip-summary.js";
import { isNarrow } from "./test/sweeps.js";
import { testSets } from "./test/test-sets.js";

const seed = runSeed(process.env["FANFOLD_TEST_SEED"]);

/**
 * Starts the tests of whole systems and of many seeds first, because they take longest. Vitest goes by size where it has not run the files
 * before, so a small file with a long test would run alone at the end.
 */
class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const usual = await super.sort(files);
    const isLong = ({ moduleId, project }: TestSpecification): boolean =>
      project.config.isolate &&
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
const mockingTest = "/collect-garbage.isolated.test.ts";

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

const networkGuard = fileURLToPath(new URL("test/isolation/network-guard.cjs", import.meta.url));

const tags = [
  { name: "breadth", description: "A variation of a slow test, which .ci/run leaves to .ci/all." },
  { name: "smoke", description: "A test on Spark that .ci/run includes." },
];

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
      isolate: name !== "unit",
      tags,
      // The tag's own option `skip` would not do: `it.skipIf(false)` overrides it.
      ...(isNarrow && { tagsFilter: ["!breadth"] }),
      setupFiles: [
        ...(name === "unit" ? ["test/isolation/shared-process.ts"] : []),
        "test/isolation/setup.ts",
        "test/file-cost.ts",
      ],
      env: {
        NODE_OPTIONS: `--require ${JSON.stringify(networkGuard)}`,
        // On macOS it is behind a link, and tests compare paths.
        TMPDIR: realpathSync(tmpdir()),
        FANFOLD_TEST_SEED: String(seed),
        // `pnpm test` needs only Node, also in a CI job that has not installed the other programs.
        FANFOLD_ORACLES:
          process.env["FANFOLD_ORACLES"] ?? (name === "unit" || name === "quick" ? "optional" : ""),
        // Every Node process would parse these certificates as it starts. Only npm needs them.
        NODE_EXTRA_CA_CERTS: "",
        REGISTRY_CA_CERTS: process.env["NODE_EXTRA_CA_CERTS"] ?? "",
      },
    },
  };
}

export default defineConfig({
  test: {
    projects: Object.entries(testSets).map(([name, { include, exclude }]) => testSet(name, include, exclude)),
    globalSetup: ["test/isolation/run-folder.ts", "test/harness/s3-service.ts"],
    reporters: ["default", new RunSummary(seed), new SkipSummary()],
    // The reporter lists every test that takes longer than this.
    slowTestThreshold: 20_000,
    sequence: { sequencer: LongestFirst, setupFiles: "list" },
    // Tests of real processes wait as much as they compute: one file at a time would leave half of two cores idle.
    maxWorkers: Math.max(2, availableParallelism() - 1),
  },
});
