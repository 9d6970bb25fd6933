/** A Kafka topic as the input of a job. */
import {
  asDate,
  type ColumnRecord,
  checkOptions,
  columnSpecs,
  type DeclaredRecord,
  FanfoldError,
  type JsonLinesOptions,
  jsonLines,
  type MessageFormat,
  type NestedColumns,
  type NestedFields,
  type OptionNames,
  type Source,
  type SourceSpec,
  type SplitsContext,
  sourceColumns,
  type TemporalTime,
  warnJob,
} from "@fanfold/job";
import { messageBatches, type Reading, type TopicSplit } from "./message-batches.js";
import {
  beginningsOf,
  dividedRanges,
  isSameTopic,
  positionAfter,
  rangesBetween,
  sumOf,
  survivingPart,
  type TopicPosition,
  type TopicState,
  withReached,
} from "./offset-ranges.js";
import { registeredSchemas } from "./schema-registry.js";
import { type TopicSession, withTopic } from "./topic-session.js";

export interface KafkaOptions extends Pick<JsonLinesOptions, "dateFormat" | "timeZone" | "longNumbers"> {
  readonly topic: string;
  /** The format of the values. `"avro"` needs a schema registry in `SCHEMA_REGISTRY_URL`. Default: `"json"`. */
  readonly format?: "json" | "avro" | undefined;
  /** The time of the first message that a new load reads. Later runs ignore it. Default: the oldest message. */
  readonly startAt?: Date | TemporalTime | undefined;
  /** The most offsets that one run reads, divided among the partitions. Default: no limit. */
  readonly maxMessages?: number | undefined;
  /** Goes on with a warning if the topic has lost messages or tombstones, or was made anew. Default: the run fails. */
  readonly skipLost?: boolean | undefined;
  /** The number of tasks. By default, each has 25,000 to 500,000 offsets. */
  readonly splits?: number | undefined;
  /** The beginning of the variables' names, for a job with several clusters. Default: `KAFKA`, as in `KAFKA_BROKERS`. */
  readonly envPrefix?: string | undefined;
}

export interface KafkaMessage<Value, Key = string> {
  readonly key: Key | undefined;
  /** Undefined in a tombstone, which deletes its key. */
  readonly value: Value | undefined;
  /** In their order. A name may occur several times. */
  readonly headers: readonly { readonly name: string; readonly value: Uint8Array | undefined }[];
  /** The producer's time, or the broker's if the topic has `LogAppendTime`. */
  readonly time: Date;
  readonly partition: number;
  readonly offset: number;
}

type GivenOptions = KafkaOptions & {
  readonly fields?: NestedFields | NestedColumns | undefined;
  readonly as?: Reading["as"] | undefined;
};

const optionNames: OptionNames<GivenOptions> = {
  topic: ["topics", "subscribe"],
  fields: ["columns", "schema"],
  as: [],
  format: ["valueFormat"],
  startAt: ["since", "from", "startingTimestamp", "startingOffsets"],
  maxMessages: ["limit", "maxOffsetsPerTrigger"],
  skipLost: ["failOnDataLoss"],
  splits: ["minPartitions"],
  envPrefix: ["brokers", "bootstrapServers"],
  dateFormat: [],
  timeZone: ["tz"],
  longNumbers: [],
};

/**
 * Reads the committed messages of a topic, up to its present end. Within `newRows()`, each run reads only those that are new. A row
 * is a message's JSON value, with `fields` as in `jsonLines()`, or with `format: "avro"` its Avro record, with `fields` as in `avro()`.
 * With `as: "messages"`, it also has the key, headers, time, partition
 * and offset. With `as: "bytes"`, its key and value are not decoded.
 *
 * It needs the package `@platformatic/kafka`. The brokers are set in the workers' environment: `KAFKA_BROKERS`, `KAFKA_USERNAME` and so on.
 *
 * @throws `JOB_INVALID` for invalid options
 * @example
 * kafka({ topic: "orders", fields: { id: "bigint", amount: "number" } })
 */
