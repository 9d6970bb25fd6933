/**
 * Generates one function for a sequence of operators. Each field is an expression in that function, so a row object
 * is created only for a step that needs the whole row. A user's function gets an object literal with just the
 * fields that it reads, which lets V8 inline it and allocate nothing.
 */

import {
  columnTimeOf,
  fieldCode,
  finerNanosOf,
  generated,
  isSwitchedOff,
  literalCode,
  notePath,
} from "@fanfold/job";
import { type Fields, fieldsReadBy } from "@fanfold/planner";
import {
  type Column,
  type ColumnBatch,
  columnsCode,
  layoutOf,
  valueCode,
  valueMakers,
} from "@fanfold/records";
import type { Demand } from "../calls/flow.js";
import type { EmitFunction } from "../program/emitter.js";
import type { ColumnLoop } from "../program/program.js";
import { type TimeCode, withConstantDates, withStandIns } from "./compared-times.js";
import { type FieldSource, flatRow, rowMaker, sourceCode } from "./row-literal.js";

/**
 * The maximum number of operators in one generated function, because V8 does not optimize very long ones.
 * Later operators get a function of their own.
 */
const operatorsMax = 24;

/** Receives the rows of a step. Its functions do not use `this`. */
export interface Operator {
  readonly push: (row: unknown) => void;
  /** Like `push`, for a plain object that no other code has, and that the operator may therefore modify. */
  readonly pushOwn?: ((row: unknown) => void) | undefined;
  /** Takes a row that is a key-value pair as two arguments, which saves creating an array. */
  readonly pushPair?: EmitFunction | undefined;
  /** Generates code that does the same as `push`. */
  readonly generate?: ((row: RowCode, code: Code) => void) | undefined;
  /** Passes on the rows that the operator has held back. Called after the last row of the task. */
  readonly end?: (() => void) | undefined;
  /** Set if its demand for rows differs from that of its consumers. */
  readonly demand?: Demand;
}

export interface Cell {
  readonly code: string;
  /** Set if the value is known not to be an object, so that no function can modify it. */
  readonly isScalar?: boolean;
  readonly time?: TimeCode;
  /**
   * Where the value is stored. It is set only in a loop over columns, if the value is an element of an array
   * that stays valid for the whole batch.
   */
  readonly source?: {
    /** The expression for the array. `index` is the expression for the value's position in it. */
    readonly values: string;
    readonly index: string;
    readonly kind: Pick<Column, "holds" | "hasNulls" | "isDictionary">;
    /**
     * An expression that is true if user code may have modified the value, so that the array's element must
     * not be used in its place.
     */
    readonly unless?: string;
  };
}

/**
 * Returns where a field's value is stored, if it is a string that has not been decoded from bytes yet;
 * otherwise `undefined`.
 */
export function textsOf({ source }: Cell): Cell["source"] {
  return source?.kind.holds === "texts" ? source : undefined;
}

/** A row in generated code: a variable, an expression for each of its fields, or a key and a value. */
export class RowCode {
  variable: string | undefined;
  cells: ReadonlyMap<string, Cell> | undefined;
  pair: readonly [key: string, value: RowCode] | undefined;

  constructor(form: Partial<Pick<RowCode, "variable" | "cells" | "pair">>) {
    this.variable = form.variable;
    this.cells = form.cells;
    this.pair = form.pair && [form.pair[0], form.pair[1].copy()];
  }

  /**
   * Returns a copy of the row for use in a nested block, so that variables declared there are not used
   * outside it.
   */
  copy(): RowCode {
    return new RowCode(this);
  }

  get isScalar(): boolean {
    return this.cells !== undefined && [...this.cells.values()].every(({ isScalar }) => isScalar);
  }

  /** The code of an expression for the whole row. Each evaluation may create a new object. */
  get code(): string {
    if (this.cells !== undefined) return literalCode([...this.cells].map(([name, { code }]) => [name, code]));
    return this.pair === undefined ? this.variable! : `[${this.pair[0]}, ${this.pair[1].code}]`;
  }

