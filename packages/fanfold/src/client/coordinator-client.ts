/** A client's link to the leader: requests with replies, and updates about watched jobs. */

import { checkOptions, type ErrorCode, FanfoldError, type OptionNames } from "@fanfold/job";
import {
  type ClientRequest,
  type ClientResult,
  type ClientToCoordinator,
  type ClusterEvent,
  type ClusterMembers,
  type ClusterSummary,
  type CoordinatorToClient,
  clientCodec,
  frameBytesMax,
  type JobLogEntry,
  protocolVersion,
} from "@fanfold/protocol";
import type { JobSummary } from "@fanfold/scheduler";
import {
  AddressBook,
  afterIdle,
  type Cancel,
  isSealed,
  joiningPages,
  type Link,
  pause,
  type Surroundings,
  systemSurroundings,
} from "@fanfold/transport";
import {
  type Answer,
  type LeaderSurveyOptions,
  patienceMsFor,
  type SurveyResult,
  surveyLeader,
} from "./leader-survey.js";
import { noCoordinator, noLeader } from "./search-errors.js";

const clientPath = "/v1/client";

export interface ClientOptions {
  /** The URLs of some or all coordinators. The leader is found as long as one of these answers. */
  readonly coordinators: readonly string[];
  readonly token: string;
  /** The network, clock and random numbers to use. For TLS, pass `securedBy({ ca })`. Default: those of this machine. */
  readonly surroundings?: Surroundings;
}

export const clientOptions: OptionNames<ClientOptions> = {
  coordinators: ["urls"],
  token: [],
  surroundings: [],
};

/** Returns only the options that say how to reach the cluster. */
export function targetIn({
  coordinators,
  token,
  surroundings,
}: Omit<ClientOptions, "surroundings"> & {
  readonly surroundings?: Surroundings | undefined;
}): ClientOptions {
  return { coordinators, token, ...(surroundings && { surroundings }) };
}

export interface ClientHandlers {
  onJobChanged(job: JobSummary): void;
  onJobLog(entries: readonly JobLogEntry[]): void;
  onClusterEvents(events: readonly ClusterEvent[]): void;
  /** Called when the link breaks, but not when this client closes it. */
  onLost(reason: string): void;
}

const clientHandlers: OptionNames<ClientHandlers> = {
  onJobChanged: [],
  onJobLog: [],
  onClusterEvents: [],
  onLost: [],
};

/**
 * How long a request may go unanswered while the coordinator answers pings. It allows for a commit that waits for
 * several syncs of 10 s. The timer restarts while a large message is being transferred, so it does not limit an upload.
 */
const requestTimeoutMs = 120_000;
/** The interval between pings of a link. They are needed because a frozen leader's links stay open. */
const aliveIntervalMs = 2_000;
/** How long a link may be silent before it counts as lost. */
const aliveTimeoutMs = 4_000;

/**
 * Returns the time limit of a request; `undefined` if the coordinator sets the limit itself and explains its
 * refusal. The coordinator may wait for other nodes meanwhile.
 */
function timeoutOf(request: ClientRequest): number | undefined {
  switch (request.type) {
    case "describeCluster":
      return aliveTimeoutMs;
    case "takeSnapshot":
      return request.timeoutMs + aliveTimeoutMs;
    case "getBundle":
    case "hasBundle":
    case "putBundle":
    // Showing rows takes as long as running a task.
    case "showRows":
    case "changeMembers":
    case "takeBackup":
    case "checkCluster":
    case "askWorkers":
      return undefined;
    default:
      return requestTimeoutMs;
  }
}

/**
 * For a larger bundle, the client first asks whether it is already stored. Sending a smaller one is as fast
 * as asking.
 */
const askedBytesMin: number = 64 * 1024;

const electionPauseMs = 100;

/** Errors after which the same request may be repeated, to the next leader. */
const transientCodes: ReadonlySet<ErrorCode> = new Set([
  "CONNECTION_LOST",
  "NOT_LEADER",
  "NO_LEADER",
  "NO_COORDINATOR",
]);

/** Whether the error is transient: the coordinator is gone, or is no longer the leader. @internal */
export function isPassing(error: unknown): boolean {
  return error instanceof FanfoldError && transientCodes.has(error.code);
}

/** How long a request is repeated while leaders change, from its first failure. */
const repeatTimeoutMs = 15_000;

