/** Keeps a link to one peer: dials it, does the handshake, and dials again when the link is lost or refused. */
import { type Backoff, backoffMs, type ErrorReport, FanfoldError } from "@fanfold/job";
import { protocolVersion, type ReplicaMessage, replicaCodec } from "@fanfold/protocol";
import { type Cancel, dialReason, type Link, PagedLink, type Surroundings } from "@fanfold/transport";
import type { NodeLog } from "../ports.js";
import { PeerHealth, type PeerNews } from "./peer-health.js";
import { helloTo, type OwnPlace } from "./replica-handshake.js";

/** The pauses between attempts to reach a peer. */
const redial: Backoff = { firstMs: 50, maxMs: 1_000 };
/** A peer that accepts a connection but does not answer the greeting is frozen, or not a coordinator. */
const welcomeTimeoutMs = 5_000;
/**
 * A link is replaced if the peer has not heard this replica for this long. After a network outage, TCP's
 * back-off can delay an old connection for about as long as the outage lasted. A new connection works at
 * once.
 */
const unheardMaxMs = 4_000;

export interface PeerDiallerOptions {
  readonly id: string;
  readonly url: string;
  readonly path: string;
  readonly token: string;
  readonly frameBytesMax: number;
  readonly surroundings: Surroundings;
}

export interface PeerDiallerHandlers {
  own(): OwnPlace;
  onWelcome(): void;
  /** The link to a peer that had accepted this replica is lost. */
  onLost(reason: string): void;
  /** The peer refuses this replica; `clusterId` is the peer's own. */
  onRefused(error: ErrorReport, clusterId: string | null): void;
}

export class PeerDialler {
  readonly #options: PeerDiallerOptions;
  readonly #handlers: PeerDiallerHandlers;
  readonly #log: NodeLog;
  readonly #health: PeerHealth;
  /** The dialled link, which the peer may not have accepted yet. */
  #dialled: Link<ReplicaMessage> | undefined;
  /** Dials that have not ended, the oldest first. */
  readonly #dials: AbortController[] = [];
  #isWelcome = false;
  #redials = 0;
  /** When the peer last reported that it hears this replica. */
  #heardUsMs = 0;
  #slackMs = 0;
  #stopTimer: Cancel | undefined;
  #isClosed = false;
  /** Whether the peer was last seen with an earlier protocol, or an earlier format of the job table. */
  isOlder = false;

  constructor(options: PeerDiallerOptions, handlers: PeerDiallerHandlers, log: NodeLog) {
    this.#options = options;
    this.#handlers = handlers;
    this.#log = log;
    this.#health = new PeerHealth(this.#now());
  }

  /** Returns the link; `undefined` until the peer has accepted this replica. */
  get link(): Link<ReplicaMessage> | undefined {
    return this.#isWelcome ? this.#dialled : undefined;
  }

  get url(): string {
    return this.#options.url;
  }

  get problem(): string | undefined {
    return this.#health.problem;
  }

  start(): void {
    this.#dial();
    this.#stopTimer = this.#options.surroundings.clock.every(redial.maxMs, () => this.#dial());
  }

