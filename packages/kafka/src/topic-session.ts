/**
 * The requests about one topic. Each goes to the leader of its partition, and is repeated while leaders change. No consumer group
 * is used, because the outputs keep the offsets.
 */
import { setTimeout } from "node:timers/promises";
import { FanfoldError, finerNanosOf } from "@fanfold/job";
import { brokerError, isAnswer, isTransient } from "./broker-errors.js";
import { type Address, type BrokerSettings, brokerSettings } from "./broker-settings.js";
import { type ClientPackage, type Connection, loadClient, type Metadata } from "./client-package.js";
import { type Fetched, fetchFrom } from "./fetch-request.js";

export interface TopicName {
  readonly topic: string;
  readonly envPrefix: string;
}

/** `stable` is the end without open transactions. A time gives the first message from then on, or -1. */
export type OffsetKind = "start" | "stable" | "end" | Date;

const timeouts = { connectTimeout: 5_000, requestTimeout: 15_000 } as const;
/** By default, Kafka replaces a dead leader after 9 seconds. */
const patienceMs = 20_000;
const pauseMs = { first: 50, most: 1_000 } as const;
const metadataKey = 3;
/** The requests that every run makes. */
const neededVersions = [
  { name: "Fetch", key: 1, version: 11 },
  { name: "ListOffsets", key: 2, version: 5 },
  { name: "Metadata", key: metadataKey, version: 8 },
] as const;
const topicResource = 2;
/** The default of `delete.retention.ms`. */
const tombstoneMsDefault = 24 * 3_600_000;

export class TopicSession {
  readonly client: ClientPackage;
  readonly topic: string;
  readonly #settings: BrokerSettings;
  readonly #connections = new Map<string, Promise<Connection>>();
  readonly #opened: Connection[] = [];
  readonly #closed = new AbortController();
  #metadata: Metadata | undefined;

  private constructor(topic: string, settings: BrokerSettings, client: ClientPackage) {
    this.topic = topic;
    this.#settings = settings;
    this.client = client;
  }

  /**
   * @param isPatient whether to wait for brokers that are all down. A run that has begun does, and a new one fails at once.
   * @throws `INPUT_UNREADABLE`, as all methods do; `INPUT_NOT_FOUND`, `USAGE`, `JOB_LOAD_FAILED`
   */
  static async open({ topic, envPrefix }: TopicName, isPatient: boolean): Promise<TopicSession> {
    const session = new TopicSession(topic, brokerSettings(envPrefix), await loadClient());
    try {
      await (isPatient ? session.refresh() : session.#describe());
      return session;
    } catch (error) {
      session[Symbol.dispose]();
      throw brokerError(error, topic, session.#settings);
    }
  }

  /** The topic's id; empty before Kafka 2.8. */
  get id(): string {
    const { topicId = "" } = this.#metadata!.topics[0]!;
    return /^[0-]*$/.test(topicId) ? "" : topicId;
  }

  refresh(): Promise<void> {
    return this.#retried(() => this.#describe());
  }

  /** Returns an offset for each partition. */
  async offsets(kind: OffsetKind): Promise<number[]> {
    return (await this.#listed(kind)).map(({ offset }) => offset);
  }

  /** Returns the end of each partition, and the epoch of the leader that has reported it. */
  async ends(): Promise<{ readonly end: number[]; readonly epochs: number[] }> {
    const listed = await this.#listed("end");
    return { end: listed.map(({ offset }) => offset), epochs: listed.map(({ epoch }) => epoch) };
  }

  /** Returns by partition the offset at which the log has left the given epoch of its leader (KIP-320); -1 if that is unknown. */
  epochEnds(epochs: ReadonlyMap<number, number>): Promise<number[]> {
    return this.#fromLeaders(
      (partition) => epochs.has(partition),
      async (connection, own) => {
        const partitions = own.map((partitionIndex) => ({
          partitionIndex,
          currentLeaderEpoch: -1,
          leaderEpoch: epochs.get(partitionIndex),
        }));
        const { api } = this.client.offsetForLeaderEpochV3;
        const { topics } = await api.async(connection, -1, [{ name: this.topic, partitions }]);
        return topics[0]!.partitions.map(({ partition, endOffset }) => [partition, Number(endOffset)]);
      },
    );
  }

  /** Returns how long the topic keeps a tombstone at least; undefined if it is not compacted. */
  tombstoneMs(): Promise<number | undefined> {
    const configurationKeys = ["cleanup.policy", "delete.retention.ms"];
    const resources = [{ resourceType: topicResource, resourceName: this.topic, configurationKeys }];
    return this.#retried(async () => {
      const connection = await this.#leaderOf(0);
      const configs = await this.client.describeConfigsV2.api.async(connection, resources).then(
        ({ results }) => results[0]?.configs,
        (error: unknown) => (isTransient(error) ? Promise.reject(error) : undefined),
      );
      // Reading a topic needs no right to see its settings. A gap then shows that it is compacted.
      const [policy = "compact", keptMs = tombstoneMsDefault] = configurationKeys.map(
        (key) => configs?.find(({ name }) => name === key)?.value ?? undefined,
      );
      return policy.includes("compact") ? Number(keptMs) : undefined;
    });
  }

