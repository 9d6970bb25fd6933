/**
 * Runs `joinOn`: on two shuffles, as a sort-merge join, or with the table of a broadcast side
 * in each task of the other side.
 */

import { FanfoldError, identity } from "@fanfold/job";
import { isFilter, keepsUnmatched, type StepOf } from "@fanfold/planner";
import { encodeValue } from "@fanfold/records";
import { KeyCheck } from "../checks/key-check.js";
import { EncodingCode } from "../codegen/encoding-code.js";
import { JoinKey, unmatchedKey } from "../codegen/join-key.js";
import type { OperatorKind, RunningPlace } from "../codegen/operator.js";
import { type Cell, type Code, cellOf, type Operator, RowCode } from "../codegen/row-code.js";
import { type FieldValues, getterOf } from "../codegen/row-literal.js";
import type { EmitFunction } from "../program/emitter.js";
import { copiesMatches, copyingDecoded, copyingStreamed } from "../sharing/copied-matches.js";
import { RecordBuffer } from "../shuffle/record-buffer.js";
import { broadcastTableAt } from "./broadcast-table.js";
import { conditionOf, TestedEntries, takingCandidates } from "./join-condition.js";
import { holdsScalars, type JoinTable } from "./join-table.js";
import { absent, carriedAt, joinedRows, sourcesOf } from "./joined-rows.js";

export const joinOn: OperatorKind<StepOf<"joinOn">> = {
  join: ({ name, kind }) => ({ kind, step: `"${name}"`, folds: [] }),
  shuffle: (_step, _at, exchange) => (exchange === undefined ? {} : { reduce: identity() }),
  write(step, given, at, exchange) {
    const { side = 0 } = exchange;
    const target = at.task.direct[at.stage.exchanges.indexOf(exchange)];
    const key = new JoinKey(step, side, at);
    const keepsMissing = keepsUnmatched(step.kind, side);
    const needsOnlyKeys = side === 1 && isFilter(step.kind) && step.where === undefined;
    const fields = needsOnlyKeys ? [] : carriedAt(at)?.[side];
    const carried = carrier(fields);
    const emit = fields === undefined ? given : namingFields(given, fields);
    let missing = 0;
    const emitUnmatched = (value: unknown): void => emit(unmatchedKey(side, missing++), value);
    return {
      push(row) {
        const own = key.of(row);
        if (own === undefined) {
          if (keepsMissing) emitUnmatched(carried(row));
        } else emit(own, carried(row));
      },
      generate(row, code) {
        const { parts, isPresent, key: own } = key.generate(row, code);
        const cells = fields?.map((field) => row.cell(field));
        const list = cells?.map((cell) => cell.code).join(", ");
        const value = list === undefined ? row.code : list === "" ? "null" : `[${list}]`;
        const fallback = `${code.bind(emit)}(${own}, ${value});`;
        code.block(`if (${isPresent})`, () => {
          if (cells === undefined || !(target instanceof RecordBuffer)) code.line(fallback);
          else
            EncodingCode.write(code, { target, cells: parts.length + cells.length, fallback }, (encoding) => {
              encoding.key(parts);
              const keyEnd = code.compute(encoding.at);
              encoding.values(cells);
              code.line(`${code.bind(target)}.commit(${keyEnd}, ${encoding.at});`);
            });
        });
        if (keepsMissing) code.line(`else ${code.bind(emitUnmatched)}(${value});`);
      },
    };
  },
  read(step, next, at) {
    const give = joinedRows(step, next, at);
    const copies = copiesMatches(at.mayPartsBeModified);
    const giveCopy = copies ? joinedRows(step, { push: copyingDecoded(next.push) }, at) : give;
    const take: EmitFunction = (_key, pair) => give((pair as Pair)[0], (pair as Pair)[1]);
    const takeShared: EmitFunction = (_key, pair) => {
      const [left, right] = [(pair as Pair)[0], (pair as Pair)[1]];
      if (!copies || (holdsScalars(left) && holdsScalars(right))) give(left, right);
      else giveCopy(left, right);
    };
    const takeCandidates = takingCandidates(step, at, { take, takeShared });
    return { take, takeShared, takeCandidates };
  },
  run(step, given, at) {
    const small = at.stage.broadcasts!.find((each) => each.step === at.id)!.side;
    const key = new JoinKey(step, 1 - small, at);
    const keys = new KeyCheck(at.task.observer, `"${step.name}"`, "join");
    const table = broadcastTableAt(at, `"${step.name}"`, keys);
    const first = (own: unknown): number => {
      if (own === undefined) return -1;
      keys.see(own);
      return table.first(own);
    };
    const firstCode = (row: RowCode, code: Code): string =>
      key.lookUp(row, code, (own) => `${code.bind(first)}(${own})`, table.isInMemory);
    const lookUp = { small, key, table, first, firstCode };
    return (isFilter(step.kind) ? filtering : matching)(step, given, at, lookUp);
  },
};

/** Finds the rows of the broadcast side `small` that have the key of a row of the other side. */
interface LookUp {
  readonly small: number;
  readonly key: JoinKey;
  readonly table: JoinTable;
  first(key: unknown): number;
  firstCode(row: RowCode, code: Code): string;
}

/** Runs a semi or an anti join with a broadcast side. */
function filtering(step: Step, next: Operator, at: RunningPlace, lookUp: LookUp): Operator {
  const { key, table, first, firstCode } = lookUp;
  const isSemi = step.kind === "semi";
  const testFor = conditionOf(step, at, 0);
  if (testFor === undefined)
    return {
      push(row) {
        if (first(key.of(row)) >= 0 === isSemi) next.push(row);
      },
      generate: (row, code) =>
        code.block(`if (${firstCode(row, code)} ${isSemi ? ">=" : "<"} 0)`, () => code.pass(next, row)),
    };
  const tested = new TestedEntries(table, rowsIn(table, false, at));
  const carry = carrier(carriedAt(at)?.[0]);
  return {
    push(row) {
      const entry = first(key.of(row));
      if ((entry >= 0 && tested.some(entry, testFor(carry(row)))) === isSemi) next.push(row);
    },
  };
}

