/** The code that `pnpm mutate` changes. It runs the quick tests of the package that contains the folder. */
export const areas: ReadonlyMap<string, string> = new Map([
  ["paxos", "packages/paxos/src"],
  ["scheduler", "packages/scheduler/src"],
  ["commit", "packages/tables/src/output"],
  ["schedules", "packages/coordinator/src/schedules"],
  ["pages", "packages/protocol/src/frames"],
  ["keys", "packages/tables/src/kinds"],
  ["kafka", "packages/kafka/src"],
  ["iceberg", "packages/iceberg/src"],
  ["rows", "packages/records/src/rows"],
]);
