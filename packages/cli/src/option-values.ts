/** Parses the values of command-line options. */
import {
  FanfoldError,
  type GuessOptions,
  guess,
  msOfDuration,
  type Resources,
  resourcesOf,
  valueOfLiteral,
} from "@fanfold/job";
import { InvalidArgumentError } from "commander";

const unitBytes: Readonly<Record<string, number>> = {
  "": 1,
  k: 1024,
  m: 1024 ** 2,
  g: 1024 ** 3,
  t: 1024 ** 4,
};

/** Parses a size such as `65536`, `64K`, `256M` or `1.5G` (also `KiB`, `MB` …). Units are powers of 1024. */
export function parseBytes(text: string): number {
  const match = /^(\d+(?:\.\d+)?)\s*([kmgt]?)(?:i?b)?$/i.exec(text.trim());
  const bytes =
    match === null ? Number.NaN : Number(match[1]) * (unitBytes[(match[2] ?? "").toLowerCase()] ?? 1);
  if (!Number.isFinite(bytes) || bytes < 1 || bytes > Number.MAX_SAFE_INTEGER) {
    throw new InvalidArgumentError("It must be a size in bytes, such as 65536, 64K, 256M or 1G.");
  }
  return Math.floor(bytes);
}

export function parseWhole(text: string, least = 1): number {
  const value = Number(text);
  if (!/^\d+$/.test(text.trim()) || !Number.isSafeInteger(value) || value < least) {
    throw new InvalidArgumentError(`It must be a whole number of at least ${least}.`);
  }
  return value;
}

/**
 * Parses a duration such as `500ms`, `30s`, `10m`, `2h` or `7d` into milliseconds. A bare number means
 * seconds.
 */
export function parseDuration(text: string, least = 1): number {
  const ms = Math.round(msOfDuration(text, "s"));
  if (!Number.isSafeInteger(ms) || ms < least) {
    throw new InvalidArgumentError("It must be a time, such as 500ms, 30s, 10m, 2h or 7d.");
  }
  return ms;
}

/** Collects `name=value` words; the value may hold further `=`. */
export function collectParam(text: string, before: Readonly<Record<string, string>>): Record<string, string> {
  const at = text.indexOf("=");
  const name = text.slice(0, at).trim();
  if (at < 1 || name === "" || name === "__proto__") {
    throw new InvalidArgumentError("It must have the form name=value.");
  }
  return { ...before, [name]: text.slice(at + 1) };
}

/** Collects `name=file` words by input name. A name may be given several times. */
export function collectFiles(
  text: string,
  before: Readonly<Record<string, readonly string[]>>,
): Record<string, readonly string[]> {
  const [[name, files] = ["", ""]] = Object.entries(collectParam(text, {}));
  return { ...before, [name]: [...(before[name] ?? []), files] };
}

/**
 * Parses resources such as `gpu=1,ssd`, and adds them to those of earlier uses of the option. A label without an
 * amount, such as `ssd`, gets the amount `perLabel`.
 */
export function collectResources(text: string, before: Resources | undefined, perLabel: number): Resources {
  const entries = text.split(",").map((word) => {
    const [name = "", ...values] = word.trim().split("=");
    return [name, values.length === 0 ? true : values.join("=")];
  });
  try {
    return { ...before, ...resourcesOf(Object.fromEntries(entries), perLabel) };
  } catch (error) {
    throw new InvalidArgumentError((error as Error).message);
  }
}

/** Collects the words of an option that may be repeated. */
export function collectWord(text: string, before: readonly string[] = []): string[] {
  return [...before, text];
}

/** Adds names, separated by commas, to those that earlier uses of the option gave. */
export function collectNames(text: string, before: readonly string[] = []): string[] {
  const names = text
    .split(",")
    .map((name) => name.trim())
    .filter((name) => name !== "");
  if (names.length === 0)
    throw new InvalidArgumentError("It must be one or more names, separated by commas.");
  return [...before, ...names];
}

export function parseHttpUrl(text: string): string {
  if (URL.canParse(text) && /^https?:$/.test(new URL(text).protocol)) return text;
  throw new InvalidArgumentError("It must be an http:// or https:// URL.");
}

