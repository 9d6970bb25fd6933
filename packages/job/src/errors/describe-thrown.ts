/**
 * Describes a thrown value for error messages: its name, message, useful fields, causes and aggregated
 * errors. JavaScript can throw anything, so these functions assume nothing about the value, and never throw
 * themselves.
 */

import { isInScript } from "../job-warnings.js";
import { isTemporal } from "../values/temporal.js";

/** Length limits for one message, and for one string inside an object. */
const textCharsMax = 2_000;
const innerCharsMax = 200;
/** Length limit for the whole description, so that it fits in a log line with the record's position. */
const wholeCharsMax = 3_600;
/** The maximum number of causes and aggregated errors to describe. */
const errorsMax = 12;
/** Limits on the entries and the nesting depth that are printed of objects and arrays. */
const entriesMax = 20;
const depthMax = 3;

/** Fields that are printed separately, or that do not help the reader. */
const toldOtherwise: ReadonlySet<string> = new Set(["name", "message", "stack", "cause", "errors", "errno"]);
/** Fields to print if an object has no own fields, such as the `Response` of a `fetch`. */
const inheritedFields = ["code", "status", "statusText", "type", "url", "reason"];

/**
 * Describes a thrown value in one sentence: `TypeError: fetch failed, because of Error: connect ECONNREFUSED
 * shop:8080`.
 */
export function describeThrown(thrown: unknown): string {
  return guarded(() => cut(describe(thrown, new Set()), wholeCharsMax));
}

/**
 * Like `describeThrown`, but without the error's name and fields. For use after a text that names the failed
 * operation.
 */
export function messageOfThrown(thrown: unknown): string {
  return guarded(() => {
    if (!isErrorLike(thrown)) return cut(describe(thrown, new Set()), wholeCharsMax);
    const message = textOf(read(thrown, "message"));
    return `${message}${reasonsOf(thrown, new Set([thrown]))}`;
  });
}

/** Whether something is an error, also when it comes from another realm, such as a `vm` context. */
export function isErrorLike(thrown: unknown): thrown is { readonly [name: string]: unknown } {
  if (typeof thrown !== "object" || thrown === null) return false;
  if (thrown instanceof Error || Object.prototype.toString.call(thrown) === "[object Error]") return true;
  return typeof read(thrown, "message") === "string" && typeof read(thrown, "stack") === "string";
}

/**
 * Returns advice on bundling if `thrown` is a module-not-found error, and otherwise an empty string. It
 * covers external packages that are missing on this machine, missing dependencies of a package, and module
 * names that a package computes at run time.
 */
export function missingModuleAdvice(thrown: unknown): string {
  const code = read(thrown, "code");
  if (isInScript() || (code !== "MODULE_NOT_FOUND" && code !== "ERR_MODULE_NOT_FOUND")) return "";
  const message = textOf(read(thrown, "message"));
  if (/^Cannot find \w+ '(?:file:\/\/)?\/[^']*\/node_modules\//.test(message)) {
    return "\nPackages outside of a job's bundle must be installed on every machine that runs it, at the same path.";
  }
  const missing = /^Cannot find \w+ '((?:@[^/']+\/)?[^./@:'][^/:']*)[/']/.exec(message)?.[1];
  const asking = /^\s+at .*\/node_modules\/((?:@[^/]+\/)?[^/]+)\//m.exec(textOf(read(thrown, "stack")))?.[1];
  const name = asking ?? missing;
  if (name === undefined) return "";
  const question = missing === undefined ? "" : `Is ${missing} installed? `;
  return `\n${question}If ${name} works unbundled, exclude it from the bundle with the option external: --external ${name}`;
}

/** Returns the error, its causes and its aggregated errors, each once. */
export function chainOf(thrown: unknown): readonly unknown[] {
  const chain = new Set<unknown>([thrown]);
  for (const error of chain) {
    if (!isErrorLike(error) || chain.size >= errorsMax) continue;
    for (const inner of [read(error, "cause"), ...gatheredBy(error)])
      if (inner !== undefined && chain.size < errorsMax) chain.add(inner);
  }
  return [...chain];
}

function describe(thrown: unknown, seen: Set<unknown>): string {
  if (!isErrorLike(thrown)) return describeValue(thrown);
  seen.add(thrown);
  const name = textOf(read(thrown, "name")) || "Error";
  const message = cut(textOf(read(thrown, "message")), textCharsMax);
  const head = message === "" ? name : `${name}: ${message}`;
  return `${head}${fieldsOf(thrown, head)}${reasonsOf(thrown, seen)}`;
}

