/** Stores a table in files. To sweep another reader, add it to `formats`. */
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { from, type Writer } from "fanfold";
import type { Draws } from "./draws.js";
import { copyWithDuckdb } from "./duckdb-copy.js";
import { fieldOf, kindOf, type Row, textOf } from "./plain-values.js";
import { type Input, quiet, readPlainly } from "./runs.js";
import { evaluate, literal, withOwnProto } from "./source-text.js";
import type { Column, Table } from "./tables.js";
import { workbookOf, zipOf } from "./zip-files.js";

interface Format {
  readonly extension: string;
  readonly reader: string;
  /** The source text of the options that a declared reader needs. */
  readonly options?: string;
  /** Whether a guess needs them too. */
  readonly guidesGuess?: boolean;
  /** Returns the part of a table that the format can hold. */
  fit?(table: Table): Table;
  /** Without it, Fanfold's writer makes the file. */
  text?(table: Table, draws: Draws): string | Buffer;
}

const jsonLines: Format = {
  extension: "jsonl",
  reader: "jsonLines",
  text: (table, draws) =>
    objectsOf(table, draws).join(draws.one(["\n", "\n", "\r\n", "\n\n"])) + draws.one(["\n", ""]),
};
const parquet: Format = { extension: "parquet", reader: "parquet" };

const workbook: Format = {
  extension: "xlsx",
  reader: "xlsx",
  options: "header: true, skip: 1,",
  guidesGuess: true,
  fit(table) {
    const { columns, rows } = delimited("csv", ",").fit!(table);
    // A cell cannot hold NaN, and that text is a missing value.
    const fitted = (row: Row): Row =>
      Object.fromEntries(
        Object.entries(row).map(([name, value]) => [name, Number.isNaN(value) ? 0.5 : value]),
      );
    return { columns, rows: rows.map(fitted) };
  },
  text: ({ columns, rows }) =>
    workbookOf([
      ["A title"],
      columns.map(({ name }) => name),
      ...rows.map((row) => columns.map(({ name }) => row[name])),
    ]),
};

/** The formats with most fast paths are listed more than once. The length shares no factor with the other cycles of turns. */
const formats: readonly Format[] = [
  jsonLines,
  parquet,
  delimited("csv", ","),
  jsonLines,
  { extension: "arrow", reader: "arrow" },
  parquet,
  jsonLines,
  delimited("tsv", "\t"),
  parquet,
  delimited("csv", ";"),
  {
    extension: "json",
    reader: "jsonLines",
    text: (table, draws) => `[\n${objectsOf(table, draws).join(",\n")}\n]`,
  },
  workbook,
  {
    extension: "json",
    reader: "jsonLines",
    options: 'at: "data.items",',
    guidesGuess: true,
    text: (table, draws) =>
      `{"items":[0],"data":{"items":[${objectsOf(table, draws).join(",")}],"next":"]"}}`,
  },
];

const isZipped = (turn: number): boolean => turn % 7 === 6;

function cellOf(value: unknown, { type }: Column): string {
  if (value instanceof Date) return value.toISOString().slice(0, type.code === '"date"' ? 10 : undefined);
  return Object.is(value, -0) ? "-0.0" : String(value);
}