export function collectUrls(text: string): string[] {
  const urls = text
    .split(",")
    .map((url) => url.trim())
    .filter((url) => url !== "");
  if (urls.length === 0) throw new InvalidArgumentError("It must be one or more URLs, separated by commas.");
  const bad = urls.find((url) => !URL.canParse(url.includes("://") ? url : `ws://${url}`));
  if (bad === undefined) return urls;
  throw new InvalidArgumentError(
    `${bad} is not a valid address: use host:port, such as a.example:7101 or [::1]:7101.`,
  );
}

export interface Address {
  readonly host: string;
  readonly port: number;
}

/** The default listening addresses. They are compared by identity to tell whether `--listen` was given. */
export const defaultListen: Readonly<Record<"coordinator" | "worker", Address>> = {
  coordinator: { host: "127.0.0.1", port: 7101 },
  worker: { host: "127.0.0.1", port: 0 },
};

export function urlOf({ host, port }: Address): string {
  return `ws://${host.includes(":") ? `[${host}]` : host}:${port}`;
}

/** Parses `host:port`, `[::1]:port`, or a bare port, which means loopback. */
export function parseListen(text: string): Address {
  const match = /^(?:\[([^\]]+)\]:|([^:]+):|:)?(\d{1,5})$/.exec(text.trim());
  const port = Number(match?.[3]);
  if (match === null || port > 65_535)
    throw new InvalidArgumentError("It must have the form host:port, such as 127.0.0.1:7101 or [::1]:7101.");
  return { host: match[1] ?? match[2] ?? "127.0.0.1", port };
}

/** The characters are restricted because ids appear in file names and logs. */
const replicaIdPattern = /^[A-Za-z0-9_][A-Za-z0-9._-]{0,99}$/;

export function parseReplicaId(text: string): string {
  if (replicaIdPattern.test(text)) return text;
  throw new InvalidArgumentError("It must be 1 to 100 letters, digits, '.', '_' or '-'.");
}

/** Parses `a=127.0.0.1:7101,b=127.0.0.1:7102`: the id and address of every replica, without duplicates. */
export function parsePeers(text: string): ReadonlyMap<string, string> {
  const peers = new Map<string, string>();
  for (const part of text.split(",").map((each) => each.trim())) {
    const at = part.indexOf("=");
    const [id, address] = [part.slice(0, Math.max(at, 0)), part.slice(at + 1)];
    if (!replicaIdPattern.test(id) || address === "")
      throw new InvalidArgumentError(`"${part}" does not have the form id=host:port.`);
    const url = urlOf(parseListen(address));
    if (!URL.canParse(url)) throw new InvalidArgumentError(`${address} is not a valid address.`);
    if (peers.has(id)) throw new InvalidArgumentError(`${id} is listed twice.`);
    if ([...peers.values()].includes(url)) throw new InvalidArgumentError(`${address} is listed twice.`);
    peers.set(id, url);
  }
  return peers;
}

/** Parses `5%` or `0.05` into a fraction that is at least 0 and less than 1. */
export function parseShare(text: string): number {
  const match = /^(\d+(?:\.\d+)?)(%?)$/.exec(text.trim());
  const share = match === null ? Number.NaN : Number(match[1]) / (match[2] === "%" ? 100 : 1);
  if (!(share >= 0 && share < 1))
    throw new InvalidArgumentError("It must be a percentage or fraction, such as 5% or 0.05.");
  return share;
}

export interface TaskName {
  readonly stage: string;
  readonly task: number;
}

/** Parses a task name such as `map.3` or `reduce.0`. The stage may also be a number, as in `1.3`. */
export function parseTaskName(text: string): TaskName {
  const match = /^([\p{L}\d](?:.*[^.:/-])?)[.:/-](\d{1,9})$/u.exec(text.trim());
  if (match === null) {
    const message = `A task is identified by stage and number, such as map.3 or reduce.0, or "count.0" in a pipeline, not ${JSON.stringify(text)}.`;
    throw new FanfoldError("USAGE", message);
  }
  return { stage: match[1] ?? "", task: Number(match[2]) };
}

/** Parses the argument of `guess()`, or a whole call as messages print it. */
export function parseGuess(text: string): GuessOptions {
  const options = valueOfLiteral(text.replace(/^\s*guess\((.*)\)\s*$/s, "$1"));
  if (typeof options !== "object" || options === null || Array.isArray(options))
    throw new InvalidArgumentError(`It must be an object, as in '{ fields: { zip: "string" } }'.`);
  try {
    return guess(options).guess;
  } catch (error) {
    throw new InvalidArgumentError((error as Error).message);
  }
}
