/**
 * Applies the job's combiner, or the partial aggregation of its reducer, whenever a sorted stream is written to disk:
 * for a buffer and for merged runs.
 */

import type { Aggregator } from "@fanfold/job";
import { ValueEncoder } from "@fanfold/records";
import { GroupStream } from "../group/group-stream.js";
import { GroupValues } from "../group/group-values.js";
import { PlacesStream } from "../segment/places-stream.js";
import type { RecordStream, RecordView } from "../segment/record-view.js";
import type { SegmentWriter } from "../segment/segment-writer.js";
import { thrownByUser } from "../user-error.js";
import { Accumulators } from "./accumulators.js";
import { FirstRecords } from "./first-records.js";
import { addUp, foldGroup, mergeStates } from "./fold-group.js";
import { aggregatePartially, CountedSum, isPartial, type PartialAggregator } from "./partial-aggregation.js";

export type CombineFunction = (key: unknown, values: Iterable<unknown>) => unknown;
export type Combine = Aggregator<unknown, unknown> | CombineFunction | FirstRecords;
/** Combines the values of a key when sorted runs are merged. Accumulators do so for the states of their aggregator. */
export type RunCombiner = Combine | Accumulators;

/** How many records are processed before other work gets a turn. */
const stepRecords = 4096;
/** Large records end a step earlier. The buffers of compressed blocks are freed only when the event loop has a turn. */
const stepBytes = 2 ** 20;

/** Writes all records of one partition to `writer`. A combiner reduces them to one per key. */
export function writeStream(
  stream: RecordStream,
  partition: number,
  writer: SegmentWriter,
  combine: Combine | undefined,
): void {
  const steps = new StreamWriter({ stream, partition, writer, combine });
  while (!steps.writeSome());
}

export interface StreamWriterOptions {
  readonly stream: RecordStream;
  readonly partition: number;
  readonly writer: SegmentWriter;
  readonly combine: RunCombiner | undefined;
}

/** Does the work of `writeStream` in steps, for streams that are too long for one turn of the event loop. */
export class StreamWriter {
  readonly #options: StreamWriterOptions;
  readonly #groups: GroupStream | undefined;
  readonly #encoder: ValueEncoder | undefined;

  constructor(options: StreamWriterOptions) {
    this.#options = options;
    if (options.combine === undefined) return;
    this.#groups = new GroupStream(options.stream);
    this.#encoder = new ValueEncoder();
  }

  /** Writes some records. Returns true after the last one. */
  writeSome(): boolean {
    return this.#groups === undefined
      ? this.#writePlain()
      : this.#writeCombined(this.#groups, this.#encoder!);
  }

  #writePlain(): boolean {
    const { stream, partition, writer } = this.#options;
    if (stream instanceof PlacesStream && writer.takesPlaces) return writePlaces(stream, partition, writer);
    return this.#writeSome(stream);
  }

  #writeSome(stream: RecordStream): boolean {
    const { partition, writer } = this.#options;
    const [view, untilBytes] = [stream.view, writer.bytes + stepBytes];
    for (let left = stepRecords; left > 0 && writer.bytes < untilBytes; left--) {
      if (!stream.next()) return true;
      writer.append(
        partition,
        view.bytes,
        view.keyStart,
        view.keyEnd,
        view.bytes,
        view.valueStart,
        view.valueEnd,
      );
    }
    return false;
  }

  #writeCombined(groups: GroupStream, encoder: ValueEncoder): boolean {
    const { partition, writer } = this.#options;
    const combine = this.#options.combine!;
    const keep = ({ bytes, valueStart, valueEnd }: RecordView): void =>
      writer.append(partition, groups.keyBytes, 0, groups.keyLength, bytes, valueStart, valueEnd);
    const [until, untilBytes] = [groups.records + stepRecords, writer.bytes + stepBytes];
    while (groups.records < until && writer.bytes < untilBytes) {
      if (!groups.nextGroup()) return true;
      if (isPartial(combine)) {
        this.#writeAhead(groups, encoder, combine);
        continue;
      }
      if (combine instanceof FirstRecords) {
        combine.choose(groups, "values", keep);
        continue;
      }
      try {
        if (combine instanceof Accumulators) mergeStates(groups, combine).write(0, encoder);
        else if (typeof combine === "function") encoder.encode(callCombine(groups, combine));
        else if (combine.kind === "sum") this.#encodeSum(groups, encoder, combine);
        else encoder.encode(foldGroup(groups, combine));
      } catch (thrown) {
        throw thrownByUser(thrown, { function: "combine", key: groups.keyOfGroup() });
      }
      writer.append(partition, groups.keyBytes, 0, groups.keyLength, encoder.bytes, 0, encoder.length);
    }
    return false;
  }

  /**
   * Encodes the exact sum of the group's numbers into `encoder`. If the group also has bigints, their sum is
   * first written as a separate record.
   */
  #encodeSum(groups: GroupStream, encoder: ValueEncoder, combine: Aggregator<unknown, unknown>): void {
    const { partition, writer } = this.#options;
    const sum = new CountedSum();
    const others = addUp(groups, combine, sum, false);
    if (others !== undefined) {
      encoder.encode(combine.finish(others as never));
      writer.append(partition, groups.keyBytes, 0, groups.keyLength, encoder.bytes, 0, encoder.length);
    }
    encoder.encodeNumbers(sum.total.parts());
  }

  #writeAhead(groups: GroupStream, encoder: ValueEncoder, ahead: PartialAggregator): void {
    const { partition, writer } = this.#options;
    const { view } = groups;
    const passOn = (): void => {
      const { bytes, keyStart, keyEnd, valueStart, valueEnd } = view;
      writer.append(partition, bytes, keyStart, keyEnd, bytes, valueStart, valueEnd);
    };
    const numbers = aggregatePartially(groups, ahead, passOn);
    if (numbers.length > 0) {
      encoder.encodeNumbers(numbers);
      writer.append(partition, groups.keyBytes, 0, groups.keyLength, encoder.bytes, 0, encoder.length);
    }
    for (; groups.isInGroup; groups.advance()) passOn();
  }
}

function writePlaces(stream: PlacesStream, partition: number, writer: SegmentWriter): boolean {
  const untilBytes = writer.bytes + stepBytes;
  for (let left = stepRecords; left > 0 && writer.bytes < untilBytes;) {
    const count = stream.nextBatch();
    if (count === 0) return true;
    writer.appendPlaces(partition, stream.placesAt, count);
    left -= count;
  }
  return false;
}

function callCombine(groups: GroupStream, combine: CombineFunction): unknown {
  const values = new GroupValues(groups);
  const combined = combine(groups.keyOfGroup(), values);
  values.end();
  return combined;
}
