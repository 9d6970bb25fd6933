import type { Step } from "../pipeline-steps.js";
import { isFilter, keepsUnmatched } from "../steps/join-on.js";
import type { Rule } from "./rule.js";

/**
 * A side that is marked by `broadcast()` goes to every task of the other side, which is then not shuffled. A side whose unmatched rows the
 * join keeps cannot: no task would know that no other task has a match.
 */
export const broadcastJoin: Rule = {
  name: "broadcast-join",
  apply({ steps, needed }) {
    const broadcasts = new Map<number, number>();
    for (const id of needed) {
      const step = steps[id]!;
      if (step.type !== "joinOn") continue;
      if (!keepsUnmatched(step.kind, 1) && isMarked(steps, step.other)) broadcasts.set(id, 1);
      else if (!keepsUnmatched(step.kind, 0) && !isFilter(step.kind) && isMarked(steps, step.of))
        broadcasts.set(id, 0);
    }
    return { broadcasts };
  },
};

/** The mark holds through steps that give no more rows than they get. */
const keepsMark: readonly Step["type"][] = ["hint", "map", "filter", "select", "withFields", "sample"];

function isMarked(steps: readonly Step[], id: number): boolean {
  for (let step = steps[id]!; keepsMark.includes(step.type) && "of" in step; step = steps[step.of]!)
    if (step.type === "hint" && step.hint === "broadcast") return true;
  return false;
}
