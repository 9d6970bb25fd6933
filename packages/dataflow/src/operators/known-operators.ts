/** The table of operators. A kind of step that is added to the planner does not compile until it has an entry here. */
import type { Step, StepOf } from "@fanfold/planner";
import { distinct } from "./distinct.js";
import { distinctOn } from "./distinct-on.js";
import { select, withFields } from "./fields.js";
import { groupBy } from "./group-by.js";
import { groups } from "./groups.js";
import { join } from "./join.js";
import { joinAsOf } from "./join-as-of.js";
import { joinOn } from "./join-on.js";
import { keyBy } from "./key-by.js";
import { kept, lastRows } from "./loop.js";
import { filter, flatMap, map, mapValues } from "./map.js";
import { mapAsync, results } from "./map-async.js";
import type { OperatorKind } from "./operator.js";
import { reduce, total } from "./reduce.js";
import { rename } from "./rename.js";
import { sample } from "./sample.js";
import { limit, orderBy, sortBy } from "./sort.js";
import { through } from "./through.js";
import { union } from "./union.js";
import { constant, mapped, toMap } from "./values.js";
import { window } from "./window.js";

const kinds: { readonly [T in Step["type"]]: OperatorKind<StepOf<T>> } = {
  input: {},
  map,
  flatMap,
  filter,
  mapValues,
  mapAsync,
  results,
  keyBy,
  reduce,
  total,
  groups,
  join,
  sortBy,
  through,
  constant,
  mapped,
  toMap,
  kept,
  lastValue: {},
  lastRows,
  select,
  withFields,
  groupBy,
  joinOn,
  orderBy,
  limit,
  union,
  distinct,
  rename,
  drop: rename,
  window,
  distinctOn,
  joinAsOf,
  sample,
  hint: { run: (_step, next) => next },
};

export function operatorOf(step: Step): OperatorKind<Step> {
  return kinds[step.type] as unknown as OperatorKind<Step>;
}