/**
 * Runs `attempt` again as long as it fails because of a change of leader.
 *
 * @throws its last error. `NO_COORDINATOR` and `NO_LEADER` are thrown at once, because the attempt has
 *   already waited for them.
 * @internal
 */
export async function whileLeadersChange<T>(attempt: () => Promise<T>): Promise<T> {
  let deadline: number | undefined;
  for (;;) {
    try {
      return await attempt();
    } catch (error) {
      deadline ??= performance.now() + repeatTimeoutMs;
      const isFinal = !(error instanceof FanfoldError) || !changing.has(error.code);
      if (isFinal || performance.now() > deadline) throw error;
      await new Promise((resolve) => setTimeout(resolve, electionPauseMs));
    }
  }
}

const changing: ReadonlySet<ErrorCode> = new Set(["CONNECTION_LOST", "NOT_LEADER"]);

type Waiting = { readonly resolve: (result: ClientResult) => void; readonly reject: (error: Error) => void };

/**
 * The address book of each client. It records the cluster's current coordinators, which may all change while the
 * client is connected.
 */
const books = new WeakMap<CoordinatorClient, AddressBook>();

/** How much longer than usual a link waits for answers, because its coordinator is overloaded. */
const slacks = new WeakMap<CoordinatorClient, number>();

/** @internal */
export class CoordinatorClient {
  readonly #waiting = new Map<number, Waiting>();
  readonly #handlers: ClientHandlers;
  #link: Link<ClientToCoordinator> | undefined;
  #isClosed = false;
  readonly #surroundings: Surroundings;
  #stopAsking: Cancel | undefined;
  #lastId = 0;
  #clusterId: string | null = null;

  /**
   * Finds the leader, and waits for an election if there is none.
   *
   * @throws `NO_COORDINATOR` if none answers; `NO_LEADER` if none of them leads, with the names of the missing ones;
   * `UNAUTHORIZED` if the token is refused
   */
  static async connect(
    options: ClientOptions,
    handlers: Partial<ClientHandlers> = {},
  ): Promise<CoordinatorClient> {
    checkOptions("CoordinatorClient.connect", options, clientOptions, "USAGE");
    checkOptions("handlers of CoordinatorClient.connect", handlers, clientHandlers, "USAGE");
    const { clock } = options.surroundings ?? systemSurroundings;
    const beganMs = clock.elapsedMs();
    const book = bookOf(options);
    for (let slackMs = 0; ;) {
      const survey = await surveyCoordinators(options, handlers, book, { slackMs, awaitsLeader: true });
      if (survey.leader !== undefined) return survey.leader;
      // If the leader is overloaded, its followers answer first and report how much longer to wait for it.
      slackMs = Math.max(0, ...survey.views.map((view) => view.slackMs ?? 0));
      if (survey.views.length === 0) throw noCoordinator(survey.reasons);
      if (clock.elapsedMs() - beganMs > patienceMsFor(survey.views)) throw noLeader(survey.views);
      await pause(clock, electionPauseMs);
    }
  }

  /**
   * Returns the leader's view of the cluster. If no leader answers, it returns the view of another
   * coordinator, preferably one that knows a leader.
   *
   * @throws `NO_COORDINATOR`, `UNAUTHORIZED`
   */
  static async describe(options: ClientOptions): Promise<ClusterSummary> {
    const atOnce = { slackMs: 0, awaitsLeader: false };
    const { leader, views, reasons } = await surveyCoordinators(options, {}, bookOf(options), atOnce);
    leader?.close();
    const view =
      views.find(({ isLeader }) => isLeader) ?? views.find((each) => each.leader !== null) ?? views[0];
    if (view === undefined) throw noCoordinator(reasons);
    return view;
  }

  /** Opens a link to one coordinator, whether it leads or not. */
  static async dial(
    url: string,
    token: string,
    handlers: Partial<ClientHandlers>,
    surroundings: Surroundings = systemSurroundings,
    signal?: AbortSignal,
  ): Promise<CoordinatorClient> {
    const client = new CoordinatorClient(surroundings, {
      onJobChanged: (job) => handlers.onJobChanged?.(job),
      onJobLog: (entries) => handlers.onJobLog?.(entries),
      onClusterEvents: (events) => handlers.onClusterEvents?.(events),
      onLost: (reason) => handlers.onLost?.(reason),
    });
    await client.#dial(url, token, signal);
    client.#stayAlive();
    return client;
  }