  /** Returns the expression of one field. The row must be an object: see `Code.flat`. */
  cell(field: string): Cell {
    if (this.cells === undefined) return { code: fieldCode(this.variable!, field) };
    return this.cells.get(field) ?? { code: "undefined", isScalar: true };
  }
}

export class Code {
  readonly #lines: string[] = [];
  readonly #values: Record<string, unknown> = { ...valueMakers };
  /** Set for a loop over columns: the lines of code that run after the last row of a batch. */
  batchEnd: string[] | undefined;
  #names = 0;
  #operators = 0;

  /** Makes a value available to the generated code, and returns the name of its variable. */
  bind(value: unknown): string {
    const name = `given${this.#names++}`;
    this.#values[name] = value;
    return name;
  }

  /** Emits code that evaluates an expression at this point, and returns the name of the variable that holds the result. */
  compute(expression: string): string {
    const name = `value${this.#names++}`;
    this.line(`let ${name} = ${expression};`);
    return name;
  }

  /** In a loop over columns: computes an expression once before the loop, and returns its variable. */
  beforeLoop(expression: string): string {
    const name = `value${this.#names++}`;
    this.#lines[0] += `\nconst ${name} = ${expression};`;
    return name;
  }

  label(): string {
    return `label${this.#names++}`;
  }

  line(text: string): void {
    this.#lines.push(text);
  }

  block(head: string, body: () => void, tail = ""): void {
    this.line(`${head} {`);
    body();
    this.line(`} ${tail}`);
  }

  /**
   * Returns the name of a variable that holds the whole row. Later code reads the fields from that object, because
   * it may be modified.
   */
  whole(row: RowCode): string {
    row.variable ??= this.compute(row.code);
    row.cells = undefined;
    row.pair = undefined;
    return row.variable;
  }

  /** Returns an expression for an object that has at least these fields of the row. With `f`, only that function may get it. */
  part(row: RowCode, fields: Fields, f?: (...given: never) => unknown): string {
    const { cells } = row;
    if (fields === undefined || cells === undefined) return this.whole(row);
    notePath("analysis");
    const read = [...cells].filter(([name]) => fields.has(name));
    if (f === undefined) return new RowCode({ cells: new Map(read) }).code;
    return literalCode(withStandIns(f, read, (value) => this.bind(value)));
  }

  /** Returns the code that calls a user's function with the row. */
  call(f: (...given: never) => unknown, row: RowCode, ...more: readonly unknown[]): string {
    const given = [this.part(row, fieldsReadBy(f), f), ...more.map((value) => this.bind(value))];
    return `${this.bind(withConstantDates(f))}(${given.join(", ")})`;
  }

  /**
   * Generates code that throws if the row is not an object, and then passes it to `check`, which looks for
   * misspelled field names.
   */
  flat(row: RowCode, step: string, check: { readonly isOpen: boolean }): void {
    if (row.cells === undefined) this.line(`${this.bind(flatRow)}(${this.whole(row)}, ${this.bind(step)});`);
    this.check(row, check);
  }

  check(row: RowCode, check: { readonly isOpen: boolean }): void {
    if (!check.isOpen) return;
    const name = this.bind(check);
    this.line(`if (${name}.isOpen) ${name}.see(${row.code});`);
  }

