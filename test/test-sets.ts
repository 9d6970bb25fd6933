/** The place of a test file decides which commands run it. Every file is in exactly one set. */

const ofPackages = "{packages/*,examples/*,scripts}/test";
const features = "test/features/**/*.test.ts";
/** These need the whole machine for clusters of other engines, or for networks of their own. */
const external = ["test/**/{spark,hadoop}.test.ts", "test/hosts/**/*.test.ts"];

export const testSets = {
  /** `pnpm test` */
  quick: { include: [`${ofPackages}/**/*.test.ts`, features], exclude: [`${ofPackages}/slow/**`] },
  /** `.ci/run`, after the quick set */
  slow: {
    include: [`${ofPackages}/slow/**/*.test.ts`, "{test,bench/test}/**/*.test.ts"],
    exclude: [features, ...external],
  },
  /** Only `.ci/all` */
  external: { include: external, exclude: [] },
};
