/** The code that `pnpm mutate` changes. It runs the quick tests of the package that contains the folder. */
export const areas: ReadonlyMap<string, string> = new Map([
  ["paxos", "packages/paxos/src"],
  ["scheduler", "packages/scheduler/src"],
  ["commit", "packages/tables/src/output"],
  ["rows", "packages/records/src/rows"],
]);
