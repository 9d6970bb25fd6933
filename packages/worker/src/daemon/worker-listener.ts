/** The worker's listener, its access control, and the tokens that its attempts send when they fetch from other workers. */
import { frameBytesMax } from "@fanfold/protocol";
import {
  Authenticator,
  hostNameOf,
  type Listener,
  type ListenOptions,
  type Route,
  type Surroundings,
} from "@fanfold/transport";
import type { WorkerEvent, WorkerStatus, WorkerWatcher } from "../watcher.js";
import type { WorkerOptions } from "../worker-options.js";
import { advertisedUrl, checkAdvertised, ownUrl } from "./advertised-url.js";

export class WorkerListener {
  readonly #options: WorkerOptions;
  readonly #surroundings: Surroundings;
  readonly #authenticator: Authenticator;
  readonly #watcher: WorkerWatcher | undefined;
  #segmentsToken: string;
  #listener: Listener | undefined;

  constructor(options: WorkerOptions, surroundings: Surroundings, watcher: WorkerWatcher | undefined) {
    this.#options = options;
    this.#surroundings = surroundings;
    this.#authenticator = new Authenticator({
      secret: options.token,
      nowMs: () => surroundings.clock.nowMs(),
    });
    this.#segmentsToken = options.token;
    this.#watcher = watcher;
  }

  /**
   * The token with which this daemon sends copies of segments to other workers. Processes that run user code get a
   * token for their own job only.
   */
  readonly token = (): string => this.#segmentsToken;

  /** Passes an event to the watcher. */
  readonly notice = (event: WorkerEvent): void => this.#watcher?.notice(event);

  renewSecret(secret: string): void {
    this.#authenticator.renewSecret(secret);
  }

  /** Stores the credentials that a leader has sent. */
  take(credentials: {
    readonly tokenKey: string;
    readonly segmentsToken: string;
    readonly revoked?: readonly string[];
    readonly clockMs?: number;
  }): void {
    this.#authenticator.revoke(credentials.revoked ?? []);
    this.#authenticator.learnKey(credentials.tokenKey);
    this.#segmentsToken = credentials.segmentsToken;
    if (credentials.clockMs !== undefined) this.#authenticator.learnLeaderTime(credentials.clockMs);
  }

  /**
   * Starts the listener and resolves with its address for this machine's own processes. The watcher answers requests
   * that are not links.
   *
   * @throws `USAGE` if the address is taken, or the advertised one is invalid
   */
  async open(routes: readonly Route[], status: () => WorkerStatus): Promise<string> {
    const { host, port, hostNames = [], advertise, slots, dataDir } = this.#options;
    const address = { ...(host === undefined ? {} : { host }), ...(port === undefined ? {} : { port }) };
    if (advertise !== undefined) checkAdvertised(advertise, port);
    const names = new Set([...hostNames, ...(advertise === undefined ? [] : [advertise])].map(hostNameOf));
    const rules = { frameBytesMax, authenticator: this.#authenticator, hostNames: names };
    this.#watcher?.start({ slots, dataDir, authenticator: this.#authenticator, hostNames: names, status });
    const watched = this.#watcher === undefined ? {} : servedBy(this.#watcher);
    this.#listener = await this.#surroundings.network.listen({ ...address, ...rules, ...watched }, routes);
    return ownUrl(this.#listener);
  }

  /** The address for other workers. */
  get url(): string {
    return this.#listener === undefined ? "" : advertisedUrl(this.#listener, this.#options.advertise);
  }

  async close(): Promise<void> {
    await this.#listener?.close();
  }
}

function servedBy(watcher: WorkerWatcher): Pick<ListenOptions, "serve" | "onLinkCut"> {
  return {
    serve: (request, response) => watcher.serve(request, response),
    onLinkCut: (cut) => watcher.notice({ type: "linkCut", cut }),
  };
}
