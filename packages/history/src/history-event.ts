/** Events of the history, each with one line of text for display. */
import { eventTextMax } from "./limits.js";

export type EventLevel = "info" | "warn" | "error";

export interface HistoryEvent {
  /**
   * The id has the form `index.n`. `index` is the log index of the command that caused or preceded the event,
   * and `n` is a counter. Events from the log have the same id on every replica, so a reader can switch
   * replicas.
   */
  readonly id: string;
  readonly atMs: number;
  readonly kind: string;
  readonly level: EventLevel;
  readonly jobId: string | null;
  readonly text: string;
  /** Set if the event concerns one attempt. */
  readonly attempt?: {
    readonly stage: number;
    readonly task: number;
    readonly attempt: number;
    readonly worker: string;
  };
}

/** A bounded list, newest last. */
export class EventList {
  readonly #max: number;
  readonly #events: HistoryEvent[] = [];
  dropped = 0;

  constructor(max: number) {
    this.#max = max;
  }

  add(event: HistoryEvent): void {
    this.#events.push({ ...event, text: event.text.slice(0, eventTextMax) });
    if (this.#events.length <= this.#max) return;
    this.#events.shift();
    this.dropped += 1;
  }

  all(): readonly HistoryEvent[] {
    return this.#events;
  }
}

/** Compares two event ids in log order. */
export function compareEventIds(a: string, b: string): number {
  const [aIndex, aNumber] = partsOf(a);
  const [bIndex, bNumber] = partsOf(b);
  return aIndex - bIndex || aNumber - bNumber;
}

export function isEventId(text: string): boolean {
  return /^\d{1,15}\.\d{1,9}$/.test(text);
}

function partsOf(id: string): [number, number] {
  const [index = "0", number = "0"] = id.split(".");
  return [Number(index), Number(number)];
}
