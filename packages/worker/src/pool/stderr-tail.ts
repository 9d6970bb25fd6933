/**
 * Keeps the last lines that a process wrote to standard error, to quote them when it has died. Of V8's crash report
 * it keeps only the reason.
 */

/** How many lines are quoted. */
const quotedLinesMax = 5;
/** Lines of V8's crash report that do not help the user: its last garbage collections and its own stack. */
const noise = /^(\s*|\s*\d+: 0x[0-9a-f]+ .*|\[\d+:0x[0-9a-f]+\] .*|<--- .* --->|-+ Native stack trace -+)$/;
const fatal = /^(?:FATAL ERROR|#\s+Fatal error)\b/;

export class StderrTail {
  #lines: string[] = [];
  #fatal: string | undefined;

  add(line: string): void {
    if (fatal.test(line)) this.#fatal = line;
    if (!noise.test(line)) this.#lines = [...this.#lines, line].slice(-quotedLinesMax);
  }

  /** Returns the latest lines, starting with the reason if it is not among them. */
  get text(): string {
    const isMissing = this.#fatal !== undefined && !this.#lines.includes(this.#fatal);
    return [...(isMissing ? [this.#fatal] : []), ...this.#lines].join("\n");
  }
}
