import type { Decimal } from "./decimal.js";
import type { TemporalTime } from "./temporal.js";

/**
 * The types of keys and of `emit`.
 *
 * Keys are compared, hashed and ordered by their *encoded bytes*, so that every node agrees: type first
 * (null < false < true < numbers < bigints < dates < strings < bytes < tuples), then by value. Numbers follow
 * SameValueZero (`-0` equals `0`, `NaN` equals `NaN` and sorts after `Infinity`); strings are ordered by code
 * point, and a lone surrogate is a character of its own; `1`, `1n` and `"1"` are three keys.
 */
export type Key = null | boolean | number | bigint | string | Uint8Array | Date | readonly Key[];

/** The keys of a pipeline's steps. `Key` has no `Decimal` and no Temporal values, because released programs distinguish all its cases. */
export type StepKey = Key | Decimal | TemporalTime | readonly StepKey[];

/**
 * Emits one key–value pair. Throws a `FanfoldError` with `KEY_UNSUPPORTED` or `VALUE_UNSUPPORTED` if it
 * cannot be encoded.
 */
export type Emit<K, V> = (key: K, value: V) => void;
