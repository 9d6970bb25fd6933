/**
 * Waits until nothing that a task's functions have started can still emit, write or count: a promise that was not awaited
 * must be found before the task is reported done, since the result lacks what it does.
 *
 * Intuition: there are two questions, and a "no" to either is certain. Does anything keep the event loop open that was not
 * there before user code ran? Only that can call user code again. And can anything still reach the task's `emit` and
 * context? They share one object, so the garbage collector knows. The second question is asked only after a "yes" to the
 * first: a database connection that stays open costs a collection at the end of a task, and most jobs nothing.
 *
 * After two "yes" some user code goes on, most likely. But it may also be a connection that stays open in a program that
 * keeps `emit` in a variable, and nobody can tell the two apart; so the wait has an end.
 */
import { type Backoff, backoffMs } from "@fanfold/job";

/** A service that takes longer is rare; a program that waits here for nothing has to bear it, once. */
const waitMsMax = 10_000;
const polling: Backoff = { firstMs: 5, maxMs: 250 };
/**
 * Share of the time that collections may take where nothing is open but connections that were found harmless: a program with
 * a large heap and short tasks would wait for little else.
 */
const timeShareMost = 0.05;
/** Kinds of resources that stay open while nobody uses them. */
const lasting = /^(?:(?:TCPSocket|TCPServer|TLS|Pipe|PipeServer|Process|UDP|TTY)Wrap|MessagePort)$/i;

export interface PendingWorkParts {
  elapsedMs(): number;
  pause(delayMs: number): Promise<void>;
  /** What keeps the event loop alive, by kind; as `process.getActiveResourcesInfo()`. */
  resources(): readonly string[];
  collectGarbage(): void;
}

export interface Wait {
  /** Alive as long as something can reach it. */
  readonly reach: WeakRef<object>;
  readonly signal: AbortSignal;
  /** Called now and then while it takes long. */
  onWaiting(): void;
  /** Called once in the life of a process, when it took too long. */
  onGivenUp(): void;
}

export class PendingWork {
  readonly #parts: PendingWorkParts;
  #own: Counts | undefined;
  /** Once it was in vain, this program is one of those that need no wait. */
  #isInVain = false;
  /** Connections that were open when nothing could reach a task any more. */
  #harmless: Counts = new Map();
  #restsUntilMs = 0;

  constructor(parts: PendingWorkParts) {
    this.#parts = parts;
  }

  /**
   * To be called before any user code has run, and again before each task: of what was there at first, the process may have closed
   * something since, such as the timer of a test.
   */
  begin(): void {
    const open = countsOf(this.#parts.resources());
    const before = this.#own;
    this.#own =
      before === undefined
        ? open
        : new Map([...before].map(([kind, count]) => [kind, Math.min(count, open.get(kind) ?? 0)]));
  }

  /** Resolves when nothing of the task can come any more, or when that took too long to wait for. */
  async ended({ reach, signal, onWaiting, onGivenUp }: Wait): Promise<void> {
    const { elapsedMs, pause } = this.#parts;
    const startMs = elapsedMs();
    if (this.#isInVain || !this.#isBusy()) return;
    if (startMs < this.#restsUntilMs && !this.#isBusy(this.#harmless)) return;
    // What a weak reference was made of, or looked at through it, is kept until the turn ends.
    await pause(0);
    for (let polls = 0; this.#isBusy(); polls += 1) {
      this.#collect();
      if (reach.deref() === undefined || signal.aborted) return;
      if (elapsedMs() - startMs >= waitMsMax) {
        this.#isInVain = true;
        onGivenUp();
        return;
      }
      await pause(backoffMs(polling, polls));
      onWaiting();
    }
  }

  #collect(): void {
    const startMs = this.#parts.elapsedMs();
    this.#parts.collectGarbage();
    const endMs = this.#parts.elapsedMs();
    this.#restsUntilMs = endMs + (endMs - startMs) / timeShareMost;
    this.#harmless = countsOf(this.#parts.resources().filter((kind) => lasting.test(kind)));
  }

  /** Whether more is open than the process's own resources, or than `known` of a kind. */
  #isBusy(known: Counts = new Map()): boolean {
    for (const [kind, count] of countsOf(this.#parts.resources()))
      if (count > Math.max(this.#own?.get(kind) ?? 0, known.get(kind) ?? 0)) return true;
    return false;
  }
}

type Counts = ReadonlyMap<string, number>;

function countsOf(resources: readonly string[]): Counts {
  const counts = new Map<string, number>();
  for (const kind of resources) counts.set(kind, (counts.get(kind) ?? 0) + 1);
  return counts;
}
