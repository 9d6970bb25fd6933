/** Decides which offsets a run reads, and divides them among its tasks. It makes no requests. */
import { FanfoldError, type Warn } from "@fanfold/job";

/** Loads store this, so its fields must keep their meaning. */
export interface TopicPosition {
  readonly id: string;
  /** By partition: the offset at which the first load began. An output that is added later begins there too. */
  readonly first: readonly number[];
  /** By partition: the first offset that is not loaded. */
  readonly next: readonly number[];
  /** By partition: the epoch of the leader that had the offsets before `next`; -1 or absent if unknown. */
  readonly epochs?: readonly number[];
  /** Set for a compacted topic whose tombstones are read. */
  readonly reached?: Reached;
}

/**
 * Kafka keeps a tombstone for `delete.retention.ms` after compaction first sees it. So a load misses none as long as it gets to the
 * end that the topic had that long ago.
 */
export interface Reached {
  /** All that the topic had at this time is loaded, or else the load began then. */
  readonly timeMs: number;
  /** Set while the load is behind: the ends that the topic had at a later time, which takes the place of `timeMs` once they are loaded. */
  readonly goal?: { readonly timeMs: number; readonly ends: readonly number[] };
}

/** The offsets of each partition at one time. */
export interface TopicState {
  readonly topic: string;
  readonly id: string;
  readonly start: readonly number[];
  readonly stable: readonly number[];
  readonly end: readonly number[];
  /** The epoch of each partition's leader; -1 if the broker has none. */
  readonly epochs: readonly number[];
}

/** Asks the brokers at which offset each of these partitions has left an epoch. */
export type EpochEnds = (epochs: ReadonlyMap<number, number>) => Promise<readonly number[]>;

/** The offsets from `from` up to, but without, `to`. */
export type OffsetRange = readonly [partition: number, from: number, to: number];

export interface Loss {
  readonly partition: number;
  readonly from: number;
  readonly to: number;
}

interface LossRules {
  readonly skipLost: boolean;
  readonly warn: Warn;
}

/** A task gets at least `least` offsets, so that a frequent load writes one file. Larger runs have about `tasks` tasks, of up to `most`. */
const splitOffsets = { least: 25_000, most: 500_000, tasks: 32 } as const;
const splitsMax = 10_000;
/** Keeps a split's description within its limit. */
const rangesMax = 400;
const namedMax = 5;
const wayOn = "To go on without them, run the job once with kafka({ skipLost: true }).";

/** A topic has no id before Kafka 2.8, and gets one when its cluster is upgraded. */
export function isSameTopic(one: string, other: string): boolean {
  return one === other || one === "" || other === "";
}

/**
 * Returns a position without the offsets that the brokers have lost since, and may have given to other messages. A new leader
 * begins its epoch at the end of its own log, so an epoch that ends before the position has lost its last messages (KIP-320).
 */
export async function survivingPart(
  position: TopicPosition,
  { id, end, epochs }: Pick<TopicState, "id" | "end" | "epochs">,
  epochEnds: EpochEnds,
): Promise<TopicPosition> {
  if (!isSameTopic(position.id, id)) return position;
  const past = [...(position.epochs ?? []).entries()].filter(
    ([partition, epoch]) => epoch >= 0 && (epochs[partition] ?? -1) > epoch,
  );
  const ends = past.length === 0 ? [] : await epochEnds(new Map(past));
  const next = position.next.map((offset, partition) =>
    Math.min(offset, end[partition] ?? offset, (ends[partition] ?? -1) < 0 ? offset : ends[partition]!),
  );
  return { ...position, next };
}

/** Returns where a run begins in each partition, before any loss. `first` is for a load that has not begun. */
export function beginningsOf(
  since: TopicPosition | undefined,
  { id, first }: Omit<TopicPosition, "next">,
): number[] {
  const next = since !== undefined && isSameTopic(since.id, id) ? since.next : [];
  return first.map((offset, partition) => next[partition] ?? offset);
}

/**
 * Returns the position after a run.
 *
 * @param kept the `survivingPart` of `since`
 * @param begun the offsets at which the load begins, if this is its first run
 * @throws `INPUT_CHANGED` if the topic is not the one that has been loaded
 */
