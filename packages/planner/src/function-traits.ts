/**
 * Reads the source text of a user's function for two facts that let the engine skip work or avoid a fault.
 *
 * Both err on the safe side. A function that is not recognized as pure gets the protections that any function would need: its rows are
 * restored and compared, and its closure is made anew for each task. A random function that is not recognized is caught by that comparison.
 */
import { type Aggregator, partsOf } from "@fanfold/job";
import type { UserFunction } from "./step-kind.js";

/** Stands for functions that cannot be read, such as those within an aggregator of the user's own. */
export const opaque: UserFunction = (() => undefined).bind(undefined);

const words = (text: string): ReadonlySet<string> => new Set(text.split(" "));
const pureGlobals = words(
  "if for while switch return typeof of in yield Number String Boolean BigInt Date Set Map isNaN isFinite parseInt parseFloat",
);
const pureMethods = words(
  "abs at ceil charAt charCodeAt codePointAt concat endsWith entries exp floor get getTime getUTCDate getUTCDay getUTCFullYear getUTCHours " +
    "getUTCMonth has hypot includes indexOf isArray isFinite isInteger isNaN join keys lastIndexOf log match max min padEnd padStart pow round " +
    "sign slice split sqrt startsWith substring test toFixed toISOString toLowerCase toString toUpperCase trim trunc values",
);
/** These are pure if their callback is written in place, where it is read too. */
const higherOrder = words("every filter find findIndex flatMap map reduce some");

const declaration = /\b(?:const|let|var)(?:\s+[\w$]+|\s*[[{][^=;]*[\]}])\s*=(?!=)/g;
const write = /\+\+|--|\bdelete\b|(?<![=!<>])=(?![=>])|[<>]{2}=/;
const call = /(\.\s*)?([\w$]+|[)\].])\s*\((?=(\s*(?:\([^()]*\)|[\w$]+)\s*=>|Number\)|String\))?)/g;
const random =
  /\b(?:Math\.random|Date\.now|performance\.now|hrtime|random[A-Z]\w*|getRandomValues|uuid\w*|nanoid)\)?\(|new Date\(\)/;

const pureTexts = new Map<string, boolean>();
const pureTextsMax = 10_000;

/** Whether a function is known to change nothing, and to give the same result for the same arguments. */
export function isPure(f: UserFunction): boolean {
  const text = Function.prototype.toString.call(f);
  if (text.includes("[native code]")) return [Number, String, Boolean, BigInt].includes(f as never);
  if (pureTexts.size >= pureTextsMax) pureTexts.clear();
  const known = pureTexts.get(text) ?? isPureText(text);
  pureTexts.set(text, known);
  return known;
}

function isPureText(text: string): boolean {
  const body = text
    .replace(/^function\s*\*?\s*[\w$]*/, "")
    // Parameters may have literals as defaults.
    .replace(/^\([^()]*\)/, (parameters) => parameters.replace(/=\s*\d+/g, ""))
    .replace(declaration, "");
  if (write.test(body) || random.test(body)) return false;
  return [...body.replaceAll("...", " ").matchAll(call)].every(([, dot, name = "", callback]) =>
    dot === undefined
      ? pureGlobals.has(name)
      : pureMethods.has(name) || (higherOrder.has(name) && callback !== undefined),
  );
}

/** Whether a function visibly uses chance or the time. */
export function isRandom(f: UserFunction): boolean {
  return (f as unknown) === Math["random"] || random.test(Function.prototype.toString.call(f));
}

/** Returns the user's functions within an aggregator. */
export function functionsOfAggregator(by: Aggregator<never, unknown>): readonly UserFunction[] {
  return partsOf(by).flatMap((part) => [
    ...(part.of === undefined ? [] : [part.of]),
    ...(part.by.kind === "own" ? [opaque] : []),
  ]);
}