  private constructor(surroundings: Surroundings, handlers: ClientHandlers) {
    this.#surroundings = surroundings;
    this.#handlers = handlers;
  }

  /** The name of the leader's cluster; `null` if unknown. */
  get clusterId(): string | null {
    return this.#clusterId;
  }

  /** Sends a request and returns its result. @throws the coordinator's refusal, or `CONNECTION_LOST` */
  request(request: ClientRequest): Promise<ClientResult> {
    const link = this.#link;
    if (link === undefined || !link.isOpen) {
      return Promise.reject(
        new FanfoldError("CONNECTION_LOST", "The connection to the coordinator is closed."),
      );
    }
    this.#lastId += 1;
    const requestId = this.#lastId;
    const timeoutMs = timeoutOf(request);
    const slackMs = slacks.get(this) ?? 0;
    const movedBytes = (): number =>
      request.type === "describeCluster" ? link.receivedBytes : link.transferredBytes;
    return new Promise((resolve, reject) => {
      const giveUp = (): void => link.cut("the coordinator does not answer");
      const { clock } = this.#surroundings;
      const settled =
        timeoutMs === undefined ? () => undefined : afterIdle(clock, timeoutMs + slackMs, movedBytes, giveUp);
      this.#waiting.set(requestId, {
        resolve: (result) => {
          settled();
          resolve(result);
        },
        reject: (error) => {
          settled();
          reject(error);
        },
      });
      link.send({ requestId, protocolVersion, request });
    });
  }

  /** Stores a bundle at the coordinators, and sends it only if they do not have it. @throws the same errors as `request` */
  async storeBundle({
    digest,
    code,
  }: {
    readonly digest: string;
    readonly code: Uint8Array | (() => Promise<Uint8Array>);
  }): Promise<void> {
    const asks = typeof code === "function" || code.length > askedBytesMin;
    if (asks && (await this.request({ type: "hasBundle", digest })).type === "stored") return;
    const bytes = typeof code === "function" ? await code() : code;
    if (this.#link?.isOpen && this.#link.isExposed && isSealed(bytes))
      throw new FanfoldError(
        "USAGE",
        "Secrets need TLS, and the connection to the coordinator has none. Use a wss:// address.",
      );
    await this.request({ type: "putBundle", digest, code: bytes });
  }

  /** Pings the coordinator periodically, and treats the connection as lost if it does not answer. */
  #stayAlive(): void {
    const ask = (): void => void this.request({ type: "describeCluster" }).catch(() => undefined);
    this.#stopAsking = this.#surroundings.clock.every(aliveIntervalMs, ask, true);
  }

  close(): void {
    this.#isClosed = true;
    this.#link?.close("the client is done");
  }

  [Symbol.dispose](): void {
    this.close();
  }

  async #dial(url: string, token: string, signal?: AbortSignal): Promise<void> {
    this.#link = await this.#surroundings.network.dial<CoordinatorToClient, ClientToCoordinator>(
      { url, path: clientPath, token, frameBytesMax, ...(signal && { signal }) },
      clientCodec,
      joiningPages(
        clientCodec,
        { onMessage: (message) => this.#receive(message), onClose: (reason) => this.#closed(reason) },
        (reason) => this.#link?.close(reason),
      ),
    );
  }

  #receive(message: CoordinatorToClient): void {
    switch (message.type) {
      case "reply": {
        const waiting = this.#waiting.get(message.requestId);
        this.#waiting.delete(message.requestId);
        if (message.error !== undefined) waiting?.reject(FanfoldError.fromReport(message.error));
        else if (message.result !== undefined) {
          if (message.result.type === "cluster") this.#described(message.result.cluster);
          waiting?.resolve(message.result);
        }
        return;
      }
      case "jobChanged":
        this.#handlers.onJobChanged(message.job);
        return;
      case "jobLog":
        this.#handlers.onJobLog(message.entries);
        return;
      case "clusterEvents":
        this.#handlers.onClusterEvents(message.events);
        return;
    }
  }

  #described(view: ClusterSummary): void {
    this.#clusterId = view.clusterId;
    slacks.set(this, view.slackMs ?? 0);
    if (view.isLeader) books.get(this)?.learn(membersOf(view), true);
  }

  #closed(reason: string): void {
    this.#stopAsking?.();
    // When a coordinator closes a link because of too many messages, the reason starts with the error code.
    const code = reason.startsWith("RATE_EXCEEDED") ? "RATE_EXCEEDED" : "CONNECTION_LOST";
    const error = new FanfoldError(code, `The connection to the coordinator was lost: ${reason}.`);
    for (const waiting of this.#waiting.values()) waiting.reject(error);
    this.#waiting.clear();
    if (!this.#isClosed) this.#handlers.onLost(reason);
  }
}

