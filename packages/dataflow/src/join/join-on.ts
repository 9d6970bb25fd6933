/**
 * Runs `joinOn`: on two shuffles, as a sort-merge join, or with the table of a broadcast side
 * in each task of the other side.
 */
import { isFilter, keepsUnmatched, type StepOf } from "@fanfold/planner";
import { KeyCheck } from "../checks/key-check.js";
import { EncodingCode, encodedCellsMax } from "../codegen/encoding-code.js";
import { JoinKey, unmatchedKey } from "../codegen/join-key.js";
import type { OperatorKind, Place } from "../codegen/operator.js";
import type { Operator } from "../codegen/row-code.js";
import { type Cell, type Code, cellOf, RowCode } from "../codegen/row-code.js";
import { type FieldValues, getterOf } from "../codegen/row-literal.js";
import type { MatchGuard } from "../sharing/match-guard.js";
import { sharedAmong } from "../sharing/shared-rows.js";
import { RecordBuffer } from "../shuffle/record-buffer.js";
import { broadcastTableAt } from "./broadcast-table.js";
import { holdsScalars, type JoinTable } from "./join-table.js";
import { JoinedColumns } from "./joined-columns.js";
import { absent, carriedAt, joinedRows, sourcesOf } from "./joined-rows.js";
import { keyFilterAt, shuffleOfJoin } from "./key-filter.js";

