/** Collects a job's output by key, ignoring order, and finds the differences between two outputs. */

import { isMapObject, isSetObject } from "@fanfold/job";
import { decodeKey, encodeKey } from "@fanfold/records";

export interface Answer {
  /** The values by hex-encoded key. Each named output counts as one more key. */
  readonly groups: ReadonlyMap<string, readonly unknown[]>;
}

export interface Difference {
  readonly key: string;
  readonly one: string;
  readonly other: string;
}

/** The maximum length of a key or value in a message. */
const shownCharsMax = 200;

export class AnswerBuilder {
  readonly #groups = new Map<string, unknown[]>();

  addPair(key: unknown, value: unknown): void {
    this.#add(Buffer.from(encodeKey(key)).toString("hex"), value);
  }

  addNamed(output: string, value: unknown): void {
    this.#add(`output ${output}`, value);
  }

  build(): Answer {
    return { groups: this.#groups };
  }

  #add(name: string, value: unknown): void {
    this.#groups.getOrInsert(name, []).push(value);
  }
}

/**
 * Returns the first key, in key order, whose values differ. Numbers may differ by `tolerance`, relative to
 * the larger one.
 */
export function firstDifference(one: Answer, other: Answer, tolerance: number): Difference | undefined {
  const names = [...new Set([...one.groups.keys(), ...other.groups.keys()])].sort();
  for (const name of names) {
    const mine = sorted(one.groups.get(name));
    const others = sorted(other.groups.get(name));
    if (isClose(mine, others, tolerance)) continue;
    return { key: keyText(name), one: valuesText(mine), other: valuesText(others) };
  }
  return undefined;
}

function sorted(values: readonly unknown[] = []): readonly unknown[] {
  return values
    .map((value) => ({ value, text: textOf(value) }))
    .sort((a, b) => (a.text < b.text ? -1 : a.text > b.text ? 1 : 0))
    .map(({ value }) => value);
}

function isClose(one: unknown, other: unknown, tolerance: number): boolean {
  if (typeof one === "number" && typeof other === "number") {
    if (Object.is(one, other)) return true;
    return Math.abs(one - other) <= tolerance * Math.max(Math.abs(one), Math.abs(other));
  }
  if (Array.isArray(one) && Array.isArray(other)) {
    return (
      one.length === other.length && one.every((value, index) => isClose(value, other[index], tolerance))
    );
  }
  if (isPlain(one) && isPlain(other)) {
    const names = Object.keys(one);
    if (names.length !== Object.keys(other).length) return false;
    return names.every((name) => Object.hasOwn(other, name) && isClose(one[name], other[name], tolerance));
  }
  return textOf(one) === textOf(other);
}

function isPlain(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null && Object.getPrototypeOf(value) === Object.prototype;
}

function keyText(name: string): string {
  return name.startsWith("output ") ? name : `key ${textOf(decodeKey(Buffer.from(name, "hex")))}`;
}

function valuesText(values: readonly unknown[]): string {
  if (values.length === 0) return "nothing";
  return values.map(textOf).join(", ").slice(0, shownCharsMax);
}

/** Serializes a value, including the types that JSON cannot distinguish. */
export function textOf(value: unknown): string {
  const text = JSON.stringify(value, (_name, part: unknown) => {
    if (typeof part === "bigint") return `${part}n`;
    if (typeof part === "number" && !Number.isFinite(part)) return String(part);
    if (isMapObject(part)) return { map: [...part] };
    if (isSetObject(part)) return { set: [...part] };
    return part;
  });
  return (text ?? String(value)).slice(0, shownCharsMax);
}
