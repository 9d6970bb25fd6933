import type { StepOf } from "@fanfold/planner";
import { decodeValue } from "@fanfold/records";
import { keysInRowOrder, partitionOfKey, rangeOfPartition } from "../calls/call-keys.js";
import { PipelinedCalls } from "../calls/pipelined-calls.js";
import { calledRow } from "../calls/row-keys.js";
import type { OperatorKind } from "../codegen/operator.js";

/**
 * A small offset to a task's index. Without it, a floating-point error in `index / tasks` could send the
 * task's rows to the previous partition.
 */
const nudge = 1 / 1024;

/**
 * Returns the bytes as a plain `Uint8Array`. A `Buffer`, as read from a journal, is encoded differently, and
 * a segment must not depend on where its bytes came from.
 */
export function plain({ buffer, byteOffset, byteLength }: Uint8Array): Uint8Array {
  return new Uint8Array(buffer, byteOffset, byteLength);
}

export const mapAsync: OperatorKind<StepOf<"mapAsync">> = {
  run(step, { push }, { id, task, demand, sides }) {
    const bytesMax = task.memory.reserve("waitingCalls").bytes;
    const calls = new PipelinedCalls(
      { id, step, push, demand, bytesMax, sides: () => sides(step.side) },
      task.flow,
    );
    task.flow.add(calls);
    const add = (key: unknown, bytes: unknown): void => calls.add(key as string, bytes as Uint8Array);
    // The rows of a record that is then skipped must not be called.
    const emit = task.trial?.emitterTo(add, () => undefined) ?? add;
    return {
      demand: calls,
      push(row) {
        emit(...calledRow(step, row));
      },
    };
  },
  shuffle: (_step, _at, exchange) => ({
    partitioner: (key: unknown, partitions: number) =>
      partitionOfKey(key as string, Math.min(partitions, exchange?.tasksMax ?? partitions)),
  }),
  write(step, emit, { taskIndex, tasks, pipeline }) {
    const { version, isWrite } = step.policy;
    // A cache is merged with the rows in the order of their hashes.
    const ordered = pipeline.runsOnce && version === undefined ? keysInRowOrder(!isWrite) : undefined;
    const place = (taskIndex + nudge) / tasks;
    let index = 0;
    return {
      push(row) {
        const [digest, bytes] = calledRow(step, row);
        emit(ordered?.(digest) ?? digest, [place, index++, plain(bytes)]);
      },
    };
  },
  read(step, { push }, at) {
    // If the stage writes no shuffle, it only previews the results, so they are decoded.
    const isShown = at.stage.exchanges.length === 0;
    return {
      calls: {
        step,
        range: rangeOfPartition(at.taskIndex, at.tasks),
        sides: () => at.sides(step.side),
        take: (place, index, result) => push(isShown ? decodeValue(result) : [[place, index], plain(result)]),
      },
    };
  },
};

export const results: OperatorKind<StepOf<"results">> = {
  shuffle: () => ({
    partitioner: (key: unknown, partitions: number) =>
      Math.floor((key as readonly number[])[0]! * partitions),
  }),
  read: (_step, { push }) => ({ push: (result) => push(decodeValue(result as Uint8Array)) }),
};