export const joinOn: OperatorKind<StepOf<"joinOn">> = {
  join: ({ name, kind }) => ({ kind, step: `"${name}"`, folds: [] }),
  shuffle: (_step, at, exchange) => shuffleOfJoin(at, exchange),
  write(step, emit, at, exchange) {
    const { side = 0, isKeys = false } = exchange;
    const target = at.task.direct[at.stage.exchanges.indexOf(exchange)];
    const key = new JoinKey(step, side, at);
    const keepsMissing = keepsUnmatched(step.kind, side) && !isKeys;
    const fields = isKeys || (side === 1 && isFilter(step.kind)) ? [] : carriedAt(at)?.[side];
    const filter = isKeys ? undefined : keyFilterAt(at, `"${step.name}"`);
    const carried = carrier(fields);
    let missing = 0;
    const emitUnmatched = (value: unknown): void => emit(unmatchedKey(side, missing++), value);
    return {
      push(row) {
        const own = key.of(row);
        if (own === undefined) {
          if (keepsMissing) emitUnmatched(carried(row));
        } else if (filter?.passes(own) !== false) emit(own, carried(row));
      },
      generate(row, code) {
        const { parts, isPresent, key: own } = key.generate(row, code);
        const cells = fields?.map((field) => row.cell(field));
        const list = cells?.map((cell) => cell.code).join(", ");
        const value = list === undefined ? row.code : list === "" ? "null" : `[${list}]`;
        const fallback = `${code.bind(emit)}(${own}, ${value});`;
        code.block(`if (${isPresent})`, () =>
          code.block(filter === undefined ? "" : `if (${code.bind(filter)}.passes(${own}))`, () => {
            if (cells === undefined || !(target instanceof RecordBuffer)) code.line(fallback);
            else
              EncodingCode.write(
                code,
                { target, cells: parts.length + cells.length, fallback },
                (encoding) => {
                  encoding.key(parts);
                  const keyEnd = code.compute(encoding.at);
                  encoding.values(cells);
                  code.line(`${code.bind(target)}.commit(${keyEnd}, ${encoding.at});`);
                },
              );
          }),
        );
        if (keepsMissing) code.line(`else ${code.bind(emitUnmatched)}(${value});`);
      },
    };
  },
  read(step, next, at) {
    const give = joinedRows(step, next, at);
    const guard = at.mayBeModified ? at.task.guardMatches({ name: step.name, isPlain: true }) : undefined;
    const giveCopy = guard === undefined ? give : joinedRows(step, copying(next, guard, at), at);
    const carried = carriedAt(at);
    const isDecoded =
      carried !== undefined && carried.flat().length <= encodedCellsMax && at.task.path.decode !== "objects";
    return {
      pendingJoined: isDecoded ? new JoinedColumns(carried, next) : undefined,
      take: (_key, pair) => give((pair as Pair)[0], (pair as Pair)[1]),
      takeShared(_key, pair) {
        const [left, right] = [(pair as Pair)[0], (pair as Pair)[1]];
        if (guard === undefined || guard.isSharing || (holdsScalars(left) && holdsScalars(right)))
          give(left, right);
        else giveCopy(left, right);
      },
      matches: guard && { guard, isShared: (value) => !holdsScalars(value) },
    };
  },
  run(step, given, at) {
    const { kind } = step;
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
    if (isFilter(kind))
      return {
        push(row) {
          if (first(key.of(row)) >= 0 === (kind === "semi")) given.push(row);
        },
        generate: (row, code) =>
          code.block(`if (${firstCode(row, code)} ${kind === "semi" ? ">=" : "<"} 0)`, () =>
            code.pass(given, row),
          ),
      };
    const guard = at.task.guardMatches(step);
    const matchAt = table.sharedRows?.(guard, at.task.memory.open()) ?? ((entry: number) => table.row(entry));
    // All matches of one row share its values.
    const isShared = at.mayBeModified && !table.isUnique;
    const next = isShared ? copying(given, guard, at) : given;
    const carried = carriedAt(at);
    const carry = carrier(carried?.[1 - small]);
    const join = joinedRows(step, next, at);
    const give = small === 1 ? join : (row: unknown, match: unknown) => join(match, row);
    const keepsRow = keepsUnmatched(kind, 1 - small);
    const giveAll = (row: unknown, firstEntry: number): void => {
      if (firstEntry < 0 && !keepsRow) return;
      const own = carry(row);
      if (isShared) watchFields(own, guard);
      let entry = firstEntry;
      do {
        give(own, entry < 0 ? undefined : matchAt(entry));
        guard.endMatch();
        if (entry >= 0) entry = table.next(entry);
      } while (entry >= 0);
      guard.endRow();
    };
    return {
      push: (row) => giveAll(row, first(key.of(row))),
      generate(row, code) {
        const [entry, rows, guarding] = [firstCode(row, code), code.bind(table), code.bind(guard)];
        const test = `if (${keepsRow || `${entry} >= 0`})`;
        if (carried === undefined) return code.line(`${test} ${code.bind(giveAll)}(${row.code}, ${entry});`);
        const width = carried[small]!.length;
        const watched = isShared
          ? carried[1 - small]!.map((name) => row.cell(name)).filter(({ isScalar }) => !isScalar)
          : [];
        const isGuarded = watched.length > 0 || table.columns?.(width) === undefined;
        const body = (): void => {
          const matched = matchedCells({ table, matchAt }, width, entry, code);
          const cells = sourcesOf(carried, 1 - small).map(({ name, from, field }): [string, Cell] => [
            name,
            from === small ? matched[field as number]! : row.cell(name),
          ]);
          code.pass(watched.length > 0 ? next : given, new RowCode({ cells: new Map(cells) }));
          if (isGuarded) code.line(`${guarding}.endMatch();`);
        };
        code.block(test, () => {
          for (const cell of watched) code.line(`${guarding}.watch(${cell.code});`);
          if (table.isUnique) body();
          else code.block("do", body, `while (${entry} >= 0 && (${entry} = ${rows}.next(${entry})) >= 0);`);
          if (isGuarded) code.line(`${guarding}.endRow();`);
        });
      },
    };
  },
};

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

/** Returns an operator that passes on copies of the joined rows, unless the guard lets them share. */
function copying(next: Operator, guard: MatchGuard, { id, pipeline }: Place): Operator {
  const shared = sharedAmong("matches", pipeline.steps[id]!.isPlain);
  const pushCopy = (row: unknown): void => {
    watchFields(row, guard);
    next.push(row);
  };
  const push = (row: unknown): void => (guard.isSharing ? next.push(row) : shared.pass(row, pushCopy));
  return {
    push,
    generate(row, code) {
      code.line(`if (!${code.bind(guard)}.isSharing) ${code.bind(push)}(${row.code});`);
      code.block("else", () => code.pass(next, row));
    },
  };
}

/** The row itself is new for each match. */
function watchFields(row: unknown, guard: MatchGuard): void {
  for (const name in row as object) guard.watch((row as FieldValues)[name]);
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
