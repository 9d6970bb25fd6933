/** The interface between a built-in source of messages, which is part of a job's bundle, and the engine, which parses their values. */
import type { FanfoldError } from "../errors/fanfold-error.js";
import type { Warn } from "../warning-list.js";
import type { ColumnSpec, FieldSpec } from "./schema.js";

/** Consecutive messages of one partition. */
export interface MessageBatch {
  /** Names the partition in errors. */
  readonly path: string;
  readonly offsets: readonly number[];
  /** The value of each message is `bytes[start, end)`. Its start is -1 if it has none. */
  readonly bytes: Uint8Array;
  readonly starts: readonly number[];
  readonly ends: readonly number[];
  /** Set if the records have keys. */
  readonly keys?: readonly (Uint8Array | undefined)[];
  /**
   * Makes the record of a message from its parsed value, or throws a `problem`. By default, the record is that value. `key` is set
   * if the format has decoded it.
   */
  readonly recordOf?:
    | ((index: number, value: unknown, problem: MessageProblem, key?: string) => unknown)
    | undefined;
}

/** Creates the error for a bad message. */
export type MessageProblem = (reason: string, code?: "RECORD_TOO_LARGE") => FanfoldError;

export interface MessageFormat {
  /** Set if the values are JSON. */
  readonly json?: { readonly fields?: readonly FieldSpec[]; readonly longNumbers?: "round" };
  /** Set if the values are Avro, each after the id of its schema. */
  readonly avro?: {
    readonly fields?: readonly ColumnSpec[];
    /**
     * Returns the schemas that this one refers to, followed by itself. A string says why the id names no Avro schema.
     * @throws if that cannot be known. `place` names the message in the error.
     */
    schemasOf(id: number, place: string): Promise<readonly string[] | string>;
  };
  read(
    split: unknown,
    context: { readonly params: unknown; readonly warn: Warn },
  ): AsyncIterable<MessageBatch>;
}

/** Names the place of a record. The offset of a message is its number in the partition. */
export function recordPlace(path: string, offset: number | string): string {
  return `${path} ${path.startsWith("kafka:") ? "offset" : "byte"} ${offset}`;
}
