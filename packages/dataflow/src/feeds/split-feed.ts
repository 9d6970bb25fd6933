/**
 * Delivers the records of a split to a kernel if one can replace the mapper, or else to the program's code.
 */

import { notePath } from "@fanfold/job";
import type { RecordBatch, RecordBlock, RecordSource } from "@fanfold/records";
import { FallbackLines } from "@fanfold/records";
import type { MapChain } from "../program/program.js";
import type { MapPath } from "../program/task-path.js";
import type { Attempt, Feed } from "../task/attempt.js";
import type { MapAttemptOptions, SampleAttemptOptions } from "../task/attempt-options.js";
import { emitsFixed } from "../task/map-path.js";
import { type BlockMapper, blockMapperOf } from "./block-mapper.js";
import { Mapper } from "./mapper.js";
import { splitBytes, strideOf } from "./sampled-split.js";

export class SplitFeed implements Feed {
  readonly #attempt: Attempt;
  readonly #options: MapAttemptOptions;
  readonly #source: RecordSource;
  readonly #chain: MapChain;
  readonly #path: MapPath;
  readonly #mapper: Mapper;
  #blockMapper: BlockMapper | undefined;
  #hasLooked = false;
  readonly #fallbackLines: FallbackLines = new FallbackLines();
  /** The number of records that a kernel has turned into pairs. */
  #kernelRecords = 0;
  /** The error of an offered record. Thrown into the source, it would count as a failure of the source. */
  #failure: { readonly error: unknown } | undefined;
  #offered: RecordBatch | undefined;
  /** The number of records that a sample must still leave out. */
  #unsampled = 0;

  constructor(attempt: Attempt, options: MapAttemptOptions, source: RecordSource) {
    this.#attempt = attempt;
    this.#options = options;
    this.#source = source;
    const { context, position, guard, returned, blame, trial, skips } = attempt;
    const collector = attempt.exchanges?.only;
    const chain = options.program.open(attempt);
    this.#chain = chain;
    this.#path = collector === undefined ? { kind: "records" } : attempt.path.map;
    const isNumbered = this.#path.kind !== "records" || this.#path.isNumbered === true;
    const parts = {
      chain,
      context,
      position,
      guard,
      returned,
      blame,
      trial,
      skips,
      mayRetry: options.isGuest !== true,
      watch: options.rowWatch,
      subject: options.program.subject ?? "map",
      collector: isNumbered ? collector : undefined,
    };
    this.#mapper = new Mapper(parts, attempt.emits[0]!, attempt.pace);
  }

