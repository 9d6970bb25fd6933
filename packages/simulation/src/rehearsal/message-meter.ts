/** Measures the messages of a rehearsal, as the real codecs encode them. */
import { isPage } from "@fanfold/protocol";
import type { Codec, Network, Route, Surroundings } from "@fanfold/transport";

export class MessageMeter {
  /** The size of the largest message of each type. */
  readonly largestBytes: Map<string, number> = new Map();
  /** The bytes that the coordinators have sent to workers and clients. */
  servedBytes = 0;
  /** The workers get the same frame for a shared page. Decoding it for each would take most of the real time. */
  readonly #decoded = new WeakMap<Uint8Array, unknown>();

  note(message: unknown, bytes: number): void {
    const type = isPage(message)
      ? `page of ${message.list}`
      : ((message as { type?: string }).type ?? "request");
    if (bytes > (this.largestBytes.get(type) ?? 0)) this.largestBytes.set(type, bytes);
  }

  /** Returns the surroundings of a process, with codecs that are measured. */
  around(surroundings: Surroundings): Surroundings {
    const { network } = surroundings;
    const measured: Network = {
      dial: (options, codec, handlers) => network.dial(options, this.#measured(codec, false), handlers),
      listen: (options, routes) =>
        network.listen(
          options,
          routes.map((route) => this.#route(route)),
        ),
    };
    return { ...surroundings, network: measured };
  }

  #route(route: Route): Route {
    return {
      ...route,
      accept: (upgrade, peer) =>
        route.accept((codec, open) => upgrade(this.#measured(codec, true), open), peer),
    };
  }

  #measured<In, Out>(codec: Codec<In, Out>, isServed: boolean): Codec<In, Out> {
    return {
      ...codec,
      encode: (message) => {
        const frame = codec.encode(message);
        this.note(message, frame.length);
        if (isServed) this.servedBytes += frame.length;
        return frame;
      },
      decode: (frame) => {
        const known = isServed ? undefined : (this.#decoded.get(frame) as In | undefined);
        const message = known ?? codec.decode(frame);
        if (!isServed && isPage(message)) this.#decoded.set(frame, message);
        return message;
      },
    };
  }
}
