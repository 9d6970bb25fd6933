/** Shows a job's parameters as text. Values that look like secrets are hidden, because pages are often shown to others. */
import { inspect } from "node:util";
import type { ParamsView } from "@fanfold/protocol";
import { decodeParams } from "@fanfold/worker";

/** The maximum size of parameters that are shown. Decoding larger ones would delay the coordinator. */
const bytesMax: number = 1024 * 1024;
const shownMax = 100;
const charsMax = 500;
const depthMax = 3;
const secretName =
  /passw(?:or)?d|secret|token(?!s|iz)|credential|authorization|(?:api|access|private)[-_]?key/i;
const hidden = "(hidden)";

export function paramsView(encoded: unknown): ParamsView {
  const value = decoded(encoded);
  if (value === undefined) return { params: [], isComplete: false };
  const entries = isRecord(value) ? Object.entries(value) : [["params", value] as const];
  const params = entries.slice(0, shownMax).map(([name, each]) => ({
    name: clipped(name),
    value: clipped(textOf(redacted(name, each, 0))),
  }));
  return { params, isComplete: entries.length <= shownMax };
}

function decoded(encoded: unknown): unknown {
  if (!(encoded instanceof Uint8Array) || encoded.length > bytesMax) return undefined;
  try {
    return decodeParams(encoded) ?? {};
  } catch {
    // The parameters cannot be decoded. The job's tasks report that error.
    return undefined;
  }
}

function redacted(name: string, value: unknown, depth: number): unknown {
  if (secretName.test(name)) return hidden;
  if (typeof value === "string") return redactedText(value.slice(0, 4 * charsMax));
  if (depth > depthMax) return value;
  if (Array.isArray(value)) return value.map((each) => redacted("", each, depth + 1));
  if (value instanceof Map)
    return new Map([...value].map(([key, each]) => [key, redacted(String(key), each, depth + 1)]));
  if (!isRecord(value)) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, each]) => [key, redacted(key, each, depth + 1)]),
  );
}

/** Hides the password of a URL, and secrets in its query or in a connection string. */
function redactedText(text: string): string {
  return text
    .replace(/(:\/\/[^\s:/@]*:)[^\s/]*@/g, `$1${hidden}@`)
    .replace(/(?<![\w-])([\w-]+)=[^\s&;]+/g, (pair, name: string) =>
      secretName.test(name) ? `${name}=${hidden}` : pair,
    );
}

function textOf(value: unknown): string {
  return typeof value === "string"
    ? value
    : inspect(value, { depth: depthMax, breakLength: Infinity, compact: true });
}

function clipped(text: string): string {
  return text.length > charsMax ? `${text.slice(0, charsMax)}…` : text;
}

function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return (
    typeof value === "object" &&
    value !== null &&
    [Object.prototype, null].includes(Object.getPrototypeOf(value))
  );
}