  /**
   * Dials the peer. A dial whose packets were lost hangs for seconds even if the network recovers, so a
   * second one runs beside it and is restarted at every interval. The first keeps its full timeout, which a
   * slow peer needs.
   */
  #dial(): void {
    const { url, path, token, frameBytesMax, surroundings } = this.#options;
    const { id: dialler } = this.#handlers.own();
    for (const second of this.#dials.splice(1)) second.abort();
    const dial = new AbortController();
    this.#dials.push(dial);
    let isChosen = false;
    const choose = (): boolean => {
      if (dial.signal.aborted) return false;
      this.#stopTimer?.();
      for (const other of this.#dials.splice(0)) if (other !== dial) other.abort();
      isChosen = true;
      return true;
    };
    const { signal } = dial;
    surroundings.network
      .dial<ReplicaMessage, ReplicaMessage>(
        { url, path, token, dialler, frameBytesMax, signal, slackMs: this.#slackMs },
        replicaCodec,
        {
          onMessage: (message) => isChosen && this.#receive(message),
          onClose: (reason) => isChosen && this.#closed(reason),
        },
      )
      .then(
        (link) =>
          choose()
            ? this.#greet(new PagedLink(link, { codec: replicaCodec }))
            : link.cut("another connection was established first"),
        (error: unknown) => choose() && this.#failed(FanfoldError.from(error)),
      );
  }

  /** Dials at once, because the peer has just connected to this replica and so is probably reachable. */
  hurry(): void {
    if (this.#dialled !== undefined || this.#health.state.type === "refused") return;
    this.#stopTimer?.();
    this.start();
  }

  /**
   * Records at every heartbeat whether the peer receives this replica's messages. If it has received none for
   * a long time, the link is useless and is replaced.
   */
  noteHearsUs(hearsUs: boolean, slackMs: number): void {
    this.#slackMs = slackMs;
    if (hearsUs) this.#heardUsMs = this.#now();
    else if (this.#now() - this.#heardUsMs > unheardMaxMs + slackMs)
      this.link?.cut("it does not receive our messages");
  }

  close(): void {
    this.#isClosed = true;
    this.#stopTimer?.();
    for (const dial of this.#dials.splice(0)) dial.abort();
    // Report the loss at once, because another dialler may take this one's place before the link has closed.
    if (this.#isWelcome) this.#handlers.onLost("the connection was abandoned");
    this.#isWelcome = false;
    this.#dialled?.close("the coordinator is shutting down");
  }

  #greet(link: Link<ReplicaMessage>): void {
    this.#dialled = link;
    if (this.#isClosed) {
      link.close("the coordinator is shutting down");
      return;
    }
    link.send(helloTo(this.#options.id, this.#handlers.own()));
    const giveUp = (): void => link.cut("it accepts connections but does not answer");
    this.#stopTimer = this.#options.surroundings.clock.after(welcomeTimeoutMs + this.#slackMs, giveUp);
  }

  #receive(message: ReplicaMessage): void {
    if (this.#isClosed) return;
    if (message.type === "replicaWelcome") {
      this.#stopTimer?.();
      this.#isWelcome = true;
      this.isOlder = false;
      this.#heardUsMs = this.#now();
      this.#redials = 0;
      this.#tell(this.#health.welcomed(), "");
      this.#handlers.onWelcome();
    } else if (message.type === "replicaRefused") {
      this.#stopTimer?.();
      this.#tell(this.#health.refused(message.error.message), message.error.code);
      this.#handlers.onRefused(message.error, message.clusterId);
    }
  }

  #closed(reason: string): void {
    this.#stopTimer?.();
    this.#dialled = undefined;
    const wasWelcome = this.#isWelcome;
    this.#isWelcome = false;
    if (wasWelcome) {
      this.#health.lost(reason, this.#now());
      this.#handlers.onLost(reason);
    } else if (this.#health.state.type !== "refused")
      this.#tell(this.#health.failed(reason, this.#now()), "CONNECTION_LOST");
    this.#log.debug({ peer: this.#options.id }, `connection to the peer lost: ${reason}`);
    this.#again();
  }

  #failed(error: FanfoldError): void {
    this.isOlder = error.code === "PROTOCOL_MISMATCH" && Number(error.details["theirs"]) < protocolVersion;
    const news =
      error.code === "UNAUTHORIZED" || error.code === "PROTOCOL_MISMATCH"
        ? this.#health.refused(error.message)
        : this.#health.failed(dialReason(error) ?? error.message, this.#now());
    this.#tell(news, error.code);
    this.#again();
  }

  /**
   * Schedules the next dial. The pauses grow, because a peer that closes the link at once will do so again.
   */
  #again(): void {
    if (this.#isClosed) return;
    const pauseMs = backoffMs(redial, this.#redials);
    this.#stopTimer = this.#options.surroundings.clock.after(pauseMs, () => this.start());
    this.#redials += 1;
  }

  #now(): number {
    return this.#options.surroundings.clock.elapsedMs();
  }

  #tell(news: PeerNews, code: string): void {
    if (this.#isClosed) return;
    const { id, url } = this.#options;
    if (news === "up") this.#log.info({ peer: id, url }, `peer ${id} can be reached again`);
    else if (news !== undefined) {
      const fields = { peer: id, url, code };
      const message = `peer ${id} at ${url} ${this.#health.problem ?? ""}`;
      if (news === "refused") this.#log.error(fields, message);
      else this.#log.warn(fields, message);
    }
  }
}