  /** Generates the code that passes the row to an operator. */
  pass(next: Operator, row: RowCode): void {
    if (next.generate !== undefined && this.#operators++ < operatorsMax) next.generate(row, this);
    else if (next.pushPair !== undefined && row.pair !== undefined)
      this.line(`${this.bind(next.pushPair)}(${row.pair[0]}, ${row.pair[1].code});`);
    else this.line(`${this.bind(next.push)}(${row.code});`);
  }

  /** Compiles the code to a function; `undefined` if the runtime forbids code generation. */
  toFunction<T>(parameters: string): T | undefined {
    return generated<T>(`return (${parameters}) => {\n${this.#lines.join("\n")}\n};`, this.#values);
  }
}

/** Returns a function that is compiled at its first call, so that code which no row reaches costs nothing. */
function lazily(
  write: (code: Code) => void,
  fallback: (a: unknown, b: unknown) => void,
): (a: unknown, b?: unknown) => void {
  if (isSwitchedOff("generated-code")) return fallback;
  let run = (a: unknown, b: unknown): void => {
    const code = new Code();
    write(code);
    run = code.toFunction<typeof run>("a, b") ?? fallback;
    run(a, b);
  };
  return (a, b) => run(a, b);
}

/** Returns the operator with its `push` function replaced by generated code. */
export function compiled(operator: Operator): Operator {
  if (operator.generate === undefined) return operator;
  const push = lazily((code) => code.pass(operator, new RowCode({ variable: "a" })), operator.push);
  return { ...operator, push };
}

/**
 * Returns a function that builds a row from its two arguments, as `sources` describes, and passes it to
 * `next`.
 */
export function rowPusher(sources: readonly FieldSource[], next: Operator): (a: unknown, b: unknown) => void {
  const make = rowMaker(sources);
  const cells = new Map(sources.map((source) => [source.name, { code: sourceCode(source) }]));
  return lazily(
    (code) => code.pass(next, new RowCode({ cells })),
    (a, b) => next.push(make(a, b)),
  );
}

/**
 * Returns the expression for one value of a column. `place` has the expressions for the column's array and
 * for the index in it.
 */
export function cellOf(
  { holds, hasNulls = false, isDictionary = false }: Omit<Column, "name">,
  place: { readonly values: string; readonly index: string },
  code: Code,
): Cell {
  const kind = { holds, hasNulls, isDictionary };
  const [value, source] = [valueCode(kind, place), code.batchEnd && { ...place, kind }];
  if (holds === "any" && source === undefined) return { code: value };
  if (holds === "scalars") return { code: value, isScalar: true, ...(source && { source }) };
  // Cache the value in a variable, so that a string is created only once, and all steps get the same `Date`
  // in case one modifies it.
  const made = code.compute("undefined");
  const cell = { code: `(${made} ??= ${value})` };
  if (holds === "texts") return { ...cell, isScalar: true, ...(source && { source }) };
  const isIntact =
    holds === "any"
      ? `typeof ${made} !== "object"`
      : `${code.bind(isBareDate)}(${made}) && ${code.bind(columnTimeOf)}(${made}) === ${place.values}[${place.index}]`;
  const stored = `${place.values}[${place.index}]`;
  return {
    ...cell,
    ...(holds !== "any" && { time: { stored, made, missing: hasNulls ? "null" : "undefined" } }),
    ...(source && {
      source: { ...source, unless: `(${made} !== undefined && ${made} !== null && !(${isIntact}))` },
    }),
  };
}

/** Whether an object is a `Date` of which only the time counts. */
export function isBareDate(value: object): value is Date {
  const [date, { prototype }] = [value as Date, Date];
  return (
    date.constructor === Date &&
    date.toJSON === prototype.toJSON &&
    (date.toISOString === prototype.toISOString || finerNanosOf(date) > 0)
  );
}

/**
 * Returns a function that gives the generated loop (`columnLoop`) which passes a batch's rows to this
 * operator. It compiles one loop per column layout.
 */
export function columnLoops(operator: Operator): (batch: ColumnBatch) => ColumnLoop | undefined {
  const loops = new Map<string, ColumnLoop | undefined>();
  let last: { readonly batch: ColumnBatch; readonly loop: ColumnLoop | undefined } | undefined;
  return (batch) => {
    if (last?.batch === batch) return last.loop;
    last = { batch, loop: loops.getOrInsertComputed(layoutOf(batch), () => columnLoop(batch, operator)) };
    return last.loop;
  };
}

/** Returns the loop that hands the rows of batches with this layout to an operator. */
function columnLoop(batch: ColumnBatch, operator: Operator): ColumnLoop | undefined {
  const code = new Code();
  const { head, places } = columnsCode(batch);
  code.batchEnd = [];
  code.line(head);
  code.block("for (let i = from; i < to; i++)", () => {
    code.line("position.index = i;");
    const fields = batch.columns.map((column, n) => [column.name, cellOf(column, places[n]!, code)] as const);
    code.pass(operator, new RowCode({ cells: new Map(fields) }));
  });
  code.line(`if (to === count) { ${code.batchEnd.join("\n")} }`);
  return code.toFunction<ColumnLoop>("{ columns, count }, from, to, position");
}