  #listed(kind: OffsetKind): Promise<{ readonly offset: number; readonly epoch: number }[]> {
    // Messages have whole milliseconds, so a finer time is rounded up.
    const timestamp =
      typeof kind === "object"
        ? BigInt(kind.getTime() + Math.sign(finerNanosOf(kind)))
        : kind === "start"
          ? -2n
          : -1n;
    return this.#fromLeaders(
      () => true,
      async (connection, own) => {
        const partitions = own.map((partitionIndex) => ({
          partitionIndex,
          currentLeaderEpoch: -1,
          timestamp,
        }));
        const { api } = this.client.listOffsetsV5;
        const { topics } = await api.async(connection, -1, kind === "end" ? 0 : 1, [
          { name: this.topic, partitions },
        ]);
        return topics[0]!.partitions.map(({ partitionIndex, offset, leaderEpoch }) => [
          partitionIndex,
          { offset: Number(offset), epoch: leaderEpoch },
        ]);
      },
    );
  }

  /** Asks each leader about its wanted partitions, and returns the answers by partition. */
  #fromLeaders<T>(
    isWanted: (partition: number) => boolean,
    ask: (connection: Connection, partitions: readonly number[]) => Promise<(readonly [number, T])[]>,
  ): Promise<T[]> {
    return this.#retried(async () => {
      const wanted = this.#metadata!.topics[0]!.partitions.filter(({ partitionIndex }) =>
        isWanted(partitionIndex),
      );
      const answers: T[] = [];
      const ofLeader = async (leader: number): Promise<void> => {
        const own = wanted
          .filter(({ leaderId }) => leaderId === leader)
          .map(({ partitionIndex }) => partitionIndex);
        for (const [partition, answer] of await ask(await this.#leaderOf(own[0]!), own))
          answers[partition] = answer;
      };
      await Promise.all([...new Set(wanted.map(({ leaderId }) => leaderId))].map(ofLeader));
      if (Object.keys(answers).length < wanted.length) throw new Error("an answer lacks partitions");
      return answers;
    });
  }

  /** Returns at least one batch, from the one with this offset on; undefined if the partition does not have that offset. */
  async fetch(partition: number, offset: number): Promise<Fetched | undefined> {
    for (;;) {
      const fetched = await this.#fetchOnce(partition, offset);
      // A throttled answer is a sign of life, so it does not count against the patience for a dead leader.
      if (fetched?.throttleMs)
        await setTimeout(fetched.throttleMs, undefined, { signal: this.#closed.signal });
      if (fetched?.batches.length !== 0) return fetched;
    }
  }

  #fetchOnce(partition: number, offset: number): Promise<Fetched | undefined> {
    return this.#retried(async () => {
      const connection = await this.#leaderOf(partition);
      return await fetchFrom(this.client, connection, { topic: this.topic, partition, offset }).catch(
        (error: unknown) => (isAnswer(error, "OFFSET_OUT_OF_RANGE") ? undefined : Promise.reject(error)),
      );
    });
  }

  /** Ends all connections at once. Requests that are under way fail. */
  [Symbol.dispose](): void {
    this.#closed.abort();
    for (const connection of this.#opened.splice(0)) {
      connection.close().catch(() => undefined);
      connection.socket?.destroy();
    }
  }

  async #retried<T>(request: () => Promise<T>): Promise<T> {
    let firstFailureMs: number | undefined;
    for (let waitMs: number = pauseMs.first; ; waitMs = Math.min(2 * waitMs, pauseMs.most)) {
      try {
        if (firstFailureMs !== undefined) await this.#describe();
        return await request();
      } catch (error) {
        firstFailureMs ??= performance.now();
        if (!isTransient(error) || performance.now() - firstFailureMs > patienceMs)
          throw brokerError(error, this.topic, this.#settings);
        await setTimeout(waitMs, undefined, { signal: this.#closed.signal });
      }
    }
  }

  /** Asks all known brokers at once, so that one that hangs costs no time. A broker that has just started may not know the topic. */
  async #describe(): Promise<void> {
    const addresses = [...this.#settings.brokers, ...(this.#metadata?.brokers ?? [])];
    const unique = new Map(addresses.map((each) => [`${each.host}:${each.port}`, each]));
    this.#metadata = await Promise.any([...unique.values()].map((each) => this.#metadataFrom(each))).catch(
      ({ errors }: AggregateError) => Promise.reject(errors.find((each) => !isTransient(each)) ?? errors[0]),
    );
  }

  async #metadataFrom(address: Address): Promise<Metadata> {
    const [{ client, topic }, connection] = [this, await this.#connectionTo(address)];
    const { apiKeys } = await client.apiVersionsV1.api.async(connection);
    const latestOf = (key: number): number => apiKeys.find(({ apiKey }) => apiKey === key)?.maxVersion ?? 0;
    const lacking = neededVersions.filter(({ key, version }) => latestOf(key) < version);
    if (lacking.length > 0) {
      const list = lacking.map(
        ({ name, key, version }) => `${name} ${version} (its latest is ${latestOf(key)})`,
      );
      const message = `The broker at ${address.host}:${address.port} lacks versions of requests that kafka() needs: ${list.join(", ")}. Kafka has them since 2.3, but Azure Event Hubs and older releases of Redpanda do not. Upgrade the brokers, or export the topic to files.`;
      throw new FanfoldError("INPUT_UNSUPPORTED", message, { details: { retry: "never" } });
    }
    const { api } = latestOf(metadataKey) < 10 ? client.metadataV8 : client.metadataV10;
    return await api
      .async(connection, [topic], false, false, false)
      .catch((error: { response?: Metadata }) => {
        // A partition without a leader fails only the requests that need it.
        if (error.response?.topics[0]?.errorCode === 0) return error.response;
        if (!isAnswer(error, "UNKNOWN_TOPIC_OR_PARTITION")) throw error;
        const message = `The Kafka cluster at ${address.host}:${address.port} has no topic ${topic}.`;
        throw new FanfoldError("INPUT_NOT_FOUND", message);
      });
  }

  #leaderOf(partition: number): Promise<Connection> {
    const { brokers, topics } = this.#metadata!;
    const { leaderId } =
      topics[0]!.partitions.find(({ partitionIndex }) => partitionIndex === partition) ?? {};
    const leader = brokers.find(({ nodeId }) => nodeId === leaderId);
    return leader
      ? this.#connectionTo(leader)
      : Promise.reject(new Error(`partition ${partition} has no leader`));
  }

  async #connectionTo({ host, port }: Address): Promise<Connection> {
    const key = `${host}:${port}`;
    const known = this.#connections.get(key);
    const open = await known?.catch(() => undefined);
    if (open?.isConnected()) return open;
    this.#closed.signal.throwIfAborted();
    if (this.#connections.get(key) === known) {
      const { tls, sasl } = this.#settings;
      const connection = new this.client.Connection("fanfold", { ...timeouts, tls, sasl });
      // The requests on a broken connection fail too.
      connection.on("error", () => undefined);
      this.#opened.push(connection);
      this.#connections.set(
        key,
        connection.connect(host, port).then(() => connection),
      );
    }
    return await this.#connections.get(key)!;
  }
}

/** Runs the requests of a listing. */
export async function withTopic<T>(name: TopicName, work: (session: TopicSession) => Promise<T>): Promise<T> {
  using session = await TopicSession.open(name, false);
  return await work(session);
}
