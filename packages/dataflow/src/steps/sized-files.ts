/** The operators that divide an output into files of a given size. */
import type { WriterSpec } from "@fanfold/job";
import type { StepOf } from "@fanfold/planner";
import { decodeValue, encodeValue, ValueEncoder } from "@fanfold/records";
import { type OperatorKind, type RunningPlace, withoutKey } from "../codegen/operator.js";
import type { Operator } from "../codegen/row-code.js";
import { timesAsWritten } from "../program/converted-times.js";
import type { EmitFunction } from "../program/emitter.js";
import {
  beforeFiles,
  byFolder,
  type FolderCount,
  type FolderKey,
  FolderWeights,
  folderNamer,
  HeaviestFolders,
  type SpreadFolder,
} from "./folder-files.js";

/** The encoded rows of all tasks from which the size of the output is estimated. */
const sampleBytes = 4 * 1024 * 1024;
/** A task's sample consists of about this many runs of adjacent rows, because those compress better than scattered ones. */
const sampleRuns = 4;
/** The most files that are written to measure the overhead of small ones. */
const trialFilesMax = 32;
/** The average size of a tar member's header and padding. */
const memberBytes = 768;
/** Files may be this much larger than asked for, if that saves a file. */
const tolerance = 0.05;

type Count = StepOf<"fileCount">;
type Size = Count["size"];

/** A row's *weight* is its encoded size for `bytesPerFile`, and otherwise 1. */
interface TaskCount {
  readonly weight: number;
  readonly sample: readonly Uint8Array[];
}

interface Division {
  readonly files: number;
  readonly weight: number;
  /** For each task, the weight of all rows before its first. */
  readonly starts: readonly number[];
}

interface FolderDivision {
  readonly bytesPerWeight: number;
  readonly folders: readonly SpreadFolder[];
}

/** A part of the weight of a folder whose rows are numbered after the shuffle. */
interface FolderHeader {
  readonly weight: number;
  readonly bytesPerWeight: number;
}

/** A row with the number of its file, or with its weight if it has no number yet. */
type ShuffledRow = readonly [labelOrWeight: string | number, row: unknown];

function filesFor({ unit, amount }: Size, weight: number, bytesPerWeight: number): number {
  const wanted = {
    files: Math.min(amount, weight),
    rowsPerFile: weight / amount,
    bytesPerFile: (weight * bytesPerWeight) / amount - tolerance,
  }[unit];
  return Math.max(1, Math.ceil(wanted));
}

/** Gives consecutive rows the numbers of their files. */
class Numbering {
  readonly #size: Size;
  readonly #files: number;
  readonly #weight: number;
  #position: number;
  file = -1;
  label = "";

  constructor(size: Size, { files, weight }: Pick<Division, "files" | "weight">, start: number) {
    this.#size = size;
    this.#files = files;
    this.#weight = weight;
    this.#position = start;
  }

