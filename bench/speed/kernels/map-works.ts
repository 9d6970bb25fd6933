/** Kernels that read and map: measured in map attempts, which end with a segment. */
import type { RecordSource } from "@fanfold/records";
import {
  type AnyJob,
  countEach,
  csv,
  defineJob,
  type Emit,
  identity,
  jsonLines,
  keyBy,
  pick,
  sum,
  words,
} from "fanfold";
import { mapRounds, withoutBlocks, withoutKernels, withoutNumbers } from "./attempts.js";
import type { KernelInput, KernelWork } from "./kernel-work.js";

type Source = RecordSource;
type WordEmit = Emit<string, number>;
interface Access {
  readonly path: string;
  readonly status: number;
  readonly bytes: number;
}

const pairs = { name: "pairs", reduce: identity() };
const sums = { combine: sum(), reduce: sum() };
const fields = { path: "string", status: "int32", bytes: "number" } as const;

const countWords = defineJob({ name: "count", input: words(), map: countEach(), ...sums });
/** It computes its value, so that it is really called. */
const mapAccess = (access: Access, emit: Emit<readonly [string, number], number>): void =>
  emit([access.path, access.status], access.bytes * 8);
const readJson = defineJob({ name: "json", input: jsonLines({ fields }), map: mapAccess, ...sums });

export const mapWorks: readonly KernelWork[] = [
  mapWork({
    name: "countWords",
    about: "countEach() of words(), or the same word by word on numbered words",
    job: countWords,
    input: "words",
    without: withoutBlocks,
  }),
  mapWork({
    name: "markWords",
    about: "words() by a pattern, counted, or the pattern itself",
    job: defineJob({ ...countWords, input: words({ pattern: /[a-z']+/i }) }),
    input: "words",
    without: withoutKernels,
  }),
  mapWork({
    name: "numberWords",
    about: "words() for a map function, or strings made of each",
    job: defineJob({ ...countWords, map: (word: string, emit: WordEmit) => emit(word, 1) }),
    input: "words",
    without: withoutKernels,
  }),
  mapWork({
    name: "addToEach, clearSums",
    about: "numbered words emitted with 1 and counted beforehand, or looked up",
    job: defineJob({ ...countWords, map: (word: string, emit: WordEmit) => emit(word, 1) }),
    input: "words",
    without: withoutNumbers,
  }),
  mapWork({
    name: "addNumbered",
    about: "numbered words emitted with other numbers, or looked up",
    job: defineJob({ ...countWords, map: (word: string, emit: WordEmit) => emit(word, word.length + 1) }),
    input: "words",
    without: withoutNumbers,
  }),
  mapWork({
    name: "scanJson",
    about: "declared fields of JSON for a map function, or JSON.parse",
    job: readJson,
    input: "logs",
    without: withoutKernels,
  }),
  mapWork({
    name: "scanDelimited",
    about: "declared fields of CSV for a map function, or rows made of text",
    job: defineJob({ ...readJson, input: csv({ fields }) }),
    input: "csv",
    without: withoutKernels,
  }),
  mapWork({
    name: "foldColumns",
    about: "keyBy() of declared fields, or the same record by record",
    job: defineJob({ ...readJson, map: keyBy(["path", "status"], pick("bytes")) }),
    input: "logs",
    without: withoutBlocks,
  }),
  mapWork({
    name: "appendColumns",
    about: "keyBy() of declared fields for identity() or a join, or the same record by record",
    job: defineJob({ ...pairs, input: csv({ fields }), map: keyBy(["path", "bytes"], pick("status")) }),
    input: "csv",
    without: withoutBlocks,
  }),
];

interface MapWork extends Pick<KernelWork, "name" | "about"> {
  readonly job: AnyJob;
  readonly input: "words" | "logs" | "csv";
  /** Keeps the attempt from using the kernel. */
  without(source: Source): Source;
}

function mapWork({ name, about, job, input, without }: MapWork): KernelWork {
  return {
    name,
    about,
    prepare: (files: KernelInput, isWith) =>
      mapRounds(job, files[input], files.dir, isWith ? undefined : without),
  };
}
