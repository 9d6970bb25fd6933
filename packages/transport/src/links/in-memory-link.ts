/**
 * A pair of links within one process. Messages still go through the codec, so anything that could not cross a
 * network fails here too. They arrive in order when `deliver` is called.
 */
import { FanfoldError } from "@fanfold/job";
import type { Codec, Link, LinkHandlers } from "../ports.js";

export interface InMemoryPair<A, B> {
  readonly left: Link<A>;
  readonly right: Link<B>;
  /** Delivers all queued messages, including those sent meanwhile, and returns their number. */
  deliver(): number;
}

/**
 * Links two sets of handlers: what `left` sends, `right`'s handlers receive, and the other way round. `wake` is called when there is
 * something to deliver, and not again before it was delivered.
 */
export function connectInMemory<A, B>(
  left: { readonly codec: Codec<B, A>; readonly handlers: LinkHandlers<B> },
  right: { readonly codec: Codec<A, B>; readonly handlers: LinkHandlers<A> },
  wake?: (deliver: () => void) => void,
): InMemoryPair<A, B> {
  const queue: (() => void)[] = [];
  const state = { isOpen: true, isAwake: false };
  const stayAwake = (): void => {
    state.isAwake = queue.length > 0;
    if (state.isAwake) wake?.(deliverPresent);
  };
  /**
   * Deliver only the messages that are queued now, so that two ends that keep answering each other cannot
   * block the process. If a handler throws, the remaining messages also wait for the next call.
   */
  const deliverPresent = (): void => {
    try {
      for (let count = queue.length; count > 0; count -= 1) queue.shift()!();
    } finally {
      stayAwake();
    }
  };
  const enqueue = (call: () => void): void => {
    queue.push(call);
    if (!state.isAwake) stayAwake();
  };
  const close = (reason: string): void => {
    if (!state.isOpen) return;
    state.isOpen = false;
    enqueue(() => left.handlers.onClose(reason));
    enqueue(() => right.handlers.onClose(reason));
  };
  const receive = <In>(
    { codec, handlers }: { readonly codec: Codec<In, never>; readonly handlers: LinkHandlers<In> },
    frame: Uint8Array,
  ): void => {
    let message: In;
    try {
      message = codec.decode(frame);
    } catch (error) {
      close(FanfoldError.from(error, "MESSAGE_INVALID").message);
      return;
    }
    handlers.onMessage(message);
  };
  const linkTo = <In, Out>(
    sender: Codec<In, Out>,
    receiver: { readonly codec: Codec<Out, In>; readonly handlers: LinkHandlers<Out> },
  ): Link<Out> => ({
    send(message) {
      if (!state.isOpen) return;
      const frame = sender.encode(message);
      enqueue(() => receive(receiver, frame));
    },
    close,
    cut: close,
    bufferedBytes: 0,
    // Messages arrive whole here, so there is no partial progress to report.
    receivedBytes: 0,
    transferredBytes: 0,
    pendingBytes: () => 0,
    drained: () => Promise.resolve(),
    get isOpen() {
      return state.isOpen;
    },
  });
  return {
    left: linkTo(left.codec, right),
    right: linkTo(right.codec, left),
    deliver() {
      let delivered = 0;
      for (let next = queue.shift(); next !== undefined; next = queue.shift()) {
        next();
        delivered += 1;
      }
      return delivered;
    },
  };
}
