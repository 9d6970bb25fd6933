/**
 * Reads one partition of a shuffle. It passes the program an aggregate per key, each key with its values, or
 * single rows. If pairs are output unchanged, it can also copy them to the writer without decoding them.
 */

import { type Aggregator, notePath } from "@fanfold/job";
import { decodeKeyAt, decodeValueAt } from "@fanfold/records";
import { aggregationOf } from "../aggregate/aggregation.js";
import type { FirstRecords } from "../aggregate/first-records.js";
import { HashAggregation } from "../aggregate/hash-aggregation.js";
import { SummedStream } from "../aggregate/summed-stream.js";
import { type GroupBy, GroupStream } from "../group/group-stream.js";
import { GroupValues } from "../group/group-values.js";
import { isThenable } from "../pace.js";
import type { ReduceChain } from "../program/program.js";
import { PlacesStream } from "../segment/places-stream.js";
import type { RecordStream, RecordView } from "../segment/record-view.js";
import type { Feed } from "../task/attempt.js";
import { GatheredOutput } from "./gathered-output.js";
import { clockInterval, PartitionFeed } from "./partition-feed.js";
import { RawPairView } from "./raw-pairs.js";

export class ShuffleFeed extends PartitionFeed {
  /** The number of pairs that were written undecoded. */
  #rawPairs = 0;
  #aggregation: HashAggregation | undefined;
  #summed: SummedStream | undefined;
  /** Set if all pairs are copied to the output unchanged. The records are then not grouped. */
  #passed: GatheredOutput | undefined;

  async run(): Promise<void> {
    const { shuffle } = this.options.program;
    const { outputs, path } = this.attempt;
    const table =
      path.reduce === "numbers" ? await this.#aggregate(aggregationOf(shuffle).hashed()!) : undefined;
    if (table !== undefined) return await this.#writeAggregation(table);
    const stream = await this.#openStream();
    const isPassedOn = path.reduce === "undecoded" && outputs.takesRaw;
    if (isPassedOn) notePath("undecoded-pairs");
    const layout = isPassedOn ? outputs.gathers : undefined;
    if (layout !== undefined && stream instanceof PlacesStream)
      return await this.#passAll(stream, new GatheredOutput(stream, outputs, layout));
    const groups = new GroupStream(stream, shuffle.groupBy as GroupBy | undefined);
    this.use(groups);
    const { push, reduce } = this.chain;
    if (shuffle.firsts !== undefined) await this.eachGroup(groups, this.#firstsStep(groups, shuffle.firsts));
    else if (push !== undefined) await this.#pushAll(groups, push);
    else if (isPassedOn) await this.eachGroup(groups, this.#passStep(groups));
    else
      await this.eachGroup(
        groups,
        reduce === undefined ? this.#foldStep(groups) : this.#callStep(groups, reduce),
      );
  }

  override progress(): ReturnType<Feed["progress"]> {
    const progress = super.progress();
    return { ...progress, bytesIn: this.#aggregation?.bytesRead ?? progress.bytesIn };
  }

  override metrics(): ReturnType<Feed["metrics"]> {
    const metrics = super.metrics();
    return {
      ...metrics,
      recordsIn: (this.#aggregation ?? this.#summed ?? this.#passed)?.records ?? metrics.recordsIn,
      pairsEmitted: this.#rawPairs + (this.#passed?.pairs ?? 0),
      groups: this.groups?.group ?? this.#aggregation?.count ?? metrics.groups,
    };
  }

  override close(): void {
    super.close();
    this.#aggregation?.close();
  }

  /** Returns the partition's records in key order. With `combine: sum()`, each key has one record. */
  async #openStream(): Promise<RecordStream> {
    const { segments, program } = this.options;
    const { shuffle } = program;
    const { sum } = aggregationOf(shuffle);
    const sums = sum && this.attempt.path.hashesSums ? await this.#aggregate(sum) : undefined;
    if (sums !== undefined) return sums.stream();
    const { stream } = await this.openSide(segments, shuffle, 1);
    this.#summed = sum && new SummedStream(stream, sum);
    return this.#summed ?? stream;
  }

  /** Aggregates the whole partition in a kernel; `undefined` if that is not possible. */
  async #aggregate(aggregator: Aggregator<unknown, unknown>): Promise<HashAggregation | undefined> {
    const { segments, partition } = this.options;
    const { memory, pace } = this.attempt;
    const reserved = memory.reserve("merge");
    const aggregation = HashAggregation.take({ partition, aggregator, memoryBytes: reserved.bytes, pace });
    this.#aggregation = aggregation;
    if (await aggregation?.fill([...segments].sort((a, b) => a.order - b.order))) {
      notePath("hash-reduce");
      return aggregation;
    }
    this.#aggregation = undefined;
    aggregation?.close();
    reserved.resize(0);
    return undefined;
  }

  async #writeAggregation(aggregation: HashAggregation): Promise<void> {
    const { outputs, pace } = this.attempt;
    const format = outputs.kernelLines;
    for (let index = 0; index < aggregation.count;) {
      if (format !== undefined) {
        const { bytes, start, end, next, needsFallback } = aggregation.linesFrom(index, format);
        if (next > index) outputs.writeLines(bytes, start, end, next - index);
        this.#rawPairs += next - index;
        index = next;
        await pace.restWhenDue();
        if (!needsFallback) continue;
      }
      this.#takeAggregated(aggregation, index);
      index += 1;
      if ((index & (clockInterval - 1)) === 0) await pace.restWhenDue();
    }
  }

  #takeAggregated(aggregation: HashAggregation, index: number): void {
    if (this.attempt.sample?.skipsNext()) return;
    const { key, value } = aggregation.at(index);
    try {
      this.chain.take!(key, value);
    } catch (thrown) {
      throw this.attempt.blame(thrown, { function: "reduce", key });
    }
  }