  async run(): Promise<void> {
    const { skips, sample, pace, memory, flow } = this.#attempt;
    const { split } = this.#options;
    const lines = skips === undefined || sample !== undefined ? undefined : this.#source.lineNumbers?.(split);
    try {
      const batches = this.#source.batches(split, memory, this.#takesOffers() ? this.#offer : undefined);
      for await (const batch of flow.isActive ? flow.whileWanted(batches) : batches) {
        if (batch.badFile !== undefined) this.#attempt.skipped.addFile(batch.path, batch.badFile);
        if (this.#failure !== undefined) throw this.#failure.error;
        if (batch !== this.#offered)
          await (sample === undefined ? this.#mapBatch(batch) : this.#sampleBatch(batch));
        await skips?.save(lines);
        await pace.restWhenDue();
        if (this.#chain.isDone?.() === true) break;
      }
    } catch (thrown) {
      throw await this.#attempt.skipped.failure(thrown, lines);
    } finally {
      // A limit may have ended the feed in the middle of a batch.
      await (flow.isActive && skips ? skips.save(lines).finally(() => lines?.close()) : lines?.close());
    }
  }

  end(): boolean {
    return this.#chain.end?.() ?? false;
  }

  progress(): ReturnType<Feed["progress"]> {
    const { recordsIn, bytesIn } = this.#mapper;
    return { recordsIn, bytesIn, bytesTotal: splitBytes(this.#options.split) };
  }

  metrics(): ReturnType<Feed["metrics"]> {
    const { recordsIn, bytesIn } = this.#mapper;
    return { recordsIn, bytesIn, pairsEmitted: this.#kernelRecords, groups: 0, spills: 0, spilledBytes: 0 };
  }

  /** Whether nothing has to run between two records. A loop over the output does: the source may reuse its objects. */
  #takesOffers(): boolean {
    const { skips, sample, flow } = this.#attempt;
    const { backlog, program } = this.#options;
    const hasReader = backlog !== undefined && program.outputs.rows.length > 0;
    return skips === undefined && sample === undefined && !flow.isActive && !hasReader;
  }

  /** Maps a record at once, and returns whether the next one may follow without a turn of the loop in `run`. */
  readonly #offer = (batch: RecordBatch): boolean => {
    this.#offered = batch;
    try {
      this.#mapper.mapSingle(batch);
      return !this.#attempt.pace.isDue() && this.#chain.isDone?.() !== true;
    } catch (error) {
      this.#failure = { error };
      return false;
    }
  };

  #mapBatch(batch: RecordBatch): Promise<void> | undefined {
    if (batch.fixed !== undefined && this.#path.kind === "fixedRecords") {
      this.#attempt.exchanges!.only!.appendFixed(batch.fixed);
      notePath("kernel-map");
      this.#kernelRecords += batch.fixed.count;
      this.#mapper.pass(batch.fixed.count, batch.inputBytes);
      return undefined;
    }
    const { block } = batch;
    if (block !== undefined && this.#canMapBlock(block)) return this.#mapBlock(block, batch);
    const parts = batch.inColumns?.();
    return parts === undefined ? this.#mapper.mapBatch(batch) : this.#mapParts(parts, batch.inputBytes);
  }

  async #mapParts(parts: Iterable<RecordBatch>, inputBytes: number): Promise<void> {
    let bytesLeft = inputBytes;
    for (const part of parts) {
      await this.#mapper.mapBatch(part);
      bytesLeft -= part.inputBytes;
    }
    this.#mapper.pass(0, bytesLeft);
  }

  #sampleBatch(batch: RecordBatch): Promise<void> | undefined {
    const options = this.#options as SampleAttemptOptions;
    const { sample, trial } = this.#attempt;
    if (batch.fixed === undefined || trial !== undefined || !emitsFixed(options.program))
      return this.#sampleRecords(batch, options, sample!.strideMin);
    sample!.emitFixed(batch.fixed, strideOf(batch, batch.fixed.count, options));
    this.#mapper.pass(batch.fixed.count, batch.inputBytes);
    return undefined;
  }

  #sampleRecords(
    batch: RecordBatch,
    options: SampleAttemptOptions,
    least: number,
  ): Promise<void> | undefined {
    const count = batch.columns?.count ?? batch.records.length;
    // A batch always gives its first record, and a whole file is a batch of one.
    if (count > 0 && count <= this.#unsampled) {
      this.#unsampled -= count;
      this.#mapper.pass(count, batch.inputBytes);
      return undefined;
    }
    const stride = Math.max(least, strideOf(batch, count, options));
    if (count > 0) this.#unsampled = Math.ceil(count / stride) * least - count;
    return this.#mapper.mapBatch(batch, stride);
  }

  #canMapBlock(block: RecordBlock): boolean {
    const collector = this.#attempt.exchanges?.only;
    if (this.#blockMapper === undefined && collector !== undefined && !this.#hasLooked) {
      this.#blockMapper = blockMapperOf(this.#path, block.layout, collector, this.#chain.selection);
    }
    this.#hasLooked = true;
    return this.#blockMapper?.canMap(block) ?? false;
  }

  /** Maps a block with a kernel, and falls back to JavaScript for lines that the kernel cannot handle. */
  async #mapBlock(block: RecordBlock, batch: RecordBatch): Promise<void> {
    let bytesLeft = batch.inputBytes;
    for (let at = block.start; at < block.end;) {
      const { end, records, pairs = records } = this.#blockMapper!.mapBlock(block, at);
      if (records > 0) notePath("kernel-map");
      this.#kernelRecords += pairs;
      const bytes = Math.min(bytesLeft, end - at);
      this.#mapper.pass(records, bytes);
      bytesLeft -= bytes;
      at = end;
      if (at >= block.end) break;
      const lines = block.linesAt(at, this.#fallbackLines.next(records));
      await this.#mapper.mapBatch(lines.batch);
      at = lines.end;
    }
    this.#mapper.pass(0, bytesLeft);
  }
}
