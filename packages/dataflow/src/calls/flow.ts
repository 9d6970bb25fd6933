/**
 * The contract of operators that hold rows back and pass them on later: pipelined async steps, and a `flatMap` before a slow consumer.
 * Rows go down a task by plain calls, and demand goes up. `task/task-flow.ts` drives them.
 */
import type { FanfoldError } from "@fanfold/job";
import type { AttemptSettings } from "../attempt-settings.js";
import type { CallPorts } from "./call-ports.js";

/** The state of a step's consumers. Consumers that always take all rows have none. */
export interface Demand {
  /** Whether further rows can change anything. Once false, it stays so. */
  isWanted(): boolean;
  /** Whether rows should wait. Those that come anyway are still taken. */
  isBlocked(): boolean;
  /** Whether a `limit` is among the consumers. */
  readonly hasLimit: boolean;
}

export function demandOfAll(all: readonly (Demand | undefined)[]): Demand | undefined {
  const own = all.filter((each) => each !== undefined);
  if (own.length === 0 || all.length === 1) return own[0];
  return {
    isWanted: () => own.length < all.length || own.some((each) => each.isWanted()),
    isBlocked: () => own.some((each) => each.isWanted() && each.isBlocked()),
    hasLimit: own.some(({ hasLimit }) => hasLimit),
  };
}

export interface FlowNode extends Demand {
  /** The number of its step. Rows go from lower to higher numbers. */
  readonly id: number;
  /** Whether it holds no rows, and waits for nothing. */
  readonly isIdle: boolean;
  /** The share of the rows that it has taken which it has passed on, if they are slow to pass. */
  readonly passedShare?: number;
  /** The time at which it needs a turn even if nothing happens. */
  readonly dueMs: number;
  /** Does what it can now, and returns whether that was anything. @throws the error of the next row in order */
  turn(hasInput: boolean): boolean;
  /** Drops its rows after an error, and takes no more. */
  stop(): void;
  /** Called once, however the task ends. `isWhole`: it has not failed. */
  close(isWhole: boolean): Promise<void> | undefined;
}

export interface Flow {
  readonly settings: AttemptSettings;
  readonly jobName: string;
  readonly ports: CallPorts;
  /** The demand of the task's outputs, if their consumer may be slow. */
  readonly ofOutputs: Demand | undefined;
  /** The number of rows that `writeBatches` has written. */
  written: number;
  add(node: FlowNode): void;
  /** Sets the demand for the task's input. */
  feedBy(demand: Demand | undefined): void;
  readonly wake: () => void;
  /** Runs the later steps for a row as a record of its own, which may be skipped. */
  deliver(push: (row: unknown) => void, row: unknown): void;
  /** @throws the error unless bad records are skipped */
  skip(row: Uint8Array, error: FanfoldError, step: string): void;
  count(counter: string, n: number): void;
}