  /**
   * Passes each value to `push` as a row. One key may have all rows of the partition, so the clock is checked
   * between rows.
   */
  async #pushAll(groups: GroupStream, push: (row: unknown) => void): Promise<void> {
    const { pace } = this.attempt;
    const { view } = groups;
    // Other rows cannot be skipped, because a step such as `limit` counts them.
    const sample = this.options.program.passesRows ? this.attempt.sample : undefined;
    const waiting = this.chain.pendingObjects;
    this.waiting = waiting;
    const isTaken = (): boolean => waiting!.add(view);
    let clockMask = clockInterval - 1;
    for (let count = 0; groups.isInGroup || groups.nextGroup(); count++) {
      if (waiting === undefined ? !sample?.skipsNext() : !this.inGroup(isTaken))
        this.#pushRow(push, decodeValueAt(view.bytes, view.valueStart, view.valueEnd));
      groups.advance();
      if (waiting?.isFull === true && !(await this.deliver(waiting))) return;
      if ((count & clockMask) !== 0) continue;
      clockMask = pace.isOverdue() ? 0 : clockInterval - 1;
      if (pace.isDue()) await pace.rest();
      if (this.chain.isDone?.() === true) return;
    }
    if (waiting !== undefined) await this.deliver(waiting);
  }

  #pushRow(push: (row: unknown) => void, value: unknown): void {
    if (this.tried !== undefined) {
      this.tried.row(() => push(value), this.#rowOf(value));
      return;
    }
    try {
      push(value);
      this.attempt.guard.check();
    } catch (thrown) {
      throw this.chain.hidesKeys
        ? this.attempt.blame(thrown, { function: "reduce", row: this.#rowOf(value) })
        : this.blame(thrown);
    }
  }

  #rowOf(value: unknown): unknown {
    return this.chain.rowOf === undefined ? value : this.chain.rowOf(value);
  }

  async #passAll(stream: PlacesStream, passed: GatheredOutput): Promise<void> {
    this.#passed = passed;
    const { outputs, guard, pace } = this.attempt;
    const pair = new RawPairView();
    const { view } = stream;
    const passOne = (): void => {
      const { bytes, keyStart, keyEnd, valueStart, valueEnd } = view;
      const key = (): unknown => decodeKeyAt(bytes, keyStart, keyEnd);
      try {
        if (pair.show(view) && outputs.writeRaw(pair)) this.#rawPairs += 1;
        else this.chain.take!(key(), decodeValueAt(bytes, valueStart, valueEnd));
        guard.check();
      } catch (thrown) {
        throw this.attempt.blame(thrown, { function: "reduce", key: key() });
      }
    };
    while (passed.passBatch(passOne) > 0) {
      if (pace.isDue()) await pace.rest();
    }
    passed.flush();
  }

  /** Passes pairs to the writer as they are. Only those that it cannot write from their bytes are decoded. */
  #passStep(groups: GroupStream): () => undefined {
    const { outputs } = this.attempt;
    const take = this.chain.take!;
    const pair = new RawPairView();
    const { view } = groups;
    return () => {
      for (; groups.isInGroup; groups.advance()) {
        if (pair.show(view) && outputs.writeRaw(pair)) this.#rawPairs += 1;
        else take(groups.keyOfGroup(), decodeValueAt(view.bytes, view.valueStart, view.valueEnd));
      }
    };
  }

  #callStep(
    groups: GroupStream,
    reduce: NonNullable<ReduceChain["reduce"]>,
  ): () => PromiseLike<unknown> | undefined {
    const { context, guard, returned: values } = this.attempt;
    const emit = this.chain.take!;
    return () => {
      const given = new GroupValues(groups, guard);
      const returned = reduce(groups.keyOfGroup(), given, emit, context);
      if (isThenable(returned)) return this.#settled(returned, given, groups.group - 1);
      given.end();
      if (returned !== undefined) values.look(returned, groups.group - 1, false);
      return undefined;
    };
  }

  /** Waits for an asynchronous `reduce`, which may keep reading its values until its promise settles. */
  async #settled(pending: PromiseLike<unknown>, values: GroupValues, group: number): Promise<void> {
    try {
      const returned = await pending;
      if (returned !== undefined) this.attempt.returned.look(returned, group, true);
    } finally {
      values.end();
    }
  }

  #firstsStep(groups: GroupStream, firsts: FirstRecords): () => undefined {
    const { push, pendingObjects: waiting } = this.chain;
    this.waiting = waiting;
    const give = (row: RecordView): void => {
      if (waiting?.add(row) !== true) push!(decodeValueAt(row.bytes, row.valueStart, row.valueEnd));
    };
    return () => {
      if (!this.attempt.sample?.skipsNext()) firsts.choose(groups, "rows", give);
    };
  }

  #foldStep(groups: GroupStream): () => undefined {
    const fold = aggregationOf(this.options.program.shuffle).groupFold(this.attempt);
    const take = this.chain.take!;
    const { sample } = this.attempt;
    return () => {
      if (sample?.skipsNext()) return;
      const result = fold(groups);
      take(groups.keyOfGroup(), result);
    };
  }
}
