/**
 * The network of a cluster that is a single process: links between its own parts stay in memory, and skip the handshake and frames of a
 * WebSocket, which are a tenth of a small job. Whoever comes from outside, as executors do, is served as ever.
 */
import { FanfoldError } from "@fanfold/job";
import { dial } from "./dial.js";
import { connectInMemory } from "./in-memory-link.js";
import { type ListenOptions, listen, type Route } from "./listener.js";
import type { Codec, Link, LinkHandlers } from "./ports.js";
import { authorize, type Peer } from "./roles.js";
import type { Network } from "./surroundings.js";
import { isSameToken } from "./token.js";

interface Endpoint {
  readonly options: ListenOptions;
  readonly routes: readonly Route[];
  /** Ends of links that are open. */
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

/** Who holds the token, if the route is open to them: as a listener decides. */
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
      // As over a network: nothing is heard while it is being said.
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
