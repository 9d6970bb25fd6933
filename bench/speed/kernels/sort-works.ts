/** Kernels that sort records and write them as blocks: on those of a sort by ten bytes, as a map attempt holds them. */
import { readFileSync } from "node:fs";
import { dataflow } from "./dataflow-classes.js";
import type { KernelWork } from "./kernel-work.js";
import { segmentRound } from "./segment-round.js";

const { BlockGatherer, PartitionChooser, RecordBuffer, ValueEncoder } = dataflow;

type Kernel = InstanceType<typeof dataflow.Kernel>;
type Writer = InstanceType<typeof dataflow.SegmentWriter>;
type Chooser = InstanceType<typeof PartitionChooser>;
type Records = InstanceType<typeof RecordBuffer>;

const size = 100;
const keyBytes = 10;
/** As the reader hands them on. */
const blockRecords = 640;
/** More than the records take. */
const bytesFactor = 2;
const partitions = 16;
const rowWords = 4;

const onlyOne = new PartitionChooser({}, 1, undefined);
const byHash = new PartitionChooser({}, partitions, undefined);

export const sortWorks: readonly KernelWork[] = [
  {
    name: "appendFixed",
    about: "blocks of fixed records taken into the buffer, or record by record",
    prepare: ({ records }, isWith) => {
      const input = readFileSync(records);
      return () => {
        const kernel = dataflow.takeKernel()!;
        const buffer = bufferIn(isWith ? kernel : memoryOf(kernel), input);
        return {
          run: () => fill(buffer, input),
          answer: () => {
            const answer = `${buffer.count} ${buffer.bytes}`;
            dataflow.returnKernel(kernel);
            return answer;
          },
        };
      };
    },
  },
  placeWork("placeByHash", "partitions of records by the hash of their keys", () => byHash),
  placeWork("placeByRange", "partitions of records by ranges of keys", (input) => {
    const keys = Array.from({ length: partitions - 1 }, (_, index) => keyAt(input, index));
    return new PartitionChooser({}, partitions, keys.sort(Buffer.compare));
  }),
  {
    name: "sortRows, placesOf",
    about: "a full buffer sorted and read in order",
    prepare: ({ records }, isWith) => {
      const input = readFileSync(records);
      return () => {
        const kernel = dataflow.takeKernel()!;
        const buffer = bufferIn(isWith ? kernel : memoryOf(kernel), input);
        fill(buffer, input);
        let read = 0;
        return {
          run: () => {
            const stream = buffer.sorted()(0);
            const { view } = stream;
            for (let i = 1; stream.next(); i += 1)
              read = (read + i * view.bytes[view.keyStart + 1]!) % 2 ** 40;
          },
          answer: () => {
            dataflow.returnKernel(kernel);
            return read;
          },
        };
      };
    },
  },
  {
    name: "gather, putGathered",
    about: "sorted records written as the blocks of a segment, or one by one",
    prepare: ({ records, dir }, isWith) => {
      const kernel = dataflow.takeKernel()!;
      const input = readFileSync(records);
      const buffer = bufferIn(kernel, input);
      fill(buffer, input);
      const gatherer = isWith ? new BlockGatherer(kernel) : undefined;
      return () => {
        const stream = buffer.sorted()(0);
        const write = (writer: Writer): void => dataflow.writeStream(stream, 0, writer, undefined);
        return segmentRound({ dir, partitions: 1, gatherer, write });
      };
    },
  },
];

/** The memory of a kernel, for who is to work in it by itself: other memory would have to be asked for anew. */
function memoryOf(kernel: Kernel): InstanceType<typeof dataflow.PlainMemory> {
  const memory = {
    get bytes() {
      return kernel.bytes;
    },
    allocate: (bytes: number) => kernel.allocate(bytes),
    onMoved: (listener: () => void) => kernel.onMoved(listener),
  };
  return memory as InstanceType<typeof dataflow.PlainMemory>;
}

function bufferIn(memory: ConstructorParameters<typeof RecordBuffer>[0]["memory"], input: Buffer): Records {
  return new RecordBuffer({
    partitions: 1,
    bytesMax: bytesFactor * input.length,
    memory,
    chooser: onlyOne,
  });
}

function fill(buffer: Records, input: Buffer): void {
  const head = new ValueEncoder().headOfBytes(size - keyBytes);
  for (let at = 0; at < input.length; at += blockRecords * size) {
    const bytes = input.subarray(at, at + blockRecords * size);
    const block = { bytes, size, keyBytes, count: bytes.length / size };
    for (let done = 0; done < block.count;) done += buffer.appendFixed(block, done, head);
  }
}

/** The encoded key of a record. */
function keyAt(input: Buffer, index: number): Buffer {
  return Buffer.concat([Buffer.of(bytesTag), input.subarray(index * size, index * size + keyBytes)]);
}

const bytesTag = 9;

/** Rows of all records, as a buffer lays them out, are given their partitions. */
function placeWork(name: string, about: string, chooserOf: (input: Buffer) => Chooser): KernelWork {
  return {
    name,
    about,
    prepare: ({ records }, isWith) => {
      const input = readFileSync(records);
      const count = input.length / size;
      const chooser = chooserOf(input);
      const kernel = dataflow.takeKernel()!;
      const arenaAt = kernel.allocate(bytesFactor * input.length);
      const rowsAt = kernel.allocate(count * rowWords * 4);
      const inputAt = kernel.allocate(input.length + size);
      chooser.prepare(kernel);
      input.copy(kernel.bytes, inputAt);
      kernel.calls.useRows(arenaAt, rowsAt);
      kernel.calls.appendFixed(inputAt, count, size, keyBytes, bytesTag, inputAt, 0, 0, 0);
      const rows = kernel.words(rowsAt, count * rowWords);
      const arena = kernel.bytes.subarray(arenaAt);
      const placeAll = (): void => {
        for (let row = 0; row < rows.length; row += rowWords) {
          rows[row + 3] = chooser.place(arena, rows[row]!, rows[row]! + rows[row + 1]!);
        }
      };
      return () => ({
        run: isWith ? () => chooser.placeRows(kernel, 0, count) : placeAll,
        answer: () =>
          rows.reduce((sum, word, index) => (index % rowWords === 3 ? sum + word * index : sum), 0),
      });
    },
  };
}
