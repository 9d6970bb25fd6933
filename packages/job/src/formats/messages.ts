/** The interface between a built-in source of messages, which is part of a job's bundle, and the engine, which parses their values. */
import type { FanfoldError } from "../errors/fanfold-error.js";
import type { Warn } from "../warning-list.js";
import type { FieldSpec } from "./schema.js";

/** Consecutive messages of one partition. */
export interface MessageBatch {
  /** Names the partition in errors. */
  readonly path: string;
  readonly offsets: readonly number[];
  /** The value of each message is `bytes[start, end)`. Its start is -1 if it has none. */
  readonly bytes: Uint8Array;
  readonly starts: readonly number[];
  readonly ends: readonly number[];
  /** Makes the record of a message from its parsed value, or throws a `problem`. By default, the record is that value. */
  readonly recordOf?:
    | ((
        index: number,
        value: unknown,
        problem: (reason: string, code?: "RECORD_TOO_LARGE") => FanfoldError,
      ) => unknown)
    | undefined;
}

export interface MessageFormat {
  /** Set if the values are JSON. */
  readonly json?: { readonly fields?: readonly FieldSpec[]; readonly longNumbers?: "round" };
  read(
    split: unknown,
    context: { readonly params: unknown; readonly warn: Warn },
  ): AsyncIterable<MessageBatch>;
}

/** Names the place of a record. The offset of a message is its number in the partition. */
export function recordPlace(path: string, offset: number | string): string {
  return `${path} ${path.startsWith("kafka:") ? "offset" : "byte"} ${offset}`;
}
