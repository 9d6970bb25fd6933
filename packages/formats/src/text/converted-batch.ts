/**
 * Wraps a batch that was parsed from text converted to UTF-8, and maps its positions back to those in the
 * file.
 */

import { FanfoldError } from "@fanfold/job";
import type { Numbers, RecordBatch, RecordBlock } from "@fanfold/records";
import type { ConvertedBlock } from "@fanfold/stores";

/** Calls `parse` on the block, and maps the positions in its batch and errors back to the file. */
export function convertedBatch(
  block: ConvertedBlock,
  parse: (block: ConvertedBlock) => RecordBatch,
): RecordBatch {
  return new ConvertedBatch(
    block,
    placed(block, () => parse(block)),
  );
}

class ConvertedBatch implements RecordBatch {
  readonly path: string;
  readonly inputBytes: number;
  readonly malformed?: readonly FanfoldError[];
  readonly block?: RecordBlock;
  readonly #source: ConvertedBlock;
  readonly #batch: RecordBatch;

  constructor(source: ConvertedBlock, batch: RecordBatch) {
    this.path = batch.path;
    this.inputBytes = batch.inputBytes;
    this.#source = source;
    this.#batch = batch;
    if (batch.malformed !== undefined) this.malformed = batch.malformed.map((error) => moved(error, source));
    const { block } = batch;
    if (block === undefined) return;
    this.block = {
      ...block,
      linesAt: (start, count) => {
        const { batch: lines, end } = placed(source, () => block.linesAt(start, count));
        return { batch: new ConvertedBatch(source, lines), end };
      },
    };
  }

  get records(): readonly unknown[] {
    return placed(this.#source, () => this.#batch.records);
  }

  get numbered(): Numbers | undefined {
    return placed(this.#source, () => this.#batch.numbered);
  }

  offsetOf(index: number): number {
    return this.#source.sourceOf(this.#batch.offsetOf(index));
  }
}

function placed<T>(source: ConvertedBlock, act: () => T): T {
  try {
    return act();
  } catch (error) {
    throw error instanceof FanfoldError ? moved(error, source) : error;
  }
}

/** Returns the error with the file position in its details and its message. */
function moved(error: FanfoldError, source: ConvertedBlock): FanfoldError {
  const { offset } = error.details;
  if (typeof offset !== "number") return error;
  const place = source.sourceOf(offset);
  const message = error.message.replace(` byte ${offset}`, ` byte ${place}`);
  return new FanfoldError(error.code, message, {
    details: { ...error.details, offset: place },
    cause: error.cause,
  });
}
