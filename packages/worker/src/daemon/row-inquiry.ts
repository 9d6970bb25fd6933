/**
 * Decides what follows when a process dies in a task that can give up single rows. The attempt starts again in a
 * new process, which tests the rows that were in progress. A row is guilty once it has been the only one in
 * progress at two deaths, so neither a lost machine nor one stray signal costs a row. The leader sees none of this.
 */
import type { Death, RowNote } from "@fanfold/dataflow";
import type { Stage } from "@fanfold/job";
import type { RowFindings } from "@fanfold/protocol";
import type { ExecutorEnd } from "../pool/executor-end.js";

/** After this many deaths in a row that no row is guilty of, the attempt fails, and another worker may try. */
const vainDeathsMax = 5;
/** The time beyond a call's timeout in which a process that is merely busy ends the call itself. */
const timeoutGraceMs = 1_000;
const printedCharsMax = 300;
/** The stack that Node prints at an abort. Its temporary paths would make the text of a row's error differ between runs. */
const abortTrace = /^\s*\d+: |^-+ JavaScript stack trace -+$/;

interface InquiredTask {
  readonly pipeline?: { readonly stage: Pick<Stage, "makesCalls"> } | undefined;
  readonly options: { readonly skipBadRecords?: number | undefined };
}

export class RowInquiry {
  deaths = 0;
  readonly #isAsync: boolean;
  readonly #suspects = new Set<string>();
  /** The rows that have been the only one in progress at a death. */
  readonly #lone = new Set<string>();
  readonly #guilty = new Map<string, Death>();
  #latest: string | undefined;
  #vainDeaths = 0;
  #seen: { readonly text: string; readonly sinceMs: number } | undefined;
  /** The timeout for which the process is being killed. */
  #exceededMs: number | undefined;

  private constructor(isAsync: boolean) {
    this.#isAsync = isAsync;
  }

  /** Returns `undefined` if a bad row would fail the task anyway, and the leader's retries can name it. */
  static of({ pipeline, options }: InquiredTask): RowInquiry | undefined {
    const isAsync = pipeline?.stage.makesCalls === true;
    return isAsync || (options.skipBadRecords ?? 0) > 0 ? new RowInquiry(isAsync) : undefined;
  }

  get findings(): RowFindings {
    return {
      deaths: this.deaths,
      suspects: this.#isAsync ? [...this.#suspects] : this.#latest === undefined ? [] : [this.#latest],
      guilty: [...this.#guilty].map(([id, death]) => ({ id, ...death })),
    };
  }

  /** Returns whether `isBlocked` needs the notes of a process that has been silent for this long. */
  needsNotes(silentMs: number): boolean {
    return this.#isAsync && silentMs >= timeoutGraceMs;
  }

  /**
   * Returns whether calls have blocked the process beyond their timeout: it is silent, and no call has begun or
   * ended. Call it regularly.
   */
  isBlocked(read: () => readonly RowNote[] | undefined, silentMs: number, nowMs: number): boolean {
    const notes = this.needsNotes(silentMs) ? read() : undefined;
    const timeoutMs = notes?.[0]?.timeoutMs;
    const text = timeoutMs === undefined ? undefined : JSON.stringify(notes);
    if (text !== this.#seen?.text) this.#seen = text === undefined ? undefined : { text, sinceMs: nowMs };
    if (timeoutMs === undefined || nowMs - this.#seen!.sinceMs < timeoutMs) return false;
    this.#exceededMs = timeoutMs;
    return true;
  }

  /** The timeout for which the process was killed, if it was. */
  get exceededMs(): number | undefined {
    return this.#exceededMs;
  }

  /** Takes the notes of a process that has died, and returns whether the attempt is to start again. */
  died(notes: readonly RowNote[] | undefined, end: Omit<ExecutorEnd, "details">): boolean {
    const ids = new Set(notes?.flatMap((note) => note.ids));
    const [exceededMs, wasTraced] = [this.#exceededMs, this.#isAsync || this.deaths > 0];
    this.#exceededMs = this.#seen = undefined;
    this.deaths += 1;
    if (notes === undefined || (ids.size === 0 && wasTraced)) return false;
    const lone = ids.size === 1 ? [...ids][0] : undefined;
    // Other tasks repeat the rows before the suspect, whose leaks may be to blame.
    const isFair = this.#isAsync || notes[0]?.isTest === true;
    if (lone !== undefined && isFair && this.#lone.has(lone) && !this.#guilty.has(lone)) {
      this.#guilty.set(lone, deathOf(end, exceededMs));
      this.#suspects.delete(lone);
      [this.#latest, this.#vainDeaths] = [undefined, 0];
      return true;
    }
    // Calls that time out may use up the thread pool again and again, while the task gets on.
    if (exceededMs === undefined || [...ids].every((id) => this.#suspects.has(id))) this.#vainDeaths += 1;
    for (const id of ids) this.#suspects.add(id);
    if (lone !== undefined) this.#lone.add(lone);
    this.#latest = lone;
    return this.#vainDeaths < vainDeathsMax;
  }
}

function deathOf({ how, printed, silentMs }: Omit<ExecutorEnd, "details">, exceededMs?: number): Death {
  if (exceededMs !== undefined)
    return {
      code: "TASK_STALLED",
      what: `blocked its process for more than its timeout of ${exceededMs} ms`,
    };
  if (silentMs !== undefined)
    return { code: "TASK_STALLED", what: `showed no progress for ${Math.round(silentMs / 100) / 10} s` };
  const lines = printed.split("\n").filter((line) => line.trim() !== "" && !abortTrace.test(line));
  const last = lines.at(-1)?.trim().slice(0, printedCharsMax) ?? "";
  const after = last === "" ? "" : ` after it printed ${JSON.stringify(last)}`;
  return { code: "EXECUTOR_EXITED", what: `crashed its process, which ${how}${after}` };
}
