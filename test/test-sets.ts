/** The place and the name of a test file decide which commands run it. Every file is in exactly one set. */

const ofPackages = "{packages/*,examples/*,scripts}/test";
const slowFolders = `${ofPackages}/slow/**`;
const quickSystemTests = "test/**/*.quick.test.ts";
/** Tests that depend on the state of their process: its built-ins, memory, credentials, open resources, or the warnings that it has printed. */
const withProcessState = [
  "{packages/{cli,fanfold,reuse,runners,stores},examples/*,scripts}/test/**/*.test.ts",
  "packages/*/test/**/*.isolated.test.ts",
];
/** These need the whole machine for clusters of other engines, or for networks of their own. */
const external = ["test/**/{spark,hadoop}.test.ts", "test/hosts/**/*.test.ts"];

export const testSets = {
  /** `pnpm test`. These files share their processes, because most take less time than loading the packages. */
  unit: { include: [`${ofPackages}/**/*.test.ts`], exclude: [slowFolders, ...withProcessState] },
  /** `pnpm test` */
  quick: { include: [...withProcessState, quickSystemTests], exclude: [slowFolders] },
  /** `.ci/run`, after `pnpm test` */
  slow: {
    include: [`${slowFolders}/*.test.ts`, "{test,bench/test}/**/*.test.ts"],
    exclude: [quickSystemTests, ...external],
  },
  /** Only `.ci/all` */
  external: { include: external, exclude: [] },
};
