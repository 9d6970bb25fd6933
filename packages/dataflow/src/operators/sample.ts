import { hashOf, mixBits } from "@fanfold/job";
import type { PipelineSteps, StepOf } from "@fanfold/planner";
import type { OperatorKind } from "./operator.js";

/** A task counts the repeats of about this many different rows; a power of two. */
const slots = 2 ** 16;

/**
 * A row is drawn by its hash, so the sample does not depend on the order of the rows or on how they are split. Equal rows are numbered
 * within a task, so that they are not all kept or all dropped.
 */
export const sample: OperatorKind<StepOf<"sample">> = {
  run({ share, seed }, { push }, { id, pipeline, taskIndex }) {
    // Two samples in a row must not draw the same rows, so each counts those before it.
    const start = hashOf(seed, samplesBefore(pipeline, id));
    const [hashes, repeats] = [new Int32Array(slots), new Int32Array(slots)];
    return {
      push(row) {
        const hash = hashOf(row, start);
        const slot = hash & (slots - 1);
        repeats[slot] = hashes[slot] === hash ? repeats[slot]! + 1 : 0;
        hashes[slot] = hash;
        // Tasks must not all make the same draws for the repeats of a row.
        const drawn = repeats[slot] === 0 ? hash : mixBits(hash, taskIndex);
        if (mixBits(drawn, repeats[slot]!) >>> 0 < share * 2 ** 32) push(row);
      },
    };
  },
};

function samplesBefore({ steps }: PipelineSteps, id: number): number {
  let count = 0;
  for (let step = steps[id]!; "of" in step; step = steps[step.of]!) if (step.type === "sample") count += 1;
  return count;
}