export function positionAfter(
  since: TopicPosition | undefined,
  { topic, id, start, stable, end, epochs }: TopicState,
  {
    kept,
    begun = start,
    maxMessages,
    skipLost,
    warn,
  }: LossRules & {
    kept: TopicPosition | undefined;
    begun?: readonly number[] | undefined;
    maxMessages?: number | undefined;
  },
): TopicPosition {
  const isSame = since !== undefined && isSameTopic(since.id, id);
  // A topic never loses a partition, so this broker has not yet heard of a new one.
  if (since?.id === id && id !== "" && since.next.length > start.length)
    throw new FanfoldError(
      "INPUT_UNREADABLE",
      `A broker lists too few partitions of the Kafka topic ${topic}. Run the job again.`,
    );
  const cut = isSame
    ? since.next.findIndex(
        (offset, partition) => offset > (partition < end.length ? kept!.next[partition]! : -1),
      )
    : -1;
  const problem =
    since !== undefined && !isSame
      ? `The Kafka topic ${topic} was deleted and made anew, or is in another cluster. Its last messages may not have been loaded, and its offsets begin anew.`
      : cut >= 0 &&
        `Partition ${cut} of the Kafka topic ${topic} is loaded up to offset ${since!.next[cut]}, but the brokers have lost its messages from offset ${kept!.next[cut]} on, and use those offsets again.`;
  if (problem && !skipLost)
    throw new FanfoldError(
      "INPUT_CHANGED",
      `${problem} To go on with the topic as it is now, run the job once with kafka({ skipLost: true }).`,
      { details: { retry: "never" } },
    );
  if (problem) warn({ code: "EXTRAS_LEFT_OUT", text: problem });
  // A partition that was added has had no message before the load began.
  const first = start.map((_, partition) => (isSame ? (since.first[partition] ?? 0) : begun[partition]!));
  const from = beginningsOf(kept, { id, first }).map((offset, n) =>
    Math.max(start[n]!, Math.min(offset, end[n]!)),
  );
  const counts = from.map((offset, partition) => Math.max(0, stable[partition]! - offset));
  const taken = sharesOf(counts, maxMessages ?? Number.POSITIVE_INFINITY);
  const next = from.map((offset, partition) => offset + taken[partition]!);
  // A new leader alone is no reason for a commit.
  const isIdle = since?.id === id && !problem && next.every((offset, n) => offset === since.next[n]);
  return isIdle ? since : { id, first, next, epochs };
}

/** An idle load commits its time this often within `delete.retention.ms`, so that it does not look like one that has paused. */
const renewals = 10;

/** Adds to a position of a compacted topic how far it has reached. `nowMs` is a time before `stable` was listed. */
export function withReached(
  [since, until]: readonly [TopicPosition | undefined, TopicPosition],
  { stable, nowMs, tombstoneMs }: { readonly stable: readonly number[]; nowMs: number; tombstoneMs: number },
): TopicPosition {
  const before = since !== undefined && isSameTopic(since.id, until.id) ? since.reached : undefined;
  if (until === since && before !== undefined && nowMs - before.timeMs < tombstoneMs / renewals) return since;
  const isLoaded = (ends: readonly number[]): boolean => ends.every((end, n) => end <= (until.next[n] ?? 0));
  if (isLoaded(stable)) return { ...until, reached: { timeMs: nowMs } };
  if (before?.goal !== undefined && !isLoaded(before.goal.ends)) return { ...until, reached: before };
  const timeMs = (before?.goal ?? before)?.timeMs ?? nowMs;
  return { ...until, reached: { timeMs, goal: { timeMs: nowMs, ends: stable } } };
}

/** Reports offsets that compaction has removed too long after a load's position. @throws `INPUT_CHANGED` unless they may be skipped */
export function expiredGap(
  topic: string,
  { partition, from, to }: Loss,
  { skipLost, warn }: LossRules,
): void {
  const text = `Compaction has removed messages that an output lacks, among the offsets ${from} to ${to - 1} of partition ${partition} of the Kafka topic ${topic}. The load is further behind than delete.retention.ms, so tombstones may be gone, and their keys would stay in the output.`;
  const advice =
    "To go on, run the job with kafka({ skipLost: true }) until it has caught up. Then remove those keys with a job that reads the topic without newRows(), and writes it with sync.";
  if (!skipLost)
    throw new FanfoldError("INPUT_CHANGED", `${text} ${advice}`, { details: { retry: "never" } });
  warn({ code: "EXTRAS_LEFT_OUT", text });
}