  /** Sets `file` and `label` for the next row. With `isTied`, it stays in the file of the last one. */
  next(weight: number, isTied = false): void {
    const { unit, amount } = this.#size;
    const position = this.#position;
    const own = Math.floor(
      unit === "rowsPerFile" ? position / amount : (position * this.#files) / this.#weight,
    );
    this.#position += weight;
    if (own === this.file || isTied) return;
    this.file = Math.min(own, this.#files - 1);
    this.label = String(this.file).padStart(Math.max(5, String(this.#files - 1).length), "0");
  }
}

function weightOf({ writer }: Count, encodedBytes: number): number {
  return encodedBytes + (writer.archives === undefined ? 0 : memberBytes);
}

/** Keeps runs of rows that are evenly spread over a task's rows, within a budget. */
class Sample {
  readonly #budget: number;
  readonly #taskIndex: number;
  #rows: { readonly run: number; readonly bytes: Uint8Array }[] = [];
  #stride = 1;
  #bytes = 0;

  constructor({ tasks, taskIndex }: RunningPlace) {
    this.#budget = sampleBytes / tasks;
    this.#taskIndex = taskIndex;
  }

  add(row: unknown, position: number, length: number): void {
    const run = Math.floor((position * sampleRuns) / this.#budget);
    // Rows that exceed the budget are taken from few tasks.
    if (run % this.#stride !== 0 || this.#taskIndex % Math.ceil(length / this.#budget) !== 0) return;
    this.#rows.push({ run, bytes: encodeValue(row) });
    this.#bytes += length;
    while (this.#bytes > this.#budget && this.#rows.at(-1)!.run > 0) {
      this.#stride *= 2;
      this.#rows = this.#rows.filter((each) => each.run % this.#stride === 0);
      this.#bytes = this.#rows.reduce((sum, { bytes }) => sum + bytes.length, 0);
    }
  }

  get rows(): readonly Uint8Array[] {
    return this.#rows.map(({ bytes }) => bytes);
  }
}

export const fileCount: OperatorKind<Count> = {
  write(step, emit, at) {
    const [encoder, sample] = [new ValueEncoder(), new Sample(at)];
    let weight = 0;
    const weigh = (row: unknown): number => {
      const length = encoder.encode(row);
      sample.add(row, weight, length);
      return weightOf(step, length);
    };
    const folderOf = step.writer.folders && folderNamer(step.writer, step.of, at);
    const folders = new FolderWeights((folder, sum) => emit(folder, [folder, at.taskIndex, sum]));
    return {
      push(row) {
        const own = step.size.unit === "bytesPerFile" ? weigh(row) : 1;
        weight += own;
        if (folderOf !== undefined) folders.add(folderOf(row), own);
      },
      end() {
        folders.flush();
        emit(null, { weight, sample: sample.rows } satisfies TaskCount);
      },
    };
  },
  read(step, { push }, at) {
    const [counts, heaviest] = [[] as TaskCount[], new HeaviestFolders()];
    const end = (): boolean => {
      const sample = counts.flatMap((count) => count.sample);
      const ratio = bytesPerWeight(step, sample, at);
      if (step.writer.folders !== undefined) {
        const folders = heaviest.end().filter(({ weight }) => filesFor(step.size, weight, ratio) > 1);
        push({ bytesPerWeight: ratio, folders } satisfies FolderDivision);
        return false;
      }
      const starts = [0];
      for (const { weight } of counts) starts.push(starts.at(-1)! + weight);
      const weight = starts.at(-1)!;
      push({ files: filesFor(step.size, weight, ratio), weight, starts } satisfies Division);
      return false;
    };
    const take = (count: TaskCount | FolderCount): void =>
      void ("sample" in count ? counts.push(count) : heaviest.add(count));
    return { push: (count) => take(count as TaskCount | FolderCount), end, hidesKeys: true };
  },
};

/** Writes the sample in the output's format. If it fills several files, it is written again as such, with their overhead. */
function bytesPerWeight(
  step: Count,
  sample: readonly Uint8Array[],
  { task, pipeline }: RunningPlace,
): number {
  const asWritten = timesAsWritten(pipeline, step.of, step.writer);
  const measure = (files: readonly (readonly Uint8Array[])[]): { bytes: number; ratio: number } => {
    const weight = files.flat().reduce((sum, row) => sum + weightOf(step, row.length), 0);
    const sizes = files.map((rows) =>
      task.sizeOfFile(
        step.writer,
        rows.map((row) => asWritten(decodeValue(row))),
      ),
    );
    const bytes = sizes.reduce((sum: number, size) => sum + (size ?? Number.NaN), 0);
    return { bytes, ratio: bytes / weight || 1 };
  };
  if (sample.length === 0) return 1;
  const whole = measure([sample]);
  const files = Math.min(sample.length, Math.floor(whole.bytes / step.size.amount));
  if (!(files > 1)) return whole.ratio;
  const [length, trials] = [Math.floor(sample.length / files), Math.min(files, trialFilesMax)];
  const starts = Array.from({ length: trials }, (_, index) => Math.floor((index * sample.length) / trials));
  return measure(starts.map((start) => sample.slice(start, start + length))).ratio;
}

export const fileNumber: OperatorKind<StepOf<"fileNumber">> = {
  run({ side }, { push }, at) {
    const count = at.pipeline.steps[side["count"]!] as Count;
    const encoder = new ValueEncoder();
    const weigh = (row: unknown): number =>
      count.size.unit === "bytesPerFile" ? weightOf(count, encoder.encode(row)) : 1;
    if (count.writer.folders !== undefined)
      return numberInFolders(count, { push, weigh }, at, side["count"]!);
    const division = at.value(side["count"]!) as Division;
    const numbering = new Numbering(count.size, division, division.starts[at.taskIndex]!);
    let sampleKey: string | undefined;
    return {
      push(row) {
        const key = count.size.unit === "rowsPerFile" ? undefined : sampleKeyOf(count.writer, row);
        numbering.next(weigh(row), key !== undefined && key === sampleKey);
        sampleKey = key;
        push([numbering.file / division.files, [numbering.label, row]]);
      },
    };
  },
};

function numberInFolders(
  { writer, size, of }: Count,
  { push, weigh }: { readonly push: Operator["push"]; readonly weigh: (row: unknown) => number },
  at: RunningPlace,
  countId: number,
): Operator {
  const { bytesPerWeight, folders } = at.value(countId) as FolderDivision;
  const spread = new Map(
    folders.map(({ folder, weight, starts }) => {
      const files = filesFor(size, weight, bytesPerWeight);
      return [folder, new Numbering(size, { files, weight }, starts[at.taskIndex] ?? weight)];
    }),
  );
  const folderOf = folderNamer(writer, of, at);
  const others = new FolderWeights((folder, weight) =>
    push([[folder, beforeFiles] satisfies FolderKey, { weight, bytesPerWeight } satisfies FolderHeader]),
  );
  return {
    push(row) {
      const [folder, weight] = [folderOf(row), weigh(row)];
      const numbering = spread.get(folder);
      if (numbering === undefined) others.add(folder, weight);
      else numbering.next(weight);
      const key: FolderKey = [folder, numbering?.file ?? 0];
      push([key, [numbering?.label ?? weight, row] satisfies ShuffledRow]);
    },
    end: () => others.flush(),
  };
}

/** WebDataset takes adjacent members for one sample if their paths are equal up to the first dot of the name. */
function sampleKeyOf(writer: WriterSpec, row: unknown): string | undefined {
  const path = writer.archives && (row as { readonly path?: unknown } | null)?.path;
  return typeof path === "string" ? path.replace(/\.[^/]*$/, "") : undefined;
}

const byShare = {
  partitioner: (share: unknown, partitions: number) => Math.floor(Number(share) * partitions),
};

function withFolderKey(folderOf: (row: unknown) => string, emit: EmitFunction): Operator {
  return { push: (row) => emit([folderOf(row), 0] satisfies FolderKey, row) };
}

export const files: OperatorKind<StepOf<"files">> = {
  shuffle: ({ inFolders }) => (inFolders === undefined ? byShare : byFolder),
  write({ isNumbered, inFolders, of }, emit, at) {
    if (isNumbered) return { push: (pair) => emit(...(pair as [unknown, unknown])) };
    return inFolders ? withFolderKey(folderNamer(inFolders.writer, of, at), emit) : withoutKey(emit);
  },
  read({ isNumbered, output, inFolders }, { push }, { task }) {
    if (!isNumbered) return { push, hidesKeys: true };
    let current: string | undefined;
    let weight = 0;
    let numbering: Numbering | undefined;
    const begin = (header: FolderHeader): void => {
      weight += header.weight;
      const files = filesFor(inFolders!.size, weight, header.bytesPerWeight);
      numbering = new Numbering(inFolders!.size, { files, weight }, 0);
    };
    return {
      push(value) {
        if (!Array.isArray(value)) return begin(value as FolderHeader);
        // The next header belongs to another folder.
        weight = 0;
        const [own, row] = value as unknown as ShuffledRow;
        if (typeof own === "number") numbering!.next(own);
        const label = typeof own === "number" ? numbering!.label : own;
        if (label !== current) task.beginFile(output, label);
        current = label;
        push(row);
      },
      hidesKeys: true,
    };
  },
};
