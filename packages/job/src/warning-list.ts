/** Warnings as values, and the list that tasks, runs and jobs keep of them. */
import { hideQueries } from "./errors/without-query.js";
import { type StoredWarning, warningOf } from "./upgrade-warnings.js";
import type { WarningCode } from "./warning-codes.js";

export interface Warning {
  readonly code: WarningCode;
  readonly text: string;
  /** Only the first warning of a topic is kept. Set it if the text differs between files or tasks. Default: the text. */
  readonly topic?: string | undefined;
}

export type Warn = (warning: Warning) => void;

export function withCode(code: WarningCode, texts: readonly string[]): Warning[] {
  return texts.map((text) => ({ code, text }));
}

/** Returns a function that puts `prefix` before the text of each warning. */
export function withPrefix(prefix: string, warn: Warn | undefined): Warn {
  // The `warn` of a reader has further members.
  return Object.assign((warning: Warning) => warn?.({ ...warning, text: prefix + warning.text }), warn);
}

/** Warnings as results and specs have them: a list of texts, and the code of each. */
export interface WarningTexts {
  readonly warnings?: readonly string[] | undefined;
  readonly warningCodes?: readonly string[] | undefined;
}

export function textsOf(warnings: readonly Warning[]): { warnings: string[]; warningCodes: WarningCode[] } {
  return {
    warnings: warnings.map(({ text }) => hideQueries(text)),
    warningCodes: warnings.map(({ code }) => code),
  };
}

export function warningsIn({ warnings = [], warningCodes }: WarningTexts): Warning[] {
  return warnings.map((text, n) => warningOf({ code: warningCodes?.[n], text }));
}

/** Returns the line that a terminal shows. */
export function warningLine({ code, text }: Pick<Warning, "code" | "text">): string {
  return `warning: ${hideQueries(text)} [${code}]`;
}

/** How many warnings of each code are kept with their texts, and how many are counted. */
const warningsMax = { shown: 50, counted: 1_000 } as const;
/** Warnings are logged, and may quote the values of rows. */
const charsMax = 4_000;

/** Keeps the first warning of each topic. The limits are per code, so that many of one kind cannot hide another. */
export class WarningList {
  readonly #kept = new Map<string, Warning>();
  readonly #counts = new Map<WarningCode, number>();

  constructor(stored: Iterable<StoredWarning> = []) {
    for (const each of stored) this.add(each);
  }

  /** Returns whether the warning is new, and within the limit of those that are shown. */
  add(stored: StoredWarning): boolean {
    const { code, text, topic } = warningOf(stored);
    const [key, count] = [keyOf({ code, text, topic }), this.#counts.get(code) ?? 0];
    if (this.#kept.has(key) || count === warningsMax.counted) return false;
    const isShown = count < warningsMax.shown && text !== "";
    this.#counts.set(code, count + 1);
    const isPlain = topic === undefined && isShown && text.length <= charsMax;
    this.#kept.set(key, {
      code,
      text: isShown ? text.slice(0, charsMax) : "",
      ...(!isPlain && { topic: key }),
    });
    return isShown;
  }

  delete(warning: Warning): void {
    if (this.#kept.delete(keyOf(warning)))
      this.#counts.set(warning.code, this.#counts.get(warning.code)! - 1);
  }

  /** The entries for another list or a snapshot. Those that are only counted have no text. */
  get stored(): Warning[] {
    return [...this.#kept.values()];
  }

  /** The warnings for people. For each code beyond its limit, one at the end counts the rest. */
  get shown(): Warning[] {
    return [...this.stored.filter(({ text }) => text !== ""), ...this.rest];
  }

  get rest(): Warning[] {
    return [...this.#counts].flatMap(([code, count]) => {
      const rest = this.stored.filter((each) => each.code === code && each.text === "").length;
      const more = `${count === warningsMax.counted ? "At least " : ""}${rest} more`;
      return rest === 0
        ? []
        : { code, text: `${more} ${rest === 1 ? "warning has" : "warnings have"} this code.` };
    });
  }
}

const hashed = /^#[0-9a-z]+\.[0-9a-z]+$/;

/** A topic may be as long as a text, so it is stored as a hash. */
function keyOf({ code, text, topic = text }: Warning): string {
  if (hashed.test(topic)) return topic;
  let [a, b] = [0x811c9dc5, 0];
  for (const character of `${code} ${topic}`) {
    a = Math.imul(a ^ character.codePointAt(0)!, 0x01000193);
    b = (Math.imul(b, 31) + character.codePointAt(0)!) | 0;
  }
  return `#${(a >>> 0).toString(36)}.${(b >>> 0).toString(36)}`;
}
