/** Kernels that work on the combiner's table. */

import { readFileSync } from "node:fs";
import type { TextNumberer as Numberer } from "@fanfold/records";
import { dataflow } from "./dataflow-classes.js";
import type { KernelWork } from "./kernel-work.js";
import { segmentRound } from "./segment-round.js";

const {
  BlockGatherer,
  KeyEncoder,
  NumericTable,
  PartitionChooser,
  RecordBuffer,
  ShortKeys,
  SortedEntries,
  TextNumberer,
  ValueEncoder,
} = dataflow;

type Kernel = InstanceType<typeof dataflow.Kernel>;
type Writer = InstanceType<typeof dataflow.SegmentWriter>;
type Table = InstanceType<typeof NumericTable>;

const partitions = 4;
const chooser = new PartitionChooser({}, partitions, undefined);
const tableBytes: number = 32 * 1024 * 1024;
/** The size of the text. With strings of the whole text, the benchmark would mostly measure these. */
const textBytes: number = 8 * 1024 * 1024;
const freshBytes: number = 64 * 1024;

export const tableWorks: readonly KernelWork[] = [
  {
    name: "foldKeys",
    about: "words emitted as strings, some hundred folded at a time, or one by one",
    prepare({ words }, isWith) {
      return () => {
        const kernel = dataflow.takeKernel()!;
        const table = tableIn(kernel);
        const texts = new FreshWords(words);
        return {
          run: () => (isWith ? foldTogether(texts, table, kernel) : foldSingly(texts, table)),
          sparedMs: () => texts.cpuMs,
          answer: () => answerOf(table, kernel),
        };
      };
    },
  },
  {
    name: "addEntries",
    about: "sums by text added to the table, or one by one",
    prepare({ words }, isWith) {
      const numberer = TextNumberer.take()!;
      const text = readFileSync(words).subarray(0, textBytes);
      numberer.keepSums(() => undefined);
      numberer.countsWords = true;
      countAll(numberer, text);
      return () => {
        const kernel = dataflow.takeKernel()!;
        const table = tableIn(kernel);
        return {
          run: () => (isWith ? addTogether(numberer, table, kernel) : addSingly(numberer, table)),
          answer: () => answerOf(table, kernel),
        };
      };
    },
  },
  {
    name: "sortEntries, writeBlock",
    about: "a table sorted and written as a segment, or as records of a buffer",
    prepare({ words, dir }, isWith) {
      const kernel = dataflow.takeKernel()!;
      const table = tableIn(kernel);
      foldTogether(new FreshWords(words), table, kernel);
      const { mark } = kernel;
      return () => {
        kernel.rewind(mark);
        const gatherer = isWith ? undefined : new BlockGatherer(kernel);
        const write = (writer: Writer): void => {
          if (isWith) new SortedEntries(kernel, table, { partitions, chooser }).writeTo(writer);
          else writeRecords(table, kernel, writer);
        };
        return segmentRound({ dir, partitions, gatherer, write });
      };
    },
  },
];

const lineFeed = 10;

/** Whole lines, as many as are numbered at a time. */
function* partsOf(text: Buffer): Generator<Buffer> {
  for (let at = 0; at < text.length;) {
    const part = text.subarray(at, at + dataflow.numberedBytesMax);
    const whole = part.subarray(0, part.lastIndexOf(lineFeed) + 1 || part.length);
    yield whole;
    at += whole.length;
  }
}

/** Words as a map function emits them: each has just been made, and lies in the cache. */
class FreshWords {
  /** Processor time that making them has taken. */
  cpuMs = 0;
  readonly #text: string;

  constructor(path: string) {
    this.#text = readFileSync(path).toString("latin1");
  }

  *[Symbol.iterator](): Generator<readonly string[]> {
    for (let at = 0; at < this.#text.length; at += freshBytes) {
      const before = process.cpuUsage();
      const words = this.#text.slice(at, at + freshBytes).split(/\s+/);
      const { user, system } = process.cpuUsage(before);
      this.cpuMs += (user + system) / 1000;
      yield words;
    }
  }
}

function tableIn(kernel: Kernel): Table {
  return new NumericTable({ fold: "sum", chooser, bytesMax: tableBytes, memory: kernel });
}

/** Different keys and the sum of all sums. */
function answerOf(table: Table, kernel: Kernel): string {
  let total = 0;
  for (let number = 0; number < table.count; number += 1) total += table.valueAt(number);
  const answer = `${table.count} ${total}`;
  dataflow.returnKernel(kernel);
  return answer;
}

function foldTogether(texts: Iterable<readonly string[]>, table: Table, kernel: Kernel): void {
  const keys = new ShortKeys(kernel, "sum");
  const encoder = new KeyEncoder();
  const makeRoom = (): void => void table.makeRoom(tableBytes / 64);
  for (const some of texts) {
    for (const text of some) {
      if (!keys.add(text, 1) && !keys.addEncoded(encoder.bytes, encoder.encode(text), 1)) {
        table.add(text, encoder, 1);
      }
      if (keys.isFull) keys.flush(table, makeRoom);
    }
  }
  keys.flush(table, makeRoom);
}

function foldSingly(texts: Iterable<readonly string[]>, table: Table): void {
  const encoder = new KeyEncoder();
  for (const some of texts) for (const text of some) addOne(text, 1, table, encoder);
}

function addOne(text: string, value: number, table: Table, encoder: InstanceType<typeof KeyEncoder>): void {
  encoder.encode(text);
  table.add(text, encoder, value);
}

function countAll(numberer: Numberer, text: Buffer): void {
  for (const part of partsOf(text)) {
    for (let done = 0; done < part.length;) done = numberer.words(part, done, part.length).end;
  }
}

/** As a collector does with the sums of words when there is more than those. */
function addTogether(numberer: Numberer, table: Table, kernel: Kernel): void {
  const { length } = numberer.texts;
  const at = kernel.allocate(dataflow.sumsAtOnce * dataflow.entryBytes);
  const encoder = new KeyEncoder();
  for (let from = 0; from < length;) {
    const to = Math.min(from + dataflow.sumsAtOnce, length);
    numberer.copyEntries(from, to, kernel.bytes, at);
    let done = 0;
    table.withKernel(kernel, () => {
      done = kernel.calls.addEntries(at, to - from);
    });
    from += done;
    if (from === to) continue;
    addSum(numberer, from, table, encoder);
    from += 1;
  }
}

function addSingly(numberer: Numberer, table: Table): void {
  const encoder = new KeyEncoder();
  for (let number = 0; number < numberer.texts.length; number += 1) addSum(numberer, number, table, encoder);
}

function addSum(
  numberer: Numberer,
  number: number,
  table: Table,
  encoder: InstanceType<typeof KeyEncoder>,
): void {
  const sum = numberer.sumOf(number);
  if (sum !== 0) addOne(numberer.texts[number]!, sum, table, encoder);
}

/** Writes a table that is only a part of the data: its entries become records, which a kernel sorts as well. */
function writeRecords(table: Table, kernel: Kernel, writer: Writer): void {
  const buffer = new RecordBuffer({ partitions, bytesMax: 2 * tableBytes, memory: kernel, chooser });
  const values = new ValueEncoder();
  table.forEach(values, (partition, keys, start, end, valueLength) => {
    buffer.append(partition, keys, start, end, values.bytes, valueLength);
  });
  const streamOf = buffer.sorted();
  for (let p = 0; p < partitions; p += 1) dataflow.writeStream(streamOf(p), p, writer, undefined);
}