/** Divides a limit in proportion to the counts. The largest get what rounding leaves, so that no partition waits forever. */
function sharesOf(counts: readonly number[], limit: number): readonly number[] {
  const total = sumOf(counts);
  if (total <= limit) return counts;
  const shares = counts.map((count) => Math.floor((count / total) * limit));
  const largest = [...counts.keys()].sort((one, other) => counts[other]! - counts[one]!);
  for (const partition of largest.slice(0, limit - sumOf(shares)))
    shares[partition] = Math.min(counts[partition]!, shares[partition]! + 1);
  return shares;
}

export function sumOf(counts: readonly number[]): number {
  return counts.reduce((sum, count) => sum + count, 0);
}

/**
 * Returns the offsets between two positions that the topic still has.
 *
 * @param since the `survivingPart` of the earlier position
 * @param kept the `survivingPart` of `until`
 * @throws `INPUT_CHANGED` if the topic lacks some
 */
export function rangesBetween(
  [since, until, kept]: readonly [
    since: TopicPosition | undefined,
    until: TopicPosition,
    kept: TopicPosition,
  ],
  { topic, id, start }: Pick<TopicState, "topic" | "id" | "start">,
  rules: LossRules,
): OffsetRange[] {
  const wanted = beginningsOf(since, until).map((from, partition) => ({
    partition,
    from,
    to: until.next[partition]!,
  }));
  // An output that is behind may lack messages of a topic that has been deleted since.
  const keptFrom = (partition: number): number =>
    (isSameTopic(until.id, id) ? start[partition] : undefined) ?? Number.POSITIVE_INFINITY;
  const lost = wanted.flatMap((each) => [
    { ...each, to: Math.min(each.to, keptFrom(each.partition)) },
    { ...each, from: Math.max(each.from, kept.next[each.partition]!) },
  ]);
  lossOf(
    topic,
    lost.filter(({ from, to }) => from < to),
    rules,
  );
  return wanted
    .map(
      ({ partition, from }): OffsetRange => [
        partition,
        Math.max(from, keptFrom(partition)),
        kept.next[partition]!,
      ],
    )
    .filter(([, from, to]) => from < to);
}

/** Reports offsets that were deleted before they were read. @throws `INPUT_CHANGED` unless they may be skipped */
export function lossOf(topic: string, losses: readonly Loss[], { skipLost, warn }: LossRules): void {
  if (losses.length === 0) return;
  const named = losses
    .slice(0, namedMax)
    .map(({ partition, from, to }) => `${from} to ${to - 1} of partition ${partition}`);
  const more = losses.length > namedMax ? `, and some of ${losses.length - namedMax} more partitions` : "";
  const text = `The Kafka topic ${topic} has deleted messages that an output lacks: the offsets ${named.join(", ")}${more}.`;
  if (!skipLost) throw new FanfoldError("INPUT_CHANGED", `${text} ${wayOn}`, { details: { retry: "never" } });
  warn({ code: "EXTRAS_LEFT_OUT", text });
}

/** Divides ranges into lists with equal numbers of offsets, in their order. */
export function dividedRanges(ranges: readonly OffsetRange[], splits: number | undefined): OffsetRange[][] {
  const total = sumOf(ranges.map(([, from, to]) => to - from));
  const { least, most, tasks } = splitOffsets;
  const count = splits ?? Math.floor(total / Math.min(most, Math.max(least, total / tasks)));
  const size = Math.ceil(total / Math.min(Math.max(1, count), splitsMax));
  const lists: OffsetRange[][] = [];
  let room = 0;
  for (const [partition, first, to] of ranges)
    for (let from = first; from < to;) {
      if (room === 0 || lists.at(-1)!.length === rangesMax) {
        lists.push([]);
        room = size;
      }
      const end = Math.min(to, from + room);
      lists.at(-1)!.push([partition, from, end]);
      room -= end - from;
      from = end;
    }
  return lists;
}
