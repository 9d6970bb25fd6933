/** Questions for `defineJob` and for words, whose built-in mappers and reducers have fast paths of their own. */
import { type AggregateName, aggregated } from "./aggregates.js";
import { type Draft, need } from "./draft.js";
import { fieldOf, groupsOf, type Kind, keyKinds, type Row } from "./plain-values.js";
import { literal, member } from "./source-text.js";
import { keyOf, pairKey, type Step } from "./steps.js";

function define(draft: Draft, code: string, pairs: readonly Row[]): void {
  const partitioner = draft.draws.one([
    "",
    "",
    "",
    "partitioner: rangePartitioner(), ",
    "partitioner: () => 0, ",
  ]);
  draft.code = partitioner;
  draft.isJob = true;
  draft.regroup(code, pairs);
}

/** Returns a mapper that emits a field, or else 1, and the groups that it makes. */
function mapper(draft: Draft, value?: string): [code: string, groups: { key: unknown; rows: Row[] }[]] {
  const isTuple = draft.draws.chance(0.45);
  const keys = [
    ...new Set([pairKey(draft), ...(isTuple && draft.draws.chance(0.6) ? [pairKey(draft)] : [])]),
  ];
  need(value === undefined || !(value in {}));
  const nameOf = (name: string): string => (Array.isArray(draft.rows[0]) ? name : literal(name));
  const listed = (parts: readonly string[]): string => (isTuple ? `[${parts.join(", ")}]` : parts[0]!);
  const own = `(row, emit) => emit(${listed(keys.map((key) => member("row", key)))}, ${value === undefined ? 1 : member("row", value)})`;
  const counting = isTuple && keys.length === 1 ? own : `countEach(${keys.map(nameOf).join(", ")})`;
  const builtIn =
    value === undefined ? counting : `keyBy(${listed(keys.map(nameOf))}, pick(${nameOf(value)}))`;
  const groups = [...groupsOf(draft.rows, (row) => keys.map((key) => row[key])).values()];
  return [
    draft.draws.one([builtIn, builtIn, own, own, `tools.wrap(${own})`]),
    groups.map((rows) => ({
      key: isTuple ? keys.map((key) => keyOf(rows, key)) : keyOf(rows, keys[0]!),
      rows,
    })),
  ];
}

const counters = [
  "reduce: count()",
  "reduce: sum()",
  "combine: sum(), reduce: sum()",
  "combine: sum(), reduce: (key, all, emit) => emit(key, [...all].reduce((a, b) => a + b))",
];

export const counting: Step = (draft) => {
  const [map, groups] = mapper(draft);
  define(
    draft,
    `map: ${map}, ${draft.draws.one(counters)}`,
    groups.map(({ key, rows }) => ({ key, value: rows.length })),
  );
};

const folding =
  (name: AggregateName): Step =>
  (draft) => {
    const { field, of } = aggregated(draft, name);
    const [map, groups] = mapper(draft, field);
    define(
      draft,
      `map: ${map}, reduce: ${name}()`,
      groups.map(({ key, rows }) => ({ key, value: of(rows) })),
    );
  };

const listing: Step = (draft) => {
  const field = draft.field("any");
  const [map, groups] = mapper(draft, field);
  const pairs = groups.map(({ key, rows }) => ({ key, value: rows.map((row) => fieldOf(row, field)) }));
  define(draft, `map: ${map}, reduce: (key, all, emit) => emit(key, [...all])`, pairs);
};

export const sorting =
  (...kinds: readonly Kind[]): Step =>
  (draft) => {
    const field = draft.field(kinds);
    const [map, groups] = mapper(draft, field);
    const pairs = groups.flatMap(({ key, rows }) => rows.map((row) => ({ key, value: fieldOf(row, field) })));
    define(draft, `map: ${map}, reduce: identity()`, pairs);
  };

export const pairJobs: readonly Step[] = [
  counting,
  listing,
  sorting(...keyKinds),
  ...(["sum", "mean", "min", "max"] as const).map(folding),
];

export const wordCount: Step = (draft) => {
  const [map, keyOfWord] = draft.draws.one<[string, (word: string) => string]>([
    ["countEach()", (word) => word],
    ["(word, emit) => emit(word, 1)", (word) => word],
    ['(word, emit) => emit(word.replace("1", "0"), 1)', (word) => word.replace("1", "0")],
  ]);
  const groups = groupsOf(
    draft.rows.map((row) => keyOfWord(row["word"] as string)),
    (word) => word,
  );
  define(
    draft,
    `map: ${map}, ${draft.draws.one(counters)}`,
    [...groups.values()].map((all) => ({ key: all[0], value: all.length })),
  );
};

/** Makes rows of words, so that other steps can follow. */
export const wordRows: Step = (draft) => draft.add(".map((word) => ({ word }))", draft.rows);
