import { distinctIdentityOf, identity, isMissing, partsOf, takenOf } from "@fanfold/job";
import type { StepOf } from "@fanfold/planner";
import { encodeValue, type Utf8Texts } from "@fanfold/records";
import { FirstRecords } from "../aggregate/first-records.js";
import { digestOf, distinctKeyCode, distinctKeyOf, isLong, keyCharsMax } from "../codegen/distinct-key.js";
import { rowWriter } from "../codegen/keyed-rows.js";
import { checkOfFields } from "../codegen/named-fields.js";
import type { OperatorKind } from "../codegen/operator.js";
import { type Cell, RowCode, textsOf } from "../codegen/row-code.js";
import { flatRow } from "../codegen/row-literal.js";
import { wholeRows } from "./sort.js";
import { namingRow } from "./sorted-groups.js";

export const distinct: OperatorKind<StepOf<"distinct">> = {
  shuffle: () => ({ reduce: identity(), firsts: new FirstRecords() }),
  write(_step, emit, at, exchange) {
    const write = rowWriter(emit, at, exchange);
    return {
      push: (row) => emit(distinctKeyOf(row), row),
      generate: (row, code) => write(distinctKeyCode(row, code), row, code),
    };
  },
  read: (_step, next, at) => ({ ...wholeRows(next, at.task.path), push: namingRow(next.push) }),
};

export const identities: OperatorKind<StepOf<"identities">> = {
  run({ of: rows, label, by, needsFields }, next, at) {
    const [{ field, of }, step] = [partsOf(by)[0]!, `"${label}"`];
    const check = checkOfFields(at, step, rows, field === undefined ? [] : [field]);
    return {
      push(row) {
        if (needsFields) flatRow(row, step);
        if (check.isOpen) check.see(row);
        const value = of ? of(row) : field === undefined ? row : takenOf(row, field);
        if (!isMissing(value)) next.push({ value: keyOf(value) });
      },
      generate(row, code) {
        if (needsFields) code.flat(row, step, check);
        else code.check(row, check);
        const pass = (key: Cell): void => code.pass(next, new RowCode({ cells: new Map([["value", key]]) }));
        const passKeyOf = (given: string): void => {
          const value = code.compute(given);
          code.block(`if (${value} !== null && ${value} !== undefined)`, () =>
            pass({ code: code.compute(`${code.bind(keyOf)}(${value})`), isScalar: true }),
          );
        };
        if (field === undefined) return passKeyOf(of ? code.call(of, row) : code.whole(row));
        if (row.cells === undefined)
          return passKeyOf(`${code.bind(takenOf)}(${code.whole(row)}, ${code.bind(field)})`);
        const cell = row.cell(field);
        const texts = textsOf(cell);
        if (texts === undefined) return passKeyOf(cell.code);
        code.block(`if (${code.bind(isOwnKey)}(${texts.values}, ${texts.index}))`, () => pass(cell));
        code.block("else", () => passKeyOf(cell.code));
      },
    };
  },
};

/** Whether `keyOf` would return this text unchanged, so that it can stay bytes. */
function isOwnKey({ length, bounds, bytes }: Utf8Texts, index: number): boolean {
  if (index >= length) return false;
  const start = bounds[2 * index]!;
  const size = bounds[2 * index + 1]! - start;
  return size === 0 || (size <= keyCharsMax && bytes[start] !== 0);
}

/** @throws `VALUE_UNSUPPORTED` */
function keyOf(value: unknown): unknown {
  if (typeof value === "function" || typeof value === "symbol") encodeValue(value);
  const key = distinctIdentityOf(value);
  // No identity begins like this.
  return isLong(key) ? `\u0000#${digestOf(key).toString("base64")}` : key;
}
