/**
 * The network of an embedded cluster. Links within the process stay in memory and skip WebSocket handshakes
 * and frames, which take a tenth of a small job's time. Other processes, such as executors, connect as usual.
 */
import { FanfoldError } from "@fanfold/job";
import { authorize, type Peer } from "./access/roles.js";
import { isSameToken } from "./access/token.js";
import { dial } from "./dial.js";
import { connectInMemory } from "./links/in-memory-link.js";
import { type ListenOptions, listen, type Route } from "./listener.js";
import type { Codec, Link, LinkHandlers } from "./ports.js";
import type { Network } from "./surroundings.js";

interface Endpoint {
  readonly options: ListenOptions;
  readonly routes: readonly Route[];
  /** The functions that close the open links. */
  readonly closers: Set<(reason: string) => void>;
}

export function nearNetwork(): Network {
  const endpoints = new Map<string, Endpoint>();
  return {
    async listen(options, routes) {
      const listener = await listen(options, routes);
      const endpoint: Endpoint = { options, routes, closers: new Set() };
      endpoints.set(listener.url, endpoint);
      const close = (): Promise<void> => {
        endpoints.delete(listener.url);
        for (const closeLink of endpoint.closers) closeLink("the listener was closed");
        return listener.close();
      };
      return { ...listener, close };
    },
    async dial(options, codec, handlers) {
      const endpoint = endpoints.get(options.url);
      const route = endpoint?.routes.find(({ path }) => path === options.path);
      if (endpoint === undefined || route === undefined) return dial(options, codec, handlers);
      const peer = peerOf(route, options.token, endpoint.options);
      if (peer === undefined) throw new FanfoldError("UNAUTHORIZED", `${options.url} refused the token.`);
      return connect({ endpoint, route, peer }, codec, handlers);
    },
  };
}

/** Returns the token's holder if the route admits it, by the same rules as a listener. */
function peerOf({ token, access }: Route, shown: string, { authenticator }: ListenOptions): Peer | undefined {
  if (authenticator === undefined || access === undefined || access === "execute")
    return isSameToken(shown, token) ? { role: "admin", name: undefined, expiresMs: undefined } : undefined;
  const peer = authenticator.byToken(shown);
  return authorize(access, peer) === undefined ? peer : undefined;
}

interface Visit {
  readonly endpoint: Endpoint;
  readonly route: Route;
  readonly peer: Peer;
}

function connect<In, Out>(
  { endpoint, route, peer }: Visit,
  codec: Codec<In, Out>,
  handlers: LinkHandlers<In>,
): Link<Out> {
  let link: Link<Out> | undefined;
  route.accept((theirCodec, open) => {
    let theirs: LinkHandlers<Out> | undefined;
    const pair = connectInMemory<Out, In>(
      {
        // The listener validates what it is sent, which may come from the user. Its own messages are not validated again.
        codec: { ...codec, decode: codec.decodeOwn ?? codec.decode },
        handlers: {
          onMessage: (message) => handlers.onMessage(message),
          onClose: (reason) => {
            endpoint.closers.delete(pair.left.close);
            handlers.onClose(reason);
          },
        },
      },
      {
        codec: theirCodec as unknown as Codec<Out, In>,
        handlers: {
          onMessage: (message) => theirs?.onMessage(message),
          onClose: (reason) => theirs?.onClose(reason),
        },
      },
      // Deliver asynchronously, as a network does.
      (deliver) => void setImmediate(deliver),
    );
    theirs = open(pair.right as unknown as Link<never>) as unknown as LinkHandlers<Out>;
    link = pair.left;
    endpoint.closers.add(pair.left.close);
  }, peer);
  if (link === undefined)
    throw new FanfoldError("CONNECTION_LOST", `${route.path} is not accepting connections.`);
  return link;
}
