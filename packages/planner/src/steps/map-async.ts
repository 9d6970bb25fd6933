import type { CallContext, CallLimits, JobLog } from "@fanfold/job";
import type { Needs, SideSteps, SideValues, StepKind } from "../step-kind.js";

/** The checked options of an async step. */
export interface CallPolicy extends CallLimits {
  /** The batch size. It is set only if the function takes and returns arrays. */
  readonly size: number | undefined;
  /** Set for `writeBatches`: equal rows share no call, and the function gives no results. */
  readonly isWrite: boolean;
  readonly cost: ((row: unknown) => unknown) | undefined;
  readonly retries: number;
  /** How long transient errors are waited out before they use up retries. */
  readonly retryForMs: number | undefined;
  /** Decides whether an error is retried. Default: transient errors are retried. */
  readonly retryIf: ((error: unknown) => unknown) | undefined;
  readonly timeoutMs: number | undefined;
  /** Returns the result of a row whose calls have failed. */
  readonly onError: ((error: Error, row: unknown) => unknown) | undefined;
  readonly open: ((context: { readonly log: JobLog }) => unknown) | undefined;
  /** The version under which results are cached; undefined if they are not cached. */
  readonly version: string | undefined;
  /** The fingerprint of the code that may use results of other code, or `true` for any. */
  readonly confirmed?: string | true;
  /** Returns the part of a row that identifies its result. Default: the whole row. */
  readonly key: ((row: unknown) => unknown) | undefined;
}

export interface MapAsyncStep {
  readonly type: "mapAsync";
  readonly name: string;
  readonly of: number;
  readonly run: (given: unknown, context: CallContext<unknown, SideValues>) => unknown;
  readonly side: SideSteps;
  readonly policy: CallPolicy;
}

export interface ResultsStep {
  readonly type: "results";
  readonly name: string;
  readonly of: number;
}

/**
 * Returns a shuffle that partitions rows by their position. Rows are numbered within the task that sends
 * them.
 */
function byPosition(of: number, by: number): Extract<Needs, { type: "shuffle" }> {
  return { type: "shuffle", sides: [[{ of, by, partitions: "all", spread: "tasks" }]], tasks: "partitions" };
}

export const mapAsync: StepKind<MapAsyncStep> = {
  rows: { fields: "new", isDecoded: false, keepsOrder: true, keepsBroadcast: false, position: "writer" },
  hashed: ["name", "of"],
  inputs: ({ of }) => [of],
  needs: ({ of }, { id, steps }) =>
    steps[id]!.isPipelined ? { type: "sameTask", of } : { ...byPosition(of, id), makesCalls: true },
  args: ({ policy: { version, key, isWrite } }) =>
    isWrite || (key === undefined ? version : `by key ${version}`),
  functions: ({ run, policy: { key, onError } }) => [run, key, onError].filter((f) => f !== undefined),
  operands: undefined,
  schema: undefined,
  types: undefined,
  size: undefined,
  keepsGroups: undefined,
  describe: () => "look up stored results",
  describeCall: ({ policy: { size, concurrency, intervalMs, cost } }) => {
    const perSecond = intervalMs === undefined ? undefined : Number((1000 / intervalMs).toPrecision(6));
    return [
      size === undefined ? "call for each remaining row" : `call for batches of ${size}`,
      concurrency === undefined ? "one at a time per slot" : `${concurrency} at a time`,
      ...(perSecond === undefined ? [] : [`${perSecond} ${cost ? "units" : "calls"} per second`]),
    ].join(", ");
  },
  describeWrite: ({ name }) => `distribute the rows for "${name}"`,
};

export const results: StepKind<ResultsStep> = {
  rows: { fields: "kept", isDecoded: true, keepsOrder: true, keepsBroadcast: false, position: "none" },
  hashed: ["name", "of"],
  inputs: ({ of }) => [of],
  needs: ({ of }, { id }) => byPosition(of, id),
  args: undefined,
  functions: undefined,
  operands: undefined,
  schema: undefined,
  types: undefined,
  size: undefined,
  keepsGroups: undefined,
  describe: () => "merge in the order of the rows",
  describeWrite: () => "sort the results by position",
};