export function kafka<const F extends NestedFields>(
  options: KafkaOptions & { readonly fields: F; readonly as?: "values" },
): Source<DeclaredRecord<F>>;
export function kafka<const F extends NestedFields>(
  options: KafkaOptions & { readonly fields: F; readonly as: "messages" },
): Source<KafkaMessage<DeclaredRecord<F>>>;
export function kafka<const F extends NestedColumns>(
  options: KafkaOptions & { readonly format: "avro"; readonly fields: F; readonly as?: "values" },
): Source<ColumnRecord<F>>;
export function kafka<const F extends NestedColumns>(
  options: KafkaOptions & { readonly format: "avro"; readonly fields: F; readonly as: "messages" },
): Source<KafkaMessage<ColumnRecord<F>>>;
export function kafka(
  options: KafkaOptions & { readonly as: "bytes" },
): Source<KafkaMessage<Uint8Array, Uint8Array>>;
export function kafka<T = unknown>(
  options: KafkaOptions & { readonly as: "messages" },
): Source<KafkaMessage<T>>;
export function kafka<T = unknown>(options: KafkaOptions & { readonly as?: "values" }): Source<T>;
export function kafka(options: GivenOptions): Source<unknown> {
  const problem = problemOf(options ?? {});
  if (problem !== undefined) throw new FanfoldError("JOB_INVALID", `kafka: ${problem}`);
  const { topic, as = "values", skipLost = false, envPrefix = "KAFKA" } = options;
  const values = valueFormat(options);
  const reading: Reading = { topic, envPrefix, as, skipLost };
  const read: MessageFormat["read"] = (split, { warn }) => messageBatches(reading, split as TopicSplit, warn);
  if (as === "values")
    Object.defineProperty(read, sourceColumns, { value: (values.json ?? values.avro)?.fields });
  checkOptions("kafka", options, optionNames);
  return {
    reader: {
      kind: "source",
      name: `kafka:${topic}`,
      isPlain: true,
      ...listing(reading, options),
      messages: { ...values, read },
    },
  };
}

function valueFormat(options: GivenOptions): Pick<MessageFormat, "json" | "avro"> {
  const { as, format, fields, dateFormat, timeZone, longNumbers, envPrefix = "KAFKA" } = options;
  if (format === "avro")
    return {
      avro: {
        ...(fields && { fields: columnSpecs("kafka", fields as NestedColumns) }),
        schemasOf: (id, place) => registeredSchemas(envPrefix, id, place),
      },
    };
  const { reader } = jsonLines({
    ...(fields && { fields: fields as NestedFields }),
    ...(dateFormat && { dateFormat }),
    ...(timeZone !== undefined && { timeZone }),
    ...(longNumbers && { longNumbers }),
  });
  return as === "bytes" ? {} : { json: reader as NonNullable<MessageFormat["json"]> };
}

function problemOf({
  topic,
  format,
  dateFormat,
  timeZone,
  longNumbers,
  fields,
  as = "values",
  startAt,
  maxMessages,
  splits,
  skipLost,
  envPrefix,
}: GivenOptions): string | undefined {
  if (typeof topic !== "string" || !/^[\w.-]{1,249}$/.test(topic))
    return 'topic must be the name of one topic: letters, digits, ".", "_" or "-"';
  if (!["values", "messages", "bytes"].includes(as)) return 'as must be "values", "messages" or "bytes"';
  if (as === "bytes" && fields !== undefined) return 'fields cannot be used with as: "bytes"';
  if (!["json", "avro"].includes(format ?? "json"))
    return 'format must be "json" or "avro". Read other formats with as: "bytes"';
  if (as === "bytes" && format !== undefined) return 'format cannot be used with as: "bytes"';
  if (format === "avro" && (dateFormat ?? timeZone ?? longNumbers) !== undefined)
    return 'dateFormat, timeZone and longNumbers cannot be used with format: "avro", whose schemas give the types';
  if (startAt !== undefined && !((asDate(startAt)?.getTime() ?? -1) >= 0))
    return "startAt must be a Date or a Temporal time, not before 1970";
  for (const [name, count] of Object.entries({ maxMessages, splits }))
    if (count !== undefined && !(Number.isSafeInteger(count) && count >= 1))
      return `${name} must be a whole number of at least 1`;
  if (typeof (skipLost ?? false) !== "boolean") return "skipLost must be true or false";
  return /^\w+$/.test(envPrefix ?? "KAFKA")
    ? undefined
    : "envPrefix must be the beginning of a variable's name, such as EVENTS";
}

