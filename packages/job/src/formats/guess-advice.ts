/** The calls that messages about a guess print. Each replaces the user's own call, so it keeps that call's options. */
import { literal, valueOfLiteral } from "../values/literal.js";
import type { GuessOptions } from "./guess.js";

export function guessCall(options: Readonly<Record<string, unknown>>): string {
  return `guess(${literal(options)})`;
}

/** Returns the call that declares one field. */
export function fieldCall(name: string, type: string, others: object = {}): string {
  return guessCall({ fields: { [name]: type }, ...others });
}

/** Matches a call with literal options. Cells and names are quoted, so the first branch passes over them. */
const calls =
  /(?<![^\s([])"(?:[^"\\\n]|\\.)*"|\b(?:guess|csv|jsonLines|textLines|xlsx)\((\{(?:"(?:[^"\\\n]|\\.)*"|'"'|[^"()\n])*\})\)/g;

/** Replaces the calls of readers in a message by calls of `guess`, and adds the options that the user has given already. */
export function withGuessCalls(message: string, given: GuessOptions = {}): string {
  return message.replace(calls, (call, options: string | undefined) => {
    const advised = options === undefined ? undefined : valueOfLiteral(options);
    if (advised === undefined) return call;
    const all: Record<string, unknown> = { ...given };
    for (const [name, value] of Object.entries(advised as object)) all[name] = merged(name, all[name], value);
    return guessCall(all);
  });
}

function merged(name: string, given: unknown, advised: unknown): unknown {
  if (typeof given !== "object" || typeof advised !== "object") return advised;
  if (Array.isArray(given) !== Array.isArray(advised)) return advised;
  if (!Array.isArray(advised)) return { ...given, ...advised };
  return name === "nulls" && advised.length > 0
    ? [...new Set([...(given as string[]), ...advised])]
    : advised;
}