type Survey = SurveyResult<CoordinatorClient>;

interface AskOptions extends ClientOptions {
  readonly book: AddressBook;
  readonly slackMs: number;
}

/**
 * Asks the given coordinators for the leader. If none of them leads, it also asks the other members that they
 * report or have reported before, so one address is enough.
 */
async function surveyCoordinators(
  options: ClientOptions,
  handlers: Partial<ClientHandlers>,
  book: AddressBook,
  patience: Pick<LeaderSurveyOptions<CoordinatorClient>, "slackMs" | "awaitsLeader">,
): Promise<Survey> {
  const { coordinators: given, surroundings: { clock } = systemSurroundings } = options;
  const known = new Set(given).size;
  const ask = (url: string, signal: AbortSignal): Promise<Answer<CoordinatorClient>> =>
    askCoordinator(url, { ...options, book, slackMs: patience.slackMs }, handlers, signal);
  const askAll = async (urls: readonly string[], hasFallback: boolean): Promise<Survey> => {
    const survey = await surveyLeader({ ...patience, urls, given, hasFallback, clock, ask });
    const view = survey.views.find(({ isLeader }) => isLeader) ?? survey.views[0];
    if (view !== undefined) book.learn(membersOf(view), view.isLeader);
    return survey;
  };
  const hasFallback = book.urls.length > known;
  const first = await askAll(given, hasFallback);
  return first.leader !== undefined || (!hasFallback && book.urls.length === known)
    ? first
    : await askAll(book.urls, false);
}

function bookOf({ coordinators, surroundings = systemSurroundings }: ClientOptions): AddressBook {
  if (coordinators === undefined)
    throw new FanfoldError(
      "USAGE",
      'The option coordinators is missing. Give the addresses of the cluster, as in coordinators: ["ws://127.0.0.1:7101"].',
    );
  return new AddressBook(coordinators, surroundings.members);
}

function membersOf({ clusterId, formerClusters = [], replicas }: ClusterSummary): ClusterMembers {
  return { clusterId, formerClusters, members: replicas.map(({ id, url }) => ({ id, url })) };
}

/** Asks one coordinator for its view of the cluster. If it is the leader, the result includes a link to it. */
async function askCoordinator(
  url: string,
  { token, surroundings, book, slackMs }: AskOptions,
  handlers: Partial<ClientHandlers>,
  signal: AbortSignal,
): Promise<Answer<CoordinatorClient>> {
  // A link to a coordinator that does not lead is closed without telling the caller.
  let isChosen = false;
  const onLost = (reason: string): void => (isChosen ? handlers.onLost?.(reason) : undefined);
  const client = await CoordinatorClient.dial(url, token, { ...handlers, onLost }, surroundings, signal);
  slacks.set(client, slackMs);
  const close = (): void => client.close();
  signal.addEventListener("abort", close, { once: true });
  try {
    const result = await client.request({ type: "describeCluster" });
    const view = result.type === "cluster" ? result.cluster : undefined;
    if (view !== undefined && book.isFormer(membersOf(view))) {
      client.close();
      const message = `${url} belongs to cluster ${view.clusterId}, which was replaced in a restore or a recovery.`;
      throw new FanfoldError("CONNECTION_LOST", message);
    }
    if (view !== undefined && !book.trusts(url, membersOf(view))) {
      client.close();
      throw new FanfoldError("CONNECTION_LOST", `${url} now belongs to a different cluster.`);
    }
    isChosen = view?.isLeader === true && !signal.aborted;
    if (isChosen) books.set(client, book);
    else client.close();
    return { client: isChosen ? client : undefined, view };
  } finally {
    signal.removeEventListener("abort", close);
  }
}
