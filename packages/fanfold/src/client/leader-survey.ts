/**
 * Asks several coordinators at once and uses the first that says it leads, so a frozen one causes no delay. If none leads, it waits a
 * little for the others, because one of them may.
 */
import { FanfoldError } from "@fanfold/job";
import type { ClusterSummary } from "@fanfold/protocol";
import { type Cancel, type Clock, dialReason, webSocketUrl } from "@fanfold/transport";

/** How long other coordinators may take to answer when one has answered that it does not lead. */
const stragglerTimeoutMs = 500;

/** How long an election may take before a client gives up. */
const electionTimeoutMs = 10_000;
/** The longer limit that applies while a majority is reachable. An election may take twelve syncs of 10 s. */
const slowElectionTimeoutMs = 150_000;
/** An overloaded leader may accept no connection for minutes while its jobs go on. */
const busyLeaderTimeoutMs = 600_000;

/** Returns how long to keep looking for the leader, given the answers of the coordinators that do not lead. */
export function patienceMsFor(views: readonly ClusterSummary[]): number {
  const withMajority = views.filter(({ toleratedFailures }) => toleratedFailures >= 0);
  if (withMajority.length === 0) return electionTimeoutMs;
  const isOverloaded = withMajority.some(({ slackMs = 0 }) => slackMs > 0);
  return isOverloaded ? busyLeaderTimeoutMs : slowElectionTimeoutMs;
}

interface Closable {
  close(): void;
}

export interface SurveyResult<Client> {
  /** The link to the leader, if one was found. */
  readonly leader: Client | undefined;
  readonly views: readonly ClusterSummary[];
  /** The reason why each of the other coordinators did not answer. */
  readonly reasons: readonly string[];
}

export interface LeaderSurveyOptions<Client> {
  readonly urls: readonly string[];
  /**
   * The addresses that the user gave. A learned address may belong to another cluster by now, so its refusal
   * is not an error.
   */
  readonly given: readonly string[];
  /** Whether there are further addresses to try, in which case silent coordinators are not waited for. */
  readonly hasFallback: boolean;
  /**
   * Whether to keep waiting for a leader as long as its followers still report it as the leader. A busy leader
   * accepts connections slowly and in order, so a client that gave up and reconnected would only lengthen its
   * queue.
   */
  readonly awaitsLeader: boolean;
  readonly slackMs: number;
  readonly clock: Clock;
  /** Returns the answer of one coordinator, with a link to it if it leads. */
  ask(url: string, signal: AbortSignal): Promise<Answer<Client>>;
}

export interface Answer<Client> {
  readonly client: Client | undefined;
  readonly view: ClusterSummary | undefined;
}

/** @throws `UNAUTHORIZED` or `PROTOCOL_MISMATCH` if no leader was found and a given coordinator has refused */
export function surveyLeader<Client extends Closable>(
  options: LeaderSurveyOptions<Client>,
): Promise<SurveyResult<Client>> {
  return new Promise((resolve, reject) => new LeaderSurvey(options, resolve, reject).start());
}

class LeaderSurvey<Client extends Closable> {
  readonly #options: LeaderSurveyOptions<Client>;
  readonly #resolve: (result: SurveyResult<Client>) => void;
  readonly #reject: (error: FanfoldError) => void;
  readonly #views = new Map<string, ClusterSummary>();
  readonly #reasons: string[] = [];
  readonly #pending = new Set<string>();
  readonly #giveUp = new AbortController();
  #refusal: FanfoldError | undefined;
  #stopWaiting: Cancel | undefined;

  constructor(
    options: LeaderSurveyOptions<Client>,
    resolve: (result: SurveyResult<Client>) => void,
    reject: (error: FanfoldError) => void,
  ) {
    this.#options = options;
    this.#resolve = resolve;
    this.#reject = reject;
  }

  start(): void {
    if (this.#options.hasFallback) this.#wait();
    for (const url of this.#options.urls) this.#ask(url);
  }

  #ask(url: string): void {
    if (this.#pending.has(url)) return;
    this.#pending.add(url);
    this.#options.ask(url, this.#giveUp.signal).then(
      (answer) => this.#answered(url, answer),
      (error: unknown) => this.#failed(url, FanfoldError.from(error)),
    );
  }

  #answered(url: string, { client, view }: Answer<Client>): void {
    if (this.#giveUp.signal.aborted) {
      client?.close();
      return;
    }
    if (view !== undefined) this.#views.set(url, view);
    if (client !== undefined) this.#end(client);
    else if (this.#continuesWithout(url)) this.#wait();
  }

  #failed(url: string, error: FanfoldError): void {
    if (this.#giveUp.signal.aborted) return;
    const isRefused = error.code === "UNAUTHORIZED" || error.code === "PROTOCOL_MISMATCH";
    if (isRefused && this.#options.given.includes(url)) this.#refusal ??= error;
    const reason = dialReason(error);
    this.#reasons.push(reason === undefined ? error.message : `${url}: ${reason}.`);
    this.#continuesWithout(url);
  }

  /** Records that a coordinator is not the leader, and returns whether others have yet to answer. */
  #continuesWithout(url: string): boolean {
    this.#pending.delete(url);
    if (this.#pending.size === 0) this.#end(undefined);
    return this.#pending.size > 0;
  }

  #wait(): void {
    const { clock, slackMs, awaitsLeader } = this.#options;
    this.#stopWaiting ??= clock.after(stragglerTimeoutMs + slackMs, () => {
      this.#stopWaiting = undefined;
      // Keep asking the followers while the leader that they name is silent. If it is frozen, one of them
      // takes over.
      if (awaitsLeader && this.#isLeaderPending()) for (const url of this.#views.keys()) this.#ask(url);
      else this.#end(undefined);
    });
  }

  #isLeaderPending(): boolean {
    const pending = [...this.#pending].filter((url) => !this.#views.has(url)).map(webSocketUrl);
    return [...this.#views.values()].some(({ leader, replicas }) =>
      replicas.some(({ id, url }) => id === leader && pending.includes(webSocketUrl(url))),
    );
  }

  #end(leader: Client | undefined): void {
    this.#stopWaiting?.();
    this.#giveUp.abort();
    if (leader === undefined && this.#refusal !== undefined) this.#reject(this.#refusal);
    else this.#resolve({ leader, views: [...this.#views.values()], reasons: this.#reasons });
  }
}
