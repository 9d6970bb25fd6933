/** Generates the code that adds a row to its group, without creating an object for the row or its key. */
import { type AggregatorPart, hasPlainDays, isDayObject } from "@fanfold/job";
import { type PartialGroups, takenCode } from "../aggregate/partial-groups.js";
import { memoCode } from "./dictionary-memo.js";
import { EncodingCode } from "./encoding-code.js";
import { type Cell, type Code, type RowCode, textsOf } from "./row-code.js";

export interface GroupedRow {
  readonly row: RowCode;
  /** The expressions of the key's fields. `key` is the expression of the whole key. */
  readonly cells: readonly Cell[];
  readonly key: string;
  readonly parts: readonly AggregatorPart[];
  /** Set if the aggregator has extra parts, which count for each key field how often it is `null` or a day. */
  readonly hasMissingKeys: boolean;
  /** Set if the table's field check expects the list of the aggregators' inputs instead of the row. */
  readonly isProjected: boolean;
}

export function addCode(groups: PartialGroups, given: GroupedRow, code: Code): void {
  const { row, cells, parts, hasMissingKeys, isProjected } = given;
  const table = code.bind(groups);
  if (!isProjected) code.check(row, groups.fields);
  const place = code.compute(`${table}.begin()`);
  const known = memoCode(cells, code);
  if (known === undefined) stageCode(groups, given, place, code);
  else {
    const { memo, slots, slot } = known;
    groups.memos.push(memo);
    const own = `${code.bind(groups.groups)}[${place}]`;
    code.block(`if (${slot} < 0 || (${own} = ${slots}[${slot}] - 1) < 0)`, () => {
      stageCode(groups, given, place, code);
      code.line(`if (${slot} >= 0) { ${table}.findGroups(); ${slots}[${slot}] = ${own} + 1; }`);
    });
  }
  const nulls = (hasMissingKeys ? cells : []).map((cell) =>
    code.compute(`${isNullOrDayCode(cell, code)} ? 1 : 0`),
  );
  const put = (part: number, value: string): void =>
    code.line(groups.putCode(part, place, value, (each) => code.bind(each)));
  const values = parts.map((part, index) => {
    const { field, of } = part;
    const taken = (): string =>
      of ? code.call(of, row) : field === undefined ? code.whole(row) : row.cell(field).code;
    const value = code.compute(takenCode(part, taken, (each) => code.bind(each)));
    put(index, value);
    return value;
  });
  for (const [index, isNull] of nulls.entries()) put(parts.length + index, isNull);
  const check = code.bind(groups.fields);
  if (isProjected) code.line(`if (${check}.isOpen) ${check}.see([${values.join()}]);`);
  code.line(`${table}.directPairs += 1;`);
}

/** Whether a value is one of those that its key does not give back: `null`, unlike `undefined`, and a day, unlike a plain `Date`. */
export function isNullOrDay(value: unknown): boolean {
  return value === null || isDayObject(value);
}

/** The code makes no string or date of a column's value. */
function isNullOrDayCode({ code: value, isScalar, source }: Cell, code: Code): string {
  const general = isScalar ? `${value} === null` : `${code.bind(isNullOrDay)}(${value})`;
  if (source === undefined) return general;
  const { values, index, kind, unless = "false" } = source;
  if (kind.holds === "texts") return kind.hasNulls === true ? `${index} >= ${values}.length` : "false";
  if (kind.holds !== "days" || hasPlainDays()) return general;
  return `(${unless} ? ${general} : ${kind.hasNulls === true} || ${values}[${index}] !== undefined)`;
}

function stageCode(groups: PartialGroups, { cells, key }: GroupedRow, place: string, code: Code): void {
  const { keys } = groups;
  const table = code.bind(keys);
  const fallback = `${table}.stage(${place}, ${key});`;
  const encode = (parts: readonly Cell[]): void =>
    EncodingCode.write(code, { target: keys, cells: parts.length, fallback }, (encoding) => {
      encoding.key(parts);
      code.line(`${table}.stageWritten(${place}, ${encoding.at});`);
    });
  // Without a key, all rows are in group 0.
  if (cells.length === 0)
    code.line(`if (${table}.size === 0) { ${fallback} ${code.bind(groups)}.findGroups(); }`);
  else if (cells.length > 1 || textsOf(cells[0]!) !== undefined) encode(cells);
  else {
    const part = code.compute(cells[0]!.code);
    code.line(
      `if (typeof ${part} === "number" && (${part} | 0) === ${part}) ${table}.stageInteger(${place}, ${part} | 0);`,
    );
    code.block("else", () => encode([{ code: part }]));
  }
}
