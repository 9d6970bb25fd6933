/** Sends whole rows to a shuffle, each with a key that is computed from some of its fields. */
import type { StepExchange } from "@fanfold/job";
import { partBytesMax } from "../codec/short-parts.js";
import { RecordBuffer } from "../collect/record-buffer.js";
import type { EmitFunction } from "../task/emitter.js";
import { EncodingCode, nameCharsMax } from "./encoding-code.js";
import type { Operator, RunningPlace } from "./operator.js";
import type { Code, RowCode } from "./row-code.js";
import { type FieldValues, flatRow } from "./row-literal.js";

export interface RowKey {
  /** The step's name in messages. */
  readonly step: string;
  readonly check: { readonly isOpen: boolean; see(row: unknown): void };
  /** The fields that `keyOf` reads; `undefined` for all. */
  readonly fields: readonly string[] | undefined;
  keyOf(row: FieldValues): unknown;
}

export function keyedRows(
  { step, check, fields, keyOf }: RowKey,
  emit: EmitFunction,
  at: RunningPlace,
  exchange: StepExchange,
): Operator {
  const write = rowWriter(emit, at, exchange);
  return {
    push(given) {
      const row = flatRow(given, step);
      if (check.isOpen) check.see(row);
      emit(keyOf(row), row);
    },
    generate(row, code) {
      code.flat(row, step, check);
      const key = code.compute(`${code.bind(keyOf)}(${code.part(row, fields && new Set(fields))})`);
      write(key, row, code);
    },
  };
}

/** Sends whole rows to a shuffle that keeps their order. They all have the key `null`. */
export function unkeyedRows(emit: EmitFunction, at: RunningPlace, exchange: StepExchange): Operator {
  const write = rowWriter(emit, at, exchange);
  return { push: (row) => emit(null, row), generate: (row, code) => write("null", row, code) };
}

/** Returns a function that generates the code to shuffle a row. That code encodes it from its fields where it can. */
function rowWriter(
  emit: EmitFunction,
  { task, stage }: RunningPlace,
  exchange: StepExchange,
): (key: string, row: RowCode, code: Code) => void {
  const target = task.direct[stage.exchanges.indexOf(exchange)];
  return (key, row, code) => {
    const [fallback, { cells }] = [`${code.bind(emit)}(${key}, ${row.code});`, row];
    const hasShortNames =
      cells !== undefined && [...cells.keys()].every(({ length }) => length <= nameCharsMax);
    if (!hasShortNames || !(target instanceof RecordBuffer)) return code.line(fallback);
    EncodingCode.write(code, { target, cells: 2 * cells.size + 1, fallback }, (encoding) => {
      encoding.advance(`${code.bind(target)}.putKey(${key}, ${partBytesMax})`);
      const keyEnd = code.compute(encoding.at);
      encoding.fields(cells);
      code.line(`${code.bind(target)}.commit(${keyEnd}, ${encoding.at});`);
    });
  };
}
