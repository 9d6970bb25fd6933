/** Estimates how large the rows of each step are, from the sizes of the inputs. A wrong estimate costs time, and nothing else. */
import type { Step } from "../pipeline-steps.js";
import type { StepGraph } from "../step-graph.js";
import { isFilter, keepsUnmatched } from "../steps/join-on.js";
import { kindOf } from "../steps/known-steps.js";

/** An estimated size, in bytes of input files. */
export interface Size {
  /** The size that the rows would have if no step dropped any. */
  readonly most: number;
  /** The estimated fraction of that size that remains after rows are dropped. */
  readonly share: number;
}

/** The assumed ratio of output rows to input rows, for filters and groupings. */
const keptShare = 1 / 4;
const rowBytes = 100;

export function bytesOf({ most, share }: Size): number {
  return most * share;
}

/**
 * Returns the estimated size of each step's rows. It is undefined for a step in or after a loop, and for a
 * step that may produce any number of rows.
 */
export function sizesOf({ steps, needed, sourceBytes }: StepGraph): readonly (Size | undefined)[] {
  const sizes: (Size | undefined)[] = [];
  for (const id of needed) {
    const step = steps[id]!;
    const inputs = kindOf(step)
      .inputs(step)
      .map((input) => sizes[input]);
    if (step.type === "input") {
      const most = sourceBytes[step.source] ?? undefined;
      sizes[id] = most === undefined ? undefined : { most, share: 1 };
    } else if (step.round === undefined && inputs.length > 0 && inputs.every((size) => size !== undefined))
      sizes[id] = sizeOf(step, inputs);
  }
  return sizes;
}

function sizeOf(step: Step, inputs: readonly Size[]): Size | undefined {
  const [own, other = own] = inputs as readonly [Size, Size?];
  switch (step.type) {
    case "map":
    case "mapValues":
    case "keyBy":
    case "select":
    case "withFields":
    case "hint":
    case "sortBy":
    case "orderBy":
    case "distinct":
    case "rename":
    case "drop":
    case "window":
    case "distinctOn":
    case "joinAsOf":
      return own;
    case "filter":
    case "flatMap":
      return { most: own.most, share: own.share * (step.type === "filter" ? keptShare : 1) };
    case "sample":
      return { most: own.most, share: own.share * step.share };
    case "groupBy":
    case "reduce":
    case "groups":
      return { most: own.most * keptShare, share: own.share };
    case "limit":
      return { most: Math.min(own.most, step.rows * rowBytes), share: keptShare };
    case "union":
      return { most: inputs.reduce((sum, size) => sum + bytesOf(size), 0), share: 1 };
    case "join":
    case "joinOn": {
      // Most joins follow a foreign key, so the result has about one row per row of the larger side.
      const most = isFilter(step.kind) ? own.most : Math.max(own.most, other.most);
      const [left, right] = [keepsUnmatched(step.kind, 0), keepsUnmatched(step.kind, 1)];
      return { most, share: (right ? 1 : own.share) * (left ? 1 : other.share) };
    }
    default:
      return undefined;
  }
}