function objectsOf({ columns, rows }: Table, draws: Draws): string[] {
  const [nullShare, space, isShuffled, isAscii] = [
    draws.one([0, 0.5, 1]),
    draws.one(["", " "]),
    draws.chance(0.2),
    draws.chance(0.3),
  ];
  // Such a file has exponents, and repeats names, of which the last one counts.
  const isOdd = draws.chance(0.2);
  const jsonOf = (value: unknown, column: Column): string => {
    if (value === undefined || column.type.isNested) return JSON.stringify(value ?? null);
    const isBare = Number.isFinite(value) || ["boolean", "bigint", "decimal"].includes(kindOf(value));
    if (isOdd && Number.isFinite(value) && value !== 0 && draws.chance(0.3))
      return (value as number).toExponential();
    return isBare ? cellOf(value, column) : literal(cellOf(value, column));
  };
  return rows.map((row) => {
    const text = (isShuffled ? draws.shuffled(columns) : columns)
      .filter(({ name }) => row[name] !== undefined || draws.chance(nullShare))
      .flatMap((column) =>
        [...(isOdd && draws.chance(0.1) ? [draws.one(rows)] : []), row].map(
          (own) => `${literal(column.name)}:${space}${jsonOf(own[column.name], column)}`,
        ),
      )
      .join(`,${space}`);
    const escaped = (unit: string): string => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`;
    return `{${isAscii ? text.replace(/[\u0080-\uffff]/g, escaped) : text}}`;
  });
}

function delimited(extension: string, delimiter: string): Format {
  return {
    extension,
    reader: "csv",
    options: `delimiter: ${literal(delimiter)}, header: true,`,
    fit({ columns, rows }) {
      const flat = columns.filter(({ type }) => !type.isNested);
      // An empty cell is a missing value, an empty line is no row, and a NUL marks a binary file.
      const fitted = (value: unknown): unknown =>
        typeof value === "string" ? value.replace(/^$|\0/, "_") : value;
      return {
        columns: flat,
        rows: rows
          .map((row) => Object.fromEntries(flat.map(({ name }) => [name, fitted(row[name])])))
          .filter((row) => Object.values(row).some((value) => value !== undefined)),
      };
    },
    text({ columns, rows }, draws) {
      const [special, end] = [draws.chance(0.2) ? /./ : /[\s",;]/, draws.one(["\n", "\r\n"])];
      const quoted = (text: string): string =>
        special.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
      const lines = rows.map((row) => columns.map((each) => cellOf(row[each.name] ?? "", each)));
      return [columns.map(({ name }) => name), ...lines]
        .map((cells) => cells.map(quoted).join(delimiter) + end)
        .join("");
    },
  };
}

function fieldsCode(columns: readonly Column[]): string {
  const fields = columns.map(
    ({ name, type, isOptional }) => `${literal(name)}: ${isOptional ? `optional(${type.code})` : type.code}`,
  );
  return withOwnProto(`fields: { ${fields.join(", ")} }`);
}

/** Draws a turn for `store` that has one of these formats. */
export function turnOf(
  extensions: readonly string[] | undefined,
  isUndeclared: boolean,
  draws: Draws,
): number {
  const turns = Array.from({ length: 8 * formats.length }, (_, turn) => turn);
  return draws.one(
    turns.filter(
      (turn) =>
        (extensions === undefined || !isZipped(turn)) &&
        (turn % 4 === 3) === isUndeclared &&
        extensions?.includes(formats[turn % formats.length]!.extension) !== false,
    ),
  );
}

/** @param turn consecutive numbers go through all formats, each declared, guessed, corrected, without fields and zipped */
export async function store(
  whole: Table,
  turn: number,
  path: string,
  draws: Draws,
): Promise<Input | undefined> {
  const format = formats[turn % formats.length]!;
  const table = format.fit?.(whole) ?? whole;
  if (table.rows.length === 0) return undefined;
  const isDeclared = turn % 2 === 0;
  await writeFiles(table, format, path, draws);
  if (isZipped(turn)) zipFolder(path);
  const readerOf = (fields: string): string => {
    const code = `${format.reader}({ ${format.options ?? ""} ${fields} })`;
    return isZipped(turn) ? `inArchives(${code}, { only: "!README.md" })` : code;
  };
  if (isDeclared) {
    const columns = draws
      .shuffled(table.columns)
      .slice(0, table.columns.length < 20 && draws.chance(0.3) ? 3 : undefined);
    // A reader may declare only a part of a struct.
    const cut = columns.filter(({ type }) => type.code.startsWith("struct") && draws.chance(0.5));
    const declared = columns.map((each) =>
      cut.includes(each) ? { ...each, type: { ...each.type, code: 'struct({ b: "string" })' } } : each,
    );
    const cellIn = (row: Row, each: Column): unknown =>
      cut.includes(each) ? row[each.name] && { b: (row[each.name] as Row)["b"] } : row[each.name];
    const rows = table.rows.map((row) =>
      Object.fromEntries(columns.map((each) => [each.name, cellIn(row, each)])),
    );
    return { path, reader: readerOf(fieldsCode(declared)), rows };
  }
  // These readers choose the types, so the questions are about the rows that they give without any fast path.
  // A header with a number may be refused as data, unless `skip: 0` confirms it.
  const isAmbiguous = format.reader === "csv" && table.columns.some(({ name }) => /^\d+$/.test(name));
  const reader =
    turn % 4 === 1 && !isAmbiguous
      ? guessOf(table, format, turn % 8 === 5)
      : readerOf(isAmbiguous ? "skip: 0" : "");
  const rows = (await readPlainly(path, reader)).map((row) => ({ ...row }));
  const integers = table.columns.filter(({ type }) => type.code === '"int32"');
  const [read, written] = [rows, table.rows].map((own) =>
    textOf(
      own.map((row) => integers.map(({ name }) => fieldOf(row, name))),
      "cell",
    ),
  );
  // The header of a delimited file can be ambiguous.
  if (read !== written && (reader !== undefined || format.reader !== "csv"))
    throw new Error(`${path} is read with other rows than it has`);
  return { path, reader, rows };
}

/** A correction gives the format's options, and the type of one column. It is optional, because a guess may take NaN for missing. */
function guessOf(
  { columns }: Table,
  { options = "", guidesGuess }: Format,
  isCorrected: boolean,
): string | undefined {
  if (isCorrected) return `guess({ ${options} ${fieldsCode([{ ...columns.at(-1)!, isOptional: true }])} })`;
  return guidesGuess ? `guess({ ${options} })` : undefined;
}

function zipFolder(path: string): void {
  const names = readdirSync(path).filter((name) => /^\d/.test(name));
  const members = Object.fromEntries(names.map((name) => [name, readFileSync(join(path, name))]));
  for (const name of names) rmSync(join(path, name));
  writeFileSync(join(path, "all.zip"), zipOf({ "README.md": "# A table", ...members }));
}

async function writeFiles(table: Table, format: Format, path: string, draws: Draws): Promise<void> {
  mkdirSync(path, { recursive: true });
  const perFile = Math.ceil(table.rows.length / draws.one([1, 2, 3]));
  const [isReordered, isCompressed] = [draws.chance(0.6), draws.chance(0.08)];
  for (let n = 0; n * perFile < table.rows.length; n++) {
    const file = join(path, `${n}.${format.extension}`);
    const rows = table.rows.slice(n * perFile, (n + 1) * perFile);
    const columns = isReordered ? draws.shuffled(table.columns) : table.columns;
    const text = format.text?.({ columns, rows }, draws);
    if (text === undefined)
      await from(rows).save(file, evaluate<Writer>(`${format.reader}({ ${fieldsCode(columns)} })`), quiet);
    else if (isCompressed && format !== workbook) writeFileSync(`${file}.gz`, gzipSync(text));
    else writeFileSync(file, text);
    if (format === parquet && draws.chance(0.5)) await copyWithDuckdb(file, draws);
  }
}

/** Stores two columns for the readers whose records have no named fields. A word is the row `{ word }`. */
export function storeUnnamed(
  { columns, rows }: Table,
  path: string,
  draws: Draws,
): Record<"words" | "tuples" | "fixed", Input> {
  const chosen = [draws.one(columns), draws.one(columns)];
  const cells = rows.map((row) =>
    chosen.map((each) => cellOf(row[each.name], each).replace(/^$|[\t\n\0]/g, "_")),
  );
  const text = cells.map((line) => `${line.join("\t")}\n`).join("");
  const fixed = cells.map(([key, value]) => ({ key: Buffer.alloc(10, key), value: Buffer.alloc(6, value) }));
  writeFileSync(`${path}.txt`, text);
  writeFileSync(`${path}.bin`, Buffer.concat(fixed.flatMap(({ key, value }) => [key, value])));
  const pattern = draws.one([undefined, /[a-z]+/g, /\p{L}+/gu, /\w\d?/g]);
  const fields = draws.one([[0, 1], [1, 0], [1], [1, 1, 0]]);
  return {
    words: {
      path: `${path}.txt`,
      reader: pattern === undefined ? "words()" : `words({ pattern: ${pattern} })`,
      rows: (text.match(pattern ?? /\S+/g) ?? []).map((word) => ({ word })),
    },
    tuples: {
      path: `${path}.txt`,
      reader: `splitFields({ fields: ${literal(fields)} })`,
      rows: cells.map((line) => fields.map((n) => line[n]) as unknown as Row),
    },
    fixed: { path: `${path}.bin`, reader: "fixedRecords({ bytes: 16, keyBytes: 10 })", rows: fixed },
  };
}
