/** Steps with computed keys, and those that need the order or the whole of a group. */
import { aggregated } from "./aggregates.js";
import { need } from "./draft.js";
import { columnsOf, compare, fieldOf, groupsOf, isMissing, type Row, sumOf } from "./plain-values.js";
import { literal } from "./source-text.js";
import { groupBy, groupsBy, keyOf, type Step, sortedGroups } from "./steps.js";

/** The key may have the name of a field that an aggregator reads. */
const groupByComputed: Step = (draft) => {
  const result = {
    ...aggregated(draft, draft.draws.one(["max", "countPresent", "mode"])),
    name: draft.newName(),
  };
  const [key, own] = [draft.draws.one([result.field, draft.newName()]), draft.field()];
  const [code, run] = draft.function(
    [draft.field(["number", "string"])],
    (value) => `${value} == null ? null : String(${value}).length % 3`,
  );
  const other = draft.newName();
  const keyed = draft.rows.map((row): Row => ({ key: run(row), own: fieldOf(row, own), row }));
  draft.regroup(
    `.groupBy({ [${literal(key)}]: ${code}, ${other}: ${literal(own)} }, { ${result.name}: ${result.code} })`,
    groupsBy(keyed, ["key", "own"]).map((rows) => ({
      [key]: keyOf(rows, "key"),
      [other]: keyOf(rows, "own"),
      [result.name]: result.of(rows.map(({ row }) => row as Row)),
    })),
  );
};

const firstOfEach: Step = (draft) => {
  need(draft.isOrdered);
  const by = draft.field();
  draft.regroup(
    `.distinctOn(${literal(by)})`,
    groupsBy(draft.rows, [by]).map(([first]) => first!),
  );
};

const overGroup: Step = (draft) => {
  const [by, name] = [draft.field(), draft.newName()];
  const { code, of } = aggregated(
    draft,
    draft.draws.one(["sum", "countDistinct", "mode", "percentile", "countPresent"]),
  );
  draft.regroup(
    `.window({ by: ${literal(by)} }, { ${name}: overGroup(${code}) })`,
    groupsBy(draft.rows, [by]).flatMap((rows) => {
      const result = of(rows);
      return rows.map((row) => ({ ...row, [name]: result }));
    }),
  );
};

/** Has a function that waits for later rows, and one that does not. */
const neighbours: Step = (draft) => {
  const by = draft.field();
  const [[order, groups], around, filled] = [sortedGroups(draft, by), draft.newName(), draft.newName()];
  const [{ code, of }, field] = [aggregated(draft, draft.draws.one(["max", "mode", "count"])), draft.field()];
  const [before, following] = [draft.draws.below(3), 1 + draft.draws.below(3)];
  draft.isLax ||= draft.rows.some((row) => isMissing(fieldOf(row, field)));
  draft.regroup(
    `.window({ by: ${literal(by)}, order: ${order} }, { ${around}: rolling(${code}, { rows: ${before + 1}, following: ${following} }), ${filled}: fillDown(${literal(field)}) })`,
    groups.flatMap((rows) => {
      let latest: unknown;
      return rows.map((row, n) => {
        latest = fieldOf(row, field) ?? latest;
        return {
          ...row,
          [around]: of(rows.slice(Math.max(0, n - before), n + following + 1)),
          [filled]: latest,
        };
      });
    }),
  );
};

/** Keeps the row of one field, because the plan may know of fields that no row has. */
const describeField: Step = (draft) => {
  const field = draft.field();
  const kind = columnsOf(draft.rows).get(field);
  const present = draft.rows.map((row) => fieldOf(row, field)).filter((value) => !isMissing(value));
  const distinct = groupsOf(present, (value) => value).size;
  // Above this, the number of distinct values is an estimate.
  need(distinct <= 1024);
  const ranked = present.filter((value) => kind !== "bytes" && !Number.isNaN(value)).sort(compare);
  const hasMean = kind === "number" && ranked.length > 0;
  draft.isLax ||= ranked.some((value) => Object.is(value, -0));
  const summary = {
    field,
    missing: draft.rows.length - present.length,
    distinct,
    min: ranked[0],
    max: ranked.at(-1),
    // The mean of bigints and decimals has no exact value to compare with.
    ...(kind !== "bigint" &&
      kind !== "decimal" && { mean: hasMean ? Number(sumOf(ranked)) / ranked.length : undefined }),
  };
  draft.add(
    `.describe().filter((row) => row.field === ${literal(field)}).select(${Object.keys(summary).map(literal).join(", ")})`,
    [summary],
  );
};

export const groupSteps: readonly Step[] = [
  groupBy(1, "last", "mode"),
  groupBy(1, "percentile"),
  groupByComputed,
  firstOfEach,
  overGroup,
  neighbours,
  describeField,
];
