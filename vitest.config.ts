import { availableParallelism } from "node:os";
import { defineConfig } from "vitest/config";
import { BaseSequencer, type TestSpecification } from "vitest/node";

/**
 * Tests of whole systems first: they take longest. Vitest goes by size where it has not run them before, and kept one core idle at the end
 * behind the smallest file of all.
 */
class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const usual = await super.sort(files);
    const isLong = ({ moduleId }: TestSpecification): boolean =>
      /\/test\/(cluster|simulation)\//.test(moduleId);
    return [...usual.filter(isLong), ...usual.filter((file) => !isLong(file))];
  }
}

export default defineConfig({
  test: {
    include: [
      "packages/*/test/**/*.test.ts",
      "test/**/*.test.ts",
      "examples/*/test/**/*.test.ts",
      "scripts/test/**/*.test.ts",
      "bench/test/**/*.test.ts",
    ],
    // For what hangs, and not for what is slow: a busy machine takes ten times as long for the same.
    testTimeout: 240_000,
    hookTimeout: 240_000,
    // Node loads what is built already, so Vite does not transform it for the tests.
    server: { deps: { external: [/\/packages\/[^/]+\/dist\//] } },
    // Every Node process would parse these certificates as it starts. Only npm needs them.
    env: { NODE_EXTRA_CA_CERTS: "", REGISTRY_CA_CERTS: process.env["NODE_EXTRA_CA_CERTS"] ?? "" },
    sequence: { sequencer: LongestFirst },
    // Tests of real processes wait as much as they compute: one file at a time would leave half of two cores idle.
    maxWorkers: Math.max(2, availableParallelism() - 1),
  },
});
