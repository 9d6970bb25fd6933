/** Finds the order and the groups that the rows of a step still have from earlier steps. */
import type { PipelineSteps, Step } from "./pipeline-steps.js";
import { kindOf } from "./steps/known-steps.js";

/**
 * Whether the rows of a step are still in the order in which they were read from an input. Any other order
 * may vary with the number of partitions, or with the planner's rules.
 */
export function isInInputOrder({ steps }: PipelineSteps, id: number): boolean {
  let step = steps[id]!;
  while (kindOf(step).rows?.keepsOrder) step = inputOf(steps, step);
  return step.type === "input";
}

/**
 * Whether rows that are equal in `fields` have an order that means something: that of files, of a source, or of a sort by a further
 * field. The rows of a table have none, because a compaction or an update moves them.
 */
export function isOrderedWithin(
  pipeline: Pick<PipelineSteps, "steps" | "sources">,
  id: number,
  fields: readonly string[],
): boolean {
  const { steps, sources } = pipeline;
  const originOf = (last: Step): Step => {
    let step = last;
    while (kindOf(step).rows?.keepsOrder || step.type === "limit") step = inputOf(steps, step);
    return step;
  };
  let step = originOf(steps[id]!);
  if (step.type === "orderBy" && step.fields.some((field) => !fields.includes(field))) return true;
  // A sort keeps equal rows in the order of its input.
  if (step.type === "orderBy" || step.type === "sortBy") step = originOf(inputOf(steps, step));
  if (step.type !== "input") return false;
  const { reader } = sources[step.source]!;
  return reader.kind === "source" ? !reader.isUnordered && !reader.file : reader.table === undefined;
}

/** Returns `isOrderedWithin` for the rows of an output, whose sink may learn its key only from the server. */
export function orderTestOf(pipeline: PipelineSteps, output: string): (fields: readonly string[]) => boolean {
  const of = pipeline.outputs.find(({ name }) => name === output)?.of;
  return (fields) => of !== undefined && isOrderedWithin(pipeline, of, fields);
}

/**
 * The order of a step's rows. `defined`: that of the input, of a sort or of a seed. `groups`: only rows with equal `keys` have such an
 * order. `none`: it depends on how the job runs. `unknown`: a user's function or a loop decides.
 */
export type RowOrder =
  | {
      readonly type: "defined" | "unknown";
      readonly sort?: Step | undefined;
      /** Rows that are equal in the fields of a sort keep the order that they had. */
      readonly ties?: { readonly fields: readonly string[]; readonly order: RowOrder };
    }
  | (LostOrder & ({ readonly type: "none" } | { readonly type: "groups"; readonly keys: readonly string[] }));

export interface LostOrder {
  readonly lostBy: Step;
  /** The sort that the rows had before, unless a `limit` has used it. */
  readonly sort?: Step | undefined;
}

export function rowOrders({ steps, runsOnce = false }: PipelineSteps): readonly RowOrder[] {
  const all: RowOrder[] = [];
  for (const step of steps) {
    const given = kindOf(step)
      .inputs(step)
      .map((input) => all[input]!);
    all.push(orderAfter(step, given, runsOnce));
  }
  return all;
}

/** Returns how the order was lost among the rows that have equal `keys`, if it was. */
export function lossWithin(order: RowOrder, keys: readonly string[]): LostOrder | undefined {
  if (order.type === "groups") return order.keys.every((key) => keys.includes(key)) ? undefined : order;
  if (order.type === "none") return order;
  return order.ties?.fields.every((field) => keys.includes(field))
    ? lossWithin(order.ties.order, keys)
    : undefined;
}

function orderAfter(step: Step, given: readonly RowOrder[], runsOnce: boolean): RowOrder {
  const [before = { type: "defined" }] = given;
  const lost = { type: "none", lostBy: step, sort: before.sort } as const;
  const inGroups = (keys: readonly string[], isSorted: boolean): RowOrder => {
    if (!isSorted && (keys.length === 0 || lossWithin(before, keys))) return before;
    return keys.length === 0 ? { type: "defined" } : { ...lost, type: "groups", keys };
  };
  switch (step.type) {
    case "input":
    case "shuffle":
      return { type: "defined" };
    case "orderBy":
      return { type: "defined", sort: step, ties: { fields: step.fields, order: before } };
    case "sortBy":
      return { type: "defined", sort: step };
    case "limit":
      return { ...before, sort: undefined };
    case "distinct":
    case "reduce":
      return lost;
    case "groupBy":
      return step.fields.length === 0 ? { type: "defined" } : lost;
    // The sides follow each other in a script.
    case "union":
      return runsOnce ? (given.find(({ type }) => type !== "defined") ?? { type: "defined" }) : lost;
    case "window":
    case "distinctOn":
      return inGroups(step.by, step.order.length > 0);
    case "joinAsOf":
      return inGroups(step.by, true);
    case "joinOn":
      return inGroups(step.left, false);
    case "rename":
      return before.type === "groups"
        ? { ...before, keys: before.keys.map((key) => step.names[step.fields.indexOf(key)] ?? key) }
        : before;
    default:
      return kindOf(step).rows?.keepsOrder ? before : { type: "unknown" };
  }
}

/**
 * Returns the steps from the input of `step` back to a step that has formed the same groups, inclusive;
 * `undefined` if there is none. With such a step, the input is already partitioned and sorted.
 */
export function pathToSameGroups(steps: readonly Step[], step: Step): readonly Step[] | undefined {
  const own = kindOf(step).grouping?.(step);
  if (own === undefined) return undefined;
  const path: Step[] = [];
  for (let at = inputOf(steps, step); kindOf(at).keepsGroups?.(at, own.keys); at = inputOf(steps, at)) {
    path.push(at);
    const earlier = kindOf(at).grouping?.(at);
    if (earlier !== undefined)
      return JSON.stringify(earlier.layout) === JSON.stringify(own.layout) ? path : undefined;
  }
  return undefined;
}

/** Whether a step sends its input's rows through a shuffle as they are, with the fields that they were read with. */
export function shufflesRows(step: Step): boolean {
  const { rows, uses } = kindOf(step);
  return rows?.fields === "kept" && rows.isDecoded && uses !== undefined;
}

/** Returns the first input of a step. */
export function inputOf(steps: readonly Step[], step: Step): Step {
  return steps[kindOf(step).inputs(step)[0]!]!;
}
