/**
 * For each path that few questions take, the kind of question that may. Tables, fields and constants are still
 * drawn, so some runs meet the path's conditions, and others just miss them.
 */
import type { Switch } from "@fanfold/job";
import { pairJobs, sorting } from "./pair-jobs.js";
import type { Wishes } from "./settings.js";
import {
  countAndSum,
  filter,
  groupBy,
  inTurn,
  joinOn,
  limit,
  loop,
  mapNested,
  modify,
  orderBy,
  reduce,
  regroup,
  type Step,
  select,
} from "./steps.js";

export interface Aim extends Wishes {
  readonly steps: readonly Step[];
  /** The extensions of the formats. Default: any. */
  readonly formats?: readonly string[];
  readonly rowsMin?: number;
  readonly isNested?: boolean;
  readonly isUndeclared?: boolean;
}

const joins = [joinOn("inner", "left"), joinOn("right", "full"), joinOn("semi", "anti")];
const filters = [filter(1), filter(2), inTurn(modify, filter(1))];
const top = inTurn(orderBy, limit);

export const aims: Readonly<Partial<Record<Switch, Aim>>> = {
  "split-distinct": { steps: [groupBy(0, "countDistinct")], job: {} },
  "keep-partitions": { steps: [regroup] },
  "reduce-in-join": { steps: [reduce(true)] },
  "top-n": { steps: [top] },
  "top-bound": { steps: [top], rowsMin: 70 },
  "broadcast-join": { steps: joins, job: { sourceBytes: [1e8, 1e3] } },
  "filter-join": { steps: joins, job: { sourceBytes: [1e11, 1e8] } },
  "split-partitions": { steps: [orderBy, ...joins], job: { pieces: 2 } },
  "parse-late": { steps: [...filters, top], formats: ["jsonl"], isNested: true, isUndeclared: true },
  "skip-data": { steps: filters, formats: ["parquet"] },
  "kernel-map": { steps: [countAndSum, inTurn(modify, countAndSum), ...pairJobs], formats: ["jsonl", "csv"] },
  "undecoded-pairs": { steps: [sorting("string")], writer: "textLines" },
  "dictionary-memo": { steps: [countAndSum, groupBy(2, "count"), ...joins], formats: ["parquet"] },
  "decoded-columns": { steps: [orderBy, ...joins], formats: ["jsonl"], isUndeclared: true },
  "column-output": { steps: [select, modify, ...filters], formats: ["parquet", "csv"], writer: "parquet" },
  "nested-columns": {
    steps: [select, filter(1)],
    formats: ["jsonl"],
    isNested: true,
    isUndeclared: true,
    writer: "parquet",
  },
  "shared-matches": {
    rowsMin: 200,
    steps: [joinOn("inner"), inTurn(joinOn("left"), modify)],
    formats: ["jsonl"],
    isNested: true,
    job: { sourceBytes: [1e8, 1e3] },
  },
  "loop-inputs": { steps: [loop], formats: ["jsonl", "parquet"], isNested: true, job: {} },
  "json-paths": { steps: [mapNested, select, countAndSum], formats: ["jsonl"], isNested: true },
  "parquet-paths": { steps: [mapNested], formats: ["parquet"], isNested: true, isUndeclared: true },
  "text-bytes": { steps: [select, orderBy, countAndSum], formats: ["parquet"] },
};