function listing(
  reading: Reading,
  { startAt, maxMessages, splits: count }: KafkaOptions,
): Required<Pick<SourceSpec, "position" | "splits" | "waiting">> {
  const { topic, skipLost } = reading;
  /** Where a new load begins. A partition without a message from `startAt` on begins at its end, which is asked for first. */
  const begunOf = async (session: TopicSession, stable?: readonly number[]): Promise<number[]> => {
    if (startAt === undefined) return await session.offsets("start");
    const ends = stable ?? (await session.offsets("stable"));
    return (await session.offsets(asDate(startAt)!)).map((offset, n) =>
      offset < 0 ? (ends[n] ?? 0) : offset,
    );
  };
  const tombstoneMsOf = async (session: TopicSession): Promise<number | undefined> =>
    reading.as === "values" ? undefined : await session.tombstoneMs();
  const position = ({ since: given, warn = warnJob }: SplitsContext): Promise<TopicPosition> =>
    withTopic(reading, async (session) => {
      const [since, nowMs] = [given as TopicPosition | undefined, Date.now()];
      // In this order, no offset is beyond the next one. A partition that is added meanwhile waits for the next run.
      const [start, stable] = [await session.offsets("start"), await session.offsets("stable")];
      const state = { topic, id: session.id, start, stable, ...(await session.ends()) };
      const begun = since === undefined && startAt !== undefined ? await begunOf(session, stable) : undefined;
      const kept = since && (await surviving(session, since, state));
      const until = positionAfter(since, state, { kept, begun, maxMessages, skipLost, warn });
      const tombstoneMs = await tombstoneMsOf(session);
      return tombstoneMs === undefined ? until : withReached([since, until], { stable, nowMs, tombstoneMs });
    });
  return {
    position,
    splits: ({ warn = warnJob, ...context }: SplitsContext) =>
      withTopic(reading, async (session): Promise<TopicSplit[]> => {
        const [since, until] = [context.since as TopicPosition | undefined, context.until as TopicPosition];
        const state = {
          topic,
          id: session.id,
          start: await session.offsets("start"),
          ...(await session.ends()),
        };
        const ranges = rangesBetween(
          [since && (await surviving(session, since, state)), until, await surviving(session, until, state)],
          state,
          { skipLost, warn },
        );
        const reached = since && isSameTopic(since.id, until.id) ? since.reached : undefined;
        const tombstoneMs = reached && (await tombstoneMsOf(session));
        const expiry = tombstoneMs !== undefined && { tombstonesExpireMs: reached!.timeMs + tombstoneMs };
        return dividedRanges(ranges, count).map((own) => ({ id: session.id, ranges: own, ...expiry }));
      }),
    waiting: ({ since }) =>
      withTopic(reading, async (session) => {
        const start = await session.offsets("start");
        const first = since === undefined ? await begunOf(session) : start;
        const state = { id: session.id, ...(await session.ends()) };
        const kept =
          since === undefined ? undefined : await surviving(session, since as TopicPosition, state);
        const from = beginningsOf(kept, { id: session.id, first });
        return sumOf(start.map((oldest, n) => Math.max(0, state.end[n]! - Math.max(oldest, from[n]!))));
      }),
  };
}

function surviving(
  session: TopicSession,
  position: TopicPosition,
  state: Pick<TopicState, "id" | "end" | "epochs">,
): Promise<TopicPosition> {
  return survivingPart(position, state, (epochs) => session.epochEnds(epochs));
}
