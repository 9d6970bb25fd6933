/**
 * Hides the values of secrets in texts. A text may hold only a part of a value, because lines and errors are cut to a
 * length and a value may have several lines. So every run of `runChars` characters that occurs in a value is hidden.
 */
import { inspect } from "node:util";

const runChars = 12;
const hidden = "***";

export class SecretMask {
  /** Each run of `runChars` characters, and the shorter values in full, by their lengths. */
  readonly #runs = new Map<number, Set<string>>();

  constructor(values: readonly string[]) {
    const forms = values.flatMap((value) => [
      value.trim(),
      JSON.stringify(value).slice(1, -1),
      // A row in an error is printed by `inspect`, whose escapes depend on the other quotes in the text.
      ...['"', "\"'`"].map((quotes) =>
        inspect(value + quotes, { breakLength: Infinity }).replace(/^.|"(?:\\'`)?.$/g, ""),
      ),
      encodeURIComponent(Buffer.from(value).toString()),
      encodeURI(Buffer.from(value).toString()),
      String(new URLSearchParams({ "": value })).slice(1),
    ]);
    for (const form of forms.filter((each) => each !== "")) {
      const length = Math.min(runChars, form.length);
      const runs = this.#runs.getOrInsert(length, new Set());
      for (let at = 0; at + length <= form.length; at += 1) runs.add(form.slice(at, at + length));
    }
  }

  text(text: string): string {
    let masked = "";
    let hiddenUntil = -1;
    for (let at = 0; at < text.length; at += 1) {
      for (const [length, runs] of this.#runs) {
        if (!runs.has(text.slice(at, at + length))) continue;
        if (at > hiddenUntil) masked += hidden;
        hiddenUntil = Math.max(hiddenUntil, at + length);
      }
      if (at >= hiddenUntil) masked += text[at];
    }
    // A mask is longer than a very short value, and messages have limits.
    return masked.slice(0, Math.max(text.length, 1_000));
  }

  /** Masks the texts within plain data. */
  data<T>(value: T): T {
    if (typeof value === "string") return this.text(value) as T;
    if (Array.isArray(value)) return value.map((item: unknown) => this.data(item)) as T;
    if (typeof value !== "object" || value === null) return value;
    return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, this.data(item)])) as T;
  }
}
