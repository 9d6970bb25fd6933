/**
 * Keeps the last lines that a process wrote to standard error, to quote them when it has died. Of V8's crash report
 * it keeps only the reason.
 */

/** How many lines are quoted. */
const quotedLinesMax = 5;
/** Lines of V8's crash report that do not help the user: its last garbage collections and its own stack. */
const noise = /^(\s*|\s*\d+: 0x[0-9a-f]+ .*|\[\d+:0x[0-9a-f]+\] .*|<--- .* --->|-+ Native stack trace -+)$/;
const fatal = /^(?:FATAL ERROR|#\s+Fatal error|abort:)/;
/** When V8 aborts, it prints the variables of each function on the stack, and so the user's rows and secrets. */
const [dumpStart, dumpEnd] = [/^==== JS stack trace =+$/, /^={21}$/];

export class StderrTail {
  #lines: string[] = [];
  #fatal: string | undefined;
  #isInDump = false;

  /** Returns whether the line may be shown. */
  add(line: string): boolean {
    if (this.#isInDump || dumpStart.test(line)) {
      this.#isInDump = !dumpEnd.test(line);
      return false;
    }
    if (fatal.test(line)) this.#fatal = line;
    if (!noise.test(line)) this.#lines = [...this.#lines, line].slice(-quotedLinesMax);
    return true;
  }

  /** Returns the latest lines, starting with the reason if it is not among them. */
  get text(): string {
    const isMissing = this.#fatal !== undefined && !this.#lines.includes(this.#fatal);
    return [...(isMissing ? [this.#fatal] : []), ...this.#lines].join("\n");
  }
}
