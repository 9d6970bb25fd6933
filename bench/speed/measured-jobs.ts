/** The jobs whose memory and scaling are measured, each with the data that it reads. */
import type { AnswerLayout } from "./answer.js";
import type { DataKind } from "./data/data-file.js";

export interface MeasuredJob {
  /** Of its file in `jobs/`. */
  readonly name: string;
  readonly kind: DataKind;
  readonly layout: AnswerLayout;
}

export const measuredJobs: readonly MeasuredJob[] = [
  { name: "words", kind: "zipf", layout: "pairs" },
  { name: "words-user", kind: "zipf", layout: "pairs" },
  { name: "words-kernel", kind: "zipf", layout: "pairs" },
  { name: "inverted-index", kind: "zipf", layout: "pairs" },
  { name: "sort-fixed", kind: "sort", layout: "ordered" },
  { name: "json", kind: "json", layout: "pairs" },
  { name: "json-kernel", kind: "json", layout: "pairs" },
];