/** Describes a value that is not an error: `a string: "no such shop"`, `an object: {code: 5}`. */
function describeValue(thrown: unknown): string {
  if (thrown === undefined || thrown === null) return String(thrown);
  const type = typeof thrown;
  if (type === "object") return `${Array.isArray(thrown) ? "an array" : "an object"}: ${print(thrown, [])}`;
  return type === "function" ? print(thrown, []) : `a ${type}: ${print(thrown, [])}`;
}

/**
 * Lists aggregated errors after a colon, and the cause after "because of". Each error appears once, so cycles
 * end.
 */
function reasonsOf(error: { readonly [name: string]: unknown }, seen: Set<unknown>): string {
  const isNew = (inner: unknown): boolean => !seen.has(inner) && seen.size < errorsMax;
  const gathered = gatheredBy(error);
  const told: string[] = [];
  for (const inner of gathered) if (isNew(inner)) told.push(describe(inner, seen).replace(/^Error: /, ""));
  const untold = gathered.length - told.length;
  if (told.length > 0 && untold > 0) told.push(`and ${untold} more`);
  const cause = read(error, "cause");
  const because = cause === undefined || !isNew(cause) ? "" : `, because of ${describe(cause, seen)}`;
  return `${told.length === 0 ? "" : `: ${told.join("; ")}`}${because}`;
}

function gatheredBy(error: object): readonly unknown[] {
  const errors = read(error, "errors");
  return Array.isArray(errors) ? errors : [];
}

/**
 * Prints fields such as `code` and `status`, unless the message contains them. Objects are omitted, because
 * client libraries attach whole requests and responses to their errors.
 */
function fieldsOf(error: object, head: string): string {
  // The code of a `FanfoldError` adds nothing to its message.
  const isOwn = read(error, "name") === "FanfoldError";
  const told = Object.keys(error)
    .filter((name) => !toldOtherwise.has(name) && !(name === "code" && isOwn))
    .map((name) => ({ name, value: read(error, name) }))
    .filter(({ value }) => isScalar(value) && !head.includes(String(value)))
    .slice(0, entriesMax)
    .map(({ name, value }) => `${name}: ${print(value, [])}`);
  return told.length === 0 ? "" : ` (${told.join(", ")})`;
}

function isScalar(value: unknown): boolean {
  return ["string", "number", "boolean", "bigint"].includes(typeof value);
}

/** Formats a value for a message. `within` lists the objects that contain the value. */
function print(value: unknown, within: readonly object[]): string {
  switch (typeof value) {
    case "string":
      return JSON.stringify(cut(value, within.length === 0 ? textCharsMax : innerCharsMax));
    case "bigint":
      return `${value}n`;
    case "function":
      return `function ${value.name}`.trimEnd();
    case "object":
      return value === null ? "null" : printObject(value, within);
    default:
      return String(value);
  }
}

function printObject(value: object, within: readonly object[]): string {
  if (within.includes(value)) return "(itself)";
  if (isErrorLike(value)) return `${textOf(read(value, "name"))}: ${textOf(read(value, "message"))}`;
  if (value instanceof Date || isTemporal(value)) return String(value);
  if (within.length >= depthMax) return "…";
  const inside = [...within, value];
  if (Array.isArray(value)) return `[${listed(value, (inner) => print(inner, inside))}]`;
  if (value instanceof Map || value instanceof Set) return `${kindOf(value)} ${print([...value], within)}`;
  const own = Object.keys(value);
  const names = own.length > 0 ? own : inheritedFields.filter((name) => read(value, name) !== undefined);
  const entries = listed(names, (name) => `${name}: ${print(read(value, name), inside)}`);
  const kind = kindOf(value);
  return `${kind === "Object" || kind === "" ? "" : `${kind} `}{${entries}}`;
}

function kindOf(value: object): string {
  return textOf(read(read(value, "constructor"), "name"));
}

function listed<T>(items: readonly T[], text: (item: T) => string): string {
  const shown = items.slice(0, entriesMax).map(text);
  if (items.length > entriesMax) shown.push(`and ${items.length - entriesMax} more`);
  return shown.join(", ");
}

/** Reads a field of any value. Returns `undefined` if its getter throws. */
function read(from: unknown, name: string): unknown {
  try {
    return (from as { readonly [name: string]: unknown } | undefined)?.[name];
  } catch {
    return undefined;
  }
}

function textOf(value: unknown): string {
  return typeof value === "string" ? value : "";
}

/** Truncates a long text, and says how many characters were omitted. */
function cut(text: string, charsMax: number): string {
  if (text.length <= charsMax) return text;
  return `${text.slice(0, charsMax)}… (${text.length - charsMax} more characters)`;
}

function guarded(text: () => string): string {
  try {
    return text();
  } catch {
    // For example, a proxy whose traps all throw.
    return "a value that cannot be displayed";
  }
}