function rowsIn(table: JoinTable, copies: boolean, at: RunningPlace): (entry: number) => unknown {
  return table.keptRows?.(copies, at.task.memory.open()) ?? ((entry) => table.row(entry));
}

/** Runs any other join with a broadcast side. */
function matching(step: Step, given: Operator, at: RunningPlace, lookUp: LookUp): Operator {
  const { small, key, table, first, firstCode } = lookUp;
  const copies = copiesMatches(at.mayPartsBeModified);
  const matchAt = rowsIn(table, copies, at);
  // All matches of one row share its values.
  const shared =
    copies && !table.isUnique
      ? copyingStreamed(given.push, at.pipeline.steps[at.id]!.isPlain === true)
      : undefined;
  const next = shared ?? given;
  const carried = carriedAt(at);
  const carry = carrier(carried?.[1 - small]);
  const [join, joinCopy] = [joinedRows(step, given, at), shared && joinedRows(step, next, at)];
  const keepsRow = keepsUnmatched(step.kind, 1 - small);
  const testFor = conditionOf(step, at, 1 - small);
  const tested = testFor && new TestedEntries(table, matchAt);
  const entries = tested ?? table;
  const giveAll = (row: unknown, firstEntry: number): void => {
    if (firstEntry < 0 && !keepsRow) return;
    const own = carry(row);
    let entry = tested && firstEntry >= 0 ? tested.first(firstEntry, key.of(row), testFor(own)) : firstEntry;
    if (entry < 0 && !keepsRow) return;
    const give = joinCopy === undefined || holdsScalars(own) ? join : joinCopy;
    if (give === joinCopy) shared!.begin(own as object);
    do {
      const match = entry < 0 ? undefined : matchAt(entry);
      if (small === 1) give(own, match);
      else give(match, own);
      if (entry >= 0) entry = entries.next(entry);
    } while (entry >= 0);
  };
  return {
    push: (row) => giveAll(row, first(key.of(row))),
    generate(row, code) {
      const [entry, rows] = [firstCode(row, code), code.bind(table)];
      const test = `if (${keepsRow || `${entry} >= 0`})`;
      if (carried === undefined || tested)
        return code.line(`${test} ${code.bind(giveAll)}(${row.code}, ${entry});`);
      const width = carried[small]!.length;
      const objects = shared
        ? carried[1 - small]!.map((name) => row.cell(name)).filter(({ isScalar }) => !isScalar)
        : [];
      const body = (): void => {
        const matched = matchedCells({ table, matchAt }, width, entry, code);
        const cells = sourcesOf(carried, 1 - small).map(({ name, from, field }): [string, Cell] => [
          name,
          from === small ? matched[field as number]! : row.cell(name),
        ]);
        code.pass(objects.length > 0 ? next : given, new RowCode({ cells: new Map(cells) }));
      };
      code.block(test, () => {
        if (objects.length > 0)
          code.line(`${code.bind(shared)}.begin([${objects.map((cell) => cell.code)}]);`);
        if (table.isUnique) body();
        else code.block("do", body, `while (${entry} >= 0 && (${entry} = ${rows}.next(${entry})) >= 0);`);
      });
    },
  };
}

type Step = StepOf<"joinOn">;
type Pair = readonly unknown[];

/**
 * Returns the expressions for the fields of the table's row at `entry`. If `entry` is negative, there is no
 * match, and they evaluate to missing values.
 */
function matchedCells(
  { table, matchAt }: { readonly table: JoinTable; readonly matchAt: (entry: number) => unknown },
  width: number,
  entry: string,
  code: Code,
): readonly Cell[] {
  const columns = table.columns?.(width);
  if (columns === undefined) {
    const match = code.compute(`${entry} < 0 ? ${code.bind(absent)} : ${code.bind(matchAt)}(${entry})`);
    return Array.from({ length: width }, (_, field) => ({ code: `${match}[${field}]` }));
  }
  return columns.map((column) => {
    const own = column.indices === undefined ? entry : `${code.bind(column.indices)}[${entry}]`;
    const index = code.compute(`${entry} < 0 ? ${code.bind(column.values.length)} : ${own}`);
    return cellOf(column, { values: code.bind(column.values), index }, code);
  });
}

/**
 * Returns a function that converts a row to the form in which it is shuffled: the row itself, or the values
 * of `fields`.
 */
function carrier(fields: readonly string[] | undefined): (row: unknown) => unknown {
  if (fields === undefined) return (row) => row;
  const getters = fields.map(getterOf);
  return fields.length === 0 ? () => null : (row) => getters.map((get) => get(row as FieldValues));
}

/** The refusal of a row that is shuffled as a list of values would name an index. */
function namingFields(emit: EmitFunction, fields: readonly string[]): EmitFunction {
  return (key, values) => {
    try {
      emit(key, values);
    } catch (thrown) {
      if (!(thrown instanceof FanfoldError && thrown.code === "VALUE_UNSUPPORTED")) throw thrown;
      try {
        encodeValue(Object.fromEntries(fields.map((name, n) => [name, (values as Pair)[n]])));
      } catch (named) {
        // The task's guard already holds this error.
        thrown.message = (named as Error).message;
      }
      throw thrown;
    }
  };
}
