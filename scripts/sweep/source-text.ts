/** Questions are source text, because the planner reads that of functions, and so that a failure prints a program. */
import * as fanfold from "fanfold";
import { kindOf } from "./plain-values.js";

/** The source of a package whose functions hide which fields are read. */
export const toolsCode =
  "({ get: (object, name) => object[name], wrap: (f) => function () { return f.apply(this, arguments); } })";

const scope: Readonly<Record<string, unknown>> = { ...fanfold, tools: new Function(`return ${toolsCode}`)() };

/** Returns the imports that some source text may need. */
export function namesIn(code: string): string[] {
  return [...new Set(code.match(/\w+/g))].filter((name) => Object.hasOwn(scope, name));
}

/** Evaluates an expression that may use Fanfold's exports and `tools`. */
export function evaluate<T>(code: string, declarations: readonly string[] = []): T {
  const body = `"use strict"; ${declarations.join("\n")} return ${code};`;
  const names = namesIn(body);
  return new Function(...names, body)(...names.map((name) => scope[name]));
}

export function literal(value: unknown): string {
  const kind = kindOf(value);
  if (kind === "date") return `new Date(${Number(value)})`;
  if (kind === "bigint") return `${value}n`;
  return kind === "number" || kind === "decimal" ? String(value) : withOwnProto(JSON.stringify(value));
}

/** In an object literal, only a computed `__proto__` is a field. */
export function withOwnProto(code: string): string {
  return code.replaceAll('"__proto__":', '["__proto__"]:');
}

export function member(object: string, name: string): string {
  return /^[a-z]\w*$/.test(name) ? `${object}.${name}` : `${object}[${literal(name)}]`;
}

/** A function of some fields of a row. `body` gets their expressions. */
export interface RowFunction {
  readonly fields: readonly string[];
  readonly body: (...fields: string[]) => string;
}

/** `declare` puts a function at the top of the file, and returns its name. */
export type Spelling = (f: RowFunction, declare: (code: string) => string) => string;

function bodyOf({ fields, body }: RowFunction, row: string): string {
  return body(...fields.map((name) => member(row, name)));
}

export function inline(f: RowFunction): string {
  return `(row) => (${bodyOf(f, "row")})`;
}

export const spellings: Readonly<Record<string, Spelling>> = {
  inline,
  byName: (f, declare) => declare(`function (row) { return ${bodyOf(f, "row")}; }`),
  wrapped: (f, declare) => `(row) => ${declare(inline(f))}(row)`,
  destructured: ({ fields, body }) =>
    `({ ${fields.map((name, n) => `${literal(name)}: v${n}`).join()} }) => (${body(...fields.map((_, n) => `v${n}`))})`,
  minified: (f) => `function(e){var t;return t=e,${bodyOf(f, "t")}}`,
  byArguments: (f) => `function (row) { return ${bodyOf(f, "arguments[0]")}; }`,
  bound: (f) => `(${inline(f)}).bind(null)`,
  fromPackage: (f) => `tools.wrap(${inline(f)})`,
  usingPackage: ({ fields, body }) =>
    `(row) => (${body(...fields.map((name) => `(0, tools.get)(row, ${literal(name)})`))})`,
};
