/** The interface through which the stages of a merge reach their table. `tables` implements it. */
import type { StepOf } from "@fanfold/planner";
import type { MemoryBudget } from "@fanfold/records";

type MergeStep = Pick<StepOf<"merge">, "phase" | "output" | "writer">;

export interface MergeTask {
  /** Each key with its values, which can be read once. */
  readonly groups: Iterable<readonly [key: unknown, values: Iterable<unknown>]>;
  emit(key: unknown, value: unknown): void;
  /** Adds to a counter of the job. */
  count(name: string, rows: number): void;
  readonly index: number;
  /** The number of tasks of the stages that have several. */
  readonly partitions: number;
  readonly workDir: string;
  readonly memory: MemoryBudget;
  /** Reports progress and yields to the event loop, if that is due. */
  rest(): Promise<void> | undefined;
}

export interface MergePort {
  /** Returns a function that checks a row of the output, and converts it to a pair for the first phase; undefined in a trial without the table. */
  pairOf(step: MergeStep): ((row: unknown) => readonly [key: unknown, value: unknown]) | undefined;
  run(step: MergeStep, task: MergeTask): Promise<void>;
}
