/** The two ends of a link whose messages have long lists. `frames/pages.ts` of package `protocol` describes the pages. */
import { FanfoldError } from "@fanfold/job";
import { defaultLane, type MessageCodec, type Page, PageJoiner, splitPages } from "@fanfold/protocol";
import type { Link, LinkHandlers } from "../ports.js";

export interface PagingOptions<Out> {
  readonly codec: Pick<MessageCodec<unknown, Out>, "sentLists" | "laneOf">;
  /** With a clock, a lane sends one page per turn of the event loop, because encoding a long list takes long. */
  readonly clock?: { after(delayMs: number, call: () => void): unknown };
  /** Called for a message that is too large all the same, and was not sent. Default: the link is closed. */
  onTooLarge?(message: Out, error: FanfoldError): void;
}

/** A message that waits in its lane, and how many of its pages were sent. */
interface Waiting<Out> {
  readonly message: Out;
  readonly pages: readonly Page[];
  readonly rest: Out;
  sent: number;
}

/** Sends the long lists of messages in pages. The messages of a lane keep their order. */
export class PagedLink<Out> implements Link<Out> {
  readonly #link: Link<Out>;
  readonly #options: PagingOptions<Out>;
  readonly #lanes = new Map<string, Waiting<Out>[]>();

  constructor(link: Link<Out>, options: PagingOptions<Out>) {
    this.#link = link;
    this.#options = options;
  }

  send(message: Out): void {
    const { codec } = this.#options;
    let waiting: Waiting<Out>;
    try {
      waiting = { message, ...splitPages(message, codec.sentLists ?? []), sent: 0 };
    } catch (error) {
      this.#refuse(message, error);
      return;
    }
    const lane = codec.laneOf?.(message) ?? defaultLane;
    const queue = this.#lanes.get(lane);
    if (queue !== undefined) queue.push(waiting);
    else if (waiting.pages.length === 0) this.#sendNext(waiting);
    else {
      this.#lanes.set(lane, [waiting]);
      this.#drain(lane, this.#options.clock);
    }
  }

  #drain(lane: string, clock: PagingOptions<Out>["clock"]): void {
    const queue = this.#lanes.get(lane) ?? [];
    for (let next = queue[0]; next !== undefined && this.isOpen; next = queue[0]) {
      if (this.#sendNext(next)) queue.shift();
      else if (clock !== undefined) {
        clock.after(0, () => this.#drain(lane, clock));
        return;
      }
    }
    this.#lanes.delete(lane);
  }

  /** Sends the next page, or else the rest. Returns whether the message is done with. */
  #sendNext(waiting: Waiting<Out>): boolean {
    const { message, pages, rest, sent } = waiting;
    try {
      this.#link.send((pages[sent] as Out | undefined) ?? rest);
    } catch (error) {
      // Otherwise the receiver would add the pages that it has got to a later message.
      for (const page of pages.slice(0, sent))
        this.#link.send({ ...page, items: page.items.slice(0, 0) } as Out);
      this.#refuse(message, error);
      return true;
    }
    waiting.sent += 1;
    return sent === pages.length;
  }

  #refuse(message: Out, error: unknown): void {
    if (!(error instanceof FanfoldError) || error.code !== "LIMIT_EXCEEDED") throw error;
    if (this.#options.onTooLarge === undefined) this.#link.close(error.message);
    else this.#options.onTooLarge(message, error);
  }

  close(reason: string): void {
    this.#drain(defaultLane, undefined);
    this.#link.close(reason);
  }

  cut(reason: string): void {
    this.#link.cut(reason);
  }

  pendingBytes(lane?: string): number {
    return this.#link.pendingBytes(lane);
  }

  drained(bytesMax: number): Promise<void> {
    return this.#link.drained(bytesMax);
  }

  get bufferedBytes(): number {
    return this.#link.bufferedBytes;
  }

  get receivedBytes(): number {
    return this.#link.receivedBytes;
  }

  get transferredBytes(): number {
    return this.#link.transferredBytes;
  }

  get isOpen(): boolean {
    return this.#link.isOpen;
  }

  get isExposed(): boolean {
    return this.#link.isExposed === true;
  }
}

/**
 * Returns handlers that join pages, and pass whole messages on.
 *
 * @param close closes the link, if the peer sends more items than any list may have
 */
export function joiningPages<In>(
  { receivedLists = [] }: Pick<MessageCodec<In, never>, "receivedLists">,
  handlers: LinkHandlers<In>,
  close: (reason: string) => void,
): LinkHandlers<In | Page> {
  const joiner = new PageJoiner(receivedLists);
  return {
    ...handlers,
    onMessage: (message) => {
      let whole: In | undefined;
      try {
        whole = joiner.add<In>(message);
      } catch (error) {
        close(FanfoldError.from(error, "MESSAGE_INVALID").message);
      }
      if (whole !== undefined) handlers.onMessage(whole);
    },
  };
}
