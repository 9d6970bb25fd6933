/**
 * Maps real paths to simulated ones. The real files are in a temporary folder with a random name, and in the
 * user's checkout. But paths are hashed to place tasks, logged, and counted in bytes, so real paths would
 * make a seed behave differently in every folder. Messages that leave a worker or client therefore carry
 * simulated paths, which are mapped back on arrival. Coordinators see only simulated paths.
 */
import { existsSync } from "node:fs";
import { dirname } from "node:path";

/** Matches the first special character of a glob. */
const special = /[*?[\]{}()\\]/;

/** A message as plain data. */
type Fields = Record<string, unknown>;

export interface RealPlaces {
  /** The folder of the simulated hosts and of the output. */
  readonly dir: string;
  readonly jobFile: string;
  /** The job's inputs: files, folders and globs. */
  readonly inputs: readonly string[];
}

export class SimulatedPaths {
  readonly #jobDir: string;
  readonly #leaving: Replacement;
  readonly #entering: Replacement;
  /**
   * The modification times and inode numbers of the inputs, by real path. They differ between checkouts, and
   * would change the sizes of messages.
   */
  readonly #states = new Map<string, Fields>();

  constructor({ dir, jobFile, inputs }: RealPlaces) {
    const inputDirs = [...new Set(inputs.map(literalDir))];
    this.#jobDir = dirname(jobFile);
    const places: [string, string][] = [
      [dir, "/simulated/cluster"],
      [this.#jobDir, "/simulated/job"],
      ...inputDirs.map((inputDir, n): [string, string] => [inputDir, `/simulated/input-${n + 1}`]),
    ];
    // The root folder needs no mapping. A folder that is listed twice gets its last name.
    const named = new Map(places.filter(([real]) => real !== "/"));
    this.#leaving = new Replacement([...named]);
    this.#entering = new Replacement([...named].map(([real, simulated]) => [simulated, real]));
  }

  /** Returns a copy of a host's outgoing message with simulated paths. */
  leaving<T>(message: T): T {
    if (isPathless(message)) return message;
    return this.#translated(message, (text, name) => this.#left(text, name), this.#forget) as T;
  }

  /** Returns a copy of an incoming message with real paths. */
  entering<T>(message: T): T {
    if (isPathless(message)) return message;
    return this.#translated(message, (text) => this.#entering.of(text), this.#recall) as T;
  }

  #left(text: string, name: string): string {
    return this.#leaving.of(name === "stack" ? this.#jobFramesOf(text) : text);
  }

  /**
   * Keeps only the job's own frames of a stack, because the engine's location depends on how it was
   * installed.
   */
  #jobFramesOf(stack: string): string {
    const lines = stack.split("\n");
    return lines.filter((line) => !/^\s+at /.test(line) || line.includes(`${this.#jobDir}/`)).join("\n");
  }

  readonly #forget = (range: Fields): void => {
    const { modifiedMs, inode } = range;
    const state = inode === undefined ? { modifiedMs } : { modifiedMs, inode };
    this.#states.set(this.#entering.of(String(range["path"])), state);
    for (const name of Object.keys(state)) range[name] = 0;
  };

  readonly #recall = (range: Fields): void => {
    Object.assign(range, this.#states.get(String(range["path"])));
  };

  #translated(
    value: unknown,
    translate: (text: string, name: string) => string,
    onRange: (range: Fields) => void,
    name = "",
  ): unknown {
    if (typeof value === "string") return translate(value, name);
    if (typeof value !== "object" || value === null || ArrayBuffer.isView(value)) return value;
    if (Array.isArray(value)) return value.map((each) => this.#translated(each, translate, onRange, name));
    const copy: Fields = {};
    for (const [key, field] of Object.entries(value))
      copy[key] = this.#translated(field, translate, onRange, key);
    if ("modifiedMs" in copy && "path" in copy) onRange(copy);
    return copy;
  }
}

/** The most frequent types of messages, which contain no paths. */
const pathless: ReadonlySet<string> = new Set(["heartbeat", "snapshotSignal", "chunk"]);

function isPathless(message: unknown): boolean {
  const { type, request } = message as {
    readonly type?: string;
    readonly request?: { readonly type: string };
  };
  return request?.type === "describeCluster" || request?.type === "getJob" || pathless.has(type ?? "");
}

/** Replaces folders at the beginning of paths, anywhere in a text: errors name paths too. */
class Replacement {
  readonly #byPlace: ReadonlyMap<string, string>;
  readonly #pattern: RegExp;

  constructor(pairs: readonly (readonly [string, string])[]) {
    this.#byPlace = new Map(pairs);
    const places = [...this.#byPlace.keys()].sort((a, b) => b.length - a.length).map(RegExp.escape);
    // Match only whole folder names.
    this.#pattern = new RegExp(`(?:${places.join("|")})(?=$|[/\\s"':,;)])`, "g");
  }

  of(text: string): string {
    if (!text.includes("/")) return text;
    return text.replace(this.#pattern, (place) => this.#byPlace.get(place) ?? place);
  }
}

/**
 * Returns the folder that contains an input. The path below it is the user's choice, and the path above it
 * depends on the machine.
 */
function literalDir(input: string): string {
  const at = existsSync(input) ? -1 : input.search(special);
  return dirname(at < 0 ? input : `${input.slice(0, at)}x`);
}
