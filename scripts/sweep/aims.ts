/**
 * For each path that few questions take, the kind of question that may. Tables, fields and constants are still
 * drawn, so some runs meet the path's conditions, and others just miss them.
 */

import type { Switch } from "@fanfold/job";
import { need } from "./draft.js";
import { counting, pairJobs, sorting } from "./pair-jobs.js";
import type { Wishes } from "./settings.js";
import {
  countAndSum,
  distinct,
  distinctOn,
  extendTwice,
  filter,
  flatMap,
  groupBy,
  inTurn,
  joinOn,
  limit,
  lookUp,
  loop,
  mapNested,
  modify,
  nest,
  orderBy,
  reduce,
  regroup,
  type Step,
  select,
  window,
  withSomeLists,
} from "./steps.js";
import type { Shape } from "./tables.js";

export interface Aim extends Wishes, Shape {
  readonly steps: readonly Step[];
  /** The extensions of the formats. Default: any. */
  readonly formats?: readonly string[];
  readonly isUndeclared?: boolean;
}

const joins = [joinOn("inner", "left"), joinOn("right", "full"), joinOn("semi", "anti")];
const filters = [filter(1), filter(2), inTurn(modify, filter(1))];
const top = inTurn(orderBy, limit);

export const aims: Readonly<Partial<Record<Switch, Aim>>> = {
  kernels: {
    steps: [filter(1), select],
    formats: ["jsonl"],
    only: /^"(?:string|int32)/,
    isWide: true,
    optionalShare: 0.8,
  },
  analysis: {
    steps: [counting],
    formats: ["jsonl", "csv"],
    only: /^"(?:string|int32|boolean)/,
    optionalShare: 0,
  },
  "number-table": {
    steps: [groupBy(1, "count"), countAndSum],
    formats: ["csv", "tsv"],
    only: /^"int32/,
    optionalShare: 0,
  },
  "column-loops": { steps: [modify, filter(2)], only: /^"(?:date|timestamp)/, writer: "jsonLines" },
  "compared-times": { steps: filters, formats: ["parquet", "csv"], only: /^"(?:date|timestamp)\??"/ },
  "split-distinct": { steps: [groupBy(0, "countDistinct")], job: {} },
  "keep-partitions": { steps: [regroup] },
  "reduce-in-join": { steps: [reduce(true)] },
  "top-n": { steps: [top] },
  "top-bound": { steps: [top], rowsMin: 70, only: /^"(?:number|timestamp)/ },
  "broadcast-join": { steps: joins, job: { sourceBytes: [1e8, 1e3] } },
  "split-partitions": { steps: [orderBy, ...joins], job: { pieces: [2] } },
  "combine-partitions": {
    steps: [countAndSum, orderBy, ...joins],
    job: { partitions: 3, pieces: [1, 0, 0] },
  },
  "parse-late": { steps: [...filters, top], formats: ["jsonl"], isNested: true, isUndeclared: true },
  "skip-data": { steps: [filter(1), ...filters], formats: ["parquet"] },
  "kernel-map": { steps: [countAndSum, inTurn(modify, countAndSum), ...pairJobs], formats: ["jsonl", "csv"] },
  "undecoded-pairs": { steps: [sorting("string")], writer: "textLines" },
  "dictionary-memo": { steps: [countAndSum, groupBy(2, "count"), ...joins], formats: ["parquet"] },
  "decoded-columns": {
    steps: [orderBy, inTurn(flatMap, orderBy), distinct, distinctOn, window, inTurn(orderBy, modify)],
  },
  "column-output": { steps: [select, modify, ...filters], formats: ["parquet", "csv"], writer: "parquet" },
  "nested-columns": {
    steps: [select, nest, nest],
    formats: ["jsonl"],
    isNested: true,
    isUndeclared: true,
    writer: "parquet",
  },
  "shared-matches": {
    rowsMin: 400,
    steps: [joinOn("inner"), inTurn(joinOn("left"), modify)],
    formats: ["jsonl"],
    isNested: true,
    job: { sourceBytes: [1e8, 1e3] },
  },
  "handed-spills": {
    rowsMin: 400,
    steps: [orderBy, distinct, distinctOn, window, countAndSum, groupBy(2, "count"), loop, ...joins],
    job: { memoryBytes: 2 ** 13, heldBytes: 2 ** 24 },
  },
  "own-rows": { steps: [extendTwice] },
  // At this budget, about half of the tables are handed over.
  "held-rows": {
    rowsMin: 20,
    steps: [orderBy, window, inTurn(orderBy, modify), inTurn(window, orderBy)],
    job: { partitions: 1, pieces: [1], memoryBytes: 2 ** 15, heldBytes: 2 ** 24 },
  },
  "json-paths": { steps: [mapNested, select, countAndSum], formats: ["jsonl"], isNested: true },
  "parquet-paths": { steps: [mapNested], formats: ["parquet"], isNested: true, isUndeclared: true },
  "recalled-texts": { steps: [select, modify, ...filters], formats: ["jsonl", "csv"] },
  "text-bytes": { steps: [select, orderBy, countAndSum, distinct], formats: ["parquet", "csv", "jsonl"] },
  "read-ahead": { steps: [select, limit, countAndSum, ...filters], store: {} },
  "object-cache": { steps: [select, countAndSum, ...joins], store: {} },
  "folder-listing": { steps: [select, limit], store: { isCrowded: true } },
  "listing-reuse": { steps: [select, ...joins], store: {} },
};

const inStore = (aim: Aim): Aim => ({ store: {}, ...aim });

/** Changes the aim at another path so that its questions may take this one too. */
export const additions: Readonly<Partial<Record<Switch, (aim: Aim) => Aim>>> = {
  "shared-matches": followedBy(lookUp(["x"])),
  "read-ahead": inStore,
  "object-cache": inStore,
  "own-rows": followedBy(extendTwice),
  "dictionary-memo": followedBy(lookUp("x")),
  "nested-columns": (aim) => ({ ...followedBy(withSomeLists)(aim), writer: "parquet" }),
  "parquet-paths": (aim) => ({ ...aim, formats: ["parquet"], only: /^(?:struct|"string|"int32)/ }),
};

function followedBy(last: Step): (aim: Aim) => Aim {
  return (aim) => ({
    ...aim,
    steps: aim.steps.map((step) => inTurn(step, ({ isJob }) => need(!isJob), last)),
  });
}
