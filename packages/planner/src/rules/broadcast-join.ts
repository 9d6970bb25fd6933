import { inputOf } from "../row-order.js";
import { bytesOf, type Size } from "../size.js";
import type { StepGraph } from "../step-graph.js";
import { isFilter, keepsUnmatched } from "../steps/join-on.js";
import { kindOf } from "../steps/known-steps.js";
import { canWait } from "./can-wait.js";
import type { Rule } from "./rule.js";
import { sizesOf } from "./sizes.js";

const mebibyte = 2 ** 20;
/**
 * The maximum input size of a side that is broadcast automatically. Rows from larger files seldom fit in a
 * task's memory for tables.
 */
const smallBytesMax = 16 * mebibyte;
/** Below this size, shuffling the large side is as fast as waiting for the broadcast table. */
const largeBytesMin = mebibyte;
/**
 * Estimates for the cost model: the input size of one task, and the time to load a row relative to the time
 * to shuffle one.
 */
const taskBytes = 32 * mebibyte;
const loadCost = 1 / 4;

/**
 * Sends one side of a join to every task of the other side, which then needs no shuffle. The side must be
 * marked by `broadcast()` or come from small inputs. A side cannot be broadcast if the join outputs its
 * unmatched rows, because no task knows whether another task has a match for them.
 */
export const broadcastJoin: Rule = {
  name: "broadcast-join",
  apply(graph, decided) {
    const { steps, needed, shufflesAll } = graph;
    if (shufflesAll) return {};
    const sizes = sizesOf(graph);
    const broadcasts = new Map<number, number>();
    for (const id of needed) {
      const step = steps[id]!;
      if (step.type !== "joinOn") continue;
      const sides = [step.of, step.other];
      const possible = [1, 0].filter(
        (side) => !keepsUnmatched(step.kind, side) && (side === 1 || !isFilter(step.kind)),
      );
      const side =
        possible.find((side) => isMarked(graph, sides[side]!)) ??
        possible.find(
          (side) =>
            step.round === undefined &&
            pays(sizes[sides[side]!], sizes[sides[1 - side]!], steps[sides[1 - side]!]!.isPipelined) &&
            canWait(graph, { ...decided, broadcasts }, sides[1 - side]!),
        );
      if (side !== undefined) broadcasts.set(id, side);
    }
    return { broadcasts };
  },
};

/** @param flows whether the large side is pipelined, so that a shuffle would hold up its rows whatever their size */
function pays(small: Size | undefined, large: Size | undefined, flows = false): boolean {
  if (flows && small !== undefined) return small.most <= smallBytesMax;
  if (small === undefined || large === undefined) return false;
  const tasks = Math.max(4, large.most / taskBytes);
  return (
    small.most <= smallBytesMax &&
    large.most >= largeBytesMin &&
    bytesOf(small) * tasks * loadCost <= bytesOf(large)
  );
}

function isMarked({ steps }: StepGraph, id: number): boolean {
  for (let step = steps[id]!; kindOf(step).rows?.keepsBroadcast; step = inputOf(steps, step))
    if (step.type === "hint" && step.hint === "broadcast") return true;
  return false;
}
