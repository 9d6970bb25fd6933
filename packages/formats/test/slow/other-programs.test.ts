/** What Fanfold writes, Python and DuckDB read as the same values, and the other way round. */
import { type CsvOptions, csv, jsonLines, splitFields, tsv, type Writer } from "@fanfold/job";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { createSinkFactory } from "../../src/index.js";
import { rangeOf, recordsOf, temporaryFolder } from "../files.js";
import { hasPython, pythonAnswers } from "../python.js";

const folder = temporaryFolder();
const isPythonHere = hasPython([], "tables for and from Python");
const isDuckHere = hasPython(["duckdb"], "tables for and from DuckDB");

interface Row {
  readonly text: string | null;
  readonly number: number | null;
  readonly id: bigint | null;
}

/** Texts of what is special to some format or program. */
const text = fc.string({
  maxLength: 6,
  unit: fc.constantFrom(
    ..."\"',;\t\n\r\\|# =-",
    ...'\r\n a 1 NA \\N null \\n \\" "" é 𝒳 \u2028 \uFEFF \u00a0'.split(" "),
  ),
});
const number = fc.oneof(
  fc.integer(),
  fc.double({ noNaN: true, noDefaultInfinity: true }).map((n) => n + 0),
);
const id = fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n });
const rows: fc.Arbitrary<readonly Row[]> = fc.array(
  fc.record({ text: fc.option(text), number: fc.option(number), id: fc.option(id) }),
  { minLength: 1, maxLength: 12 },
);
/** Rows of empty cells are those that spreadsheets write below a table, and are not read. */
const tables = rows.map((given) => given.map((row) => (isEmpty(row) ? { ...row, number: 0 } : row)));
const isEmpty = ({ text, number, id }: Row): boolean =>
  (text ?? "").trim() === "" && number === null && id === null;
const runs = { numRuns: 60 };

/** As JSON can carry them. */
type Plain = readonly [text: string | null, number: number | null, id: string | null];
const plain = (row: Row): Plain => [row.text, row.number, row.id === null ? null : String(row.id)];

const answer = pythonAnswers<
  {
    readonly by: string;
    readonly path: string;
    readonly rows?: readonly Plain[];
    readonly delimiter?: string;
    readonly options?: string;
  },
  readonly Plain[]
>(String.raw`
import csv, json, re

def number(text): return None if text == "" or text is None else float(text)
def whole(value): return None if value is None or value == "" else str(value)

def python_csv(path, delimiter):
    with open(path, newline="", encoding="utf-8") as file:
        return [[row["text"], number(row["number"]), whole(row["id"])] for row in csv.DictReader(file, delimiter=delimiter)]

def python_csv_writes(path, rows, delimiter):
    with open(path, "w", newline="", encoding="utf-8") as file:
        writer = csv.writer(file, delimiter=delimiter)
        writer.writerow(["text", "number", "id"])
        writer.writerows(rows)

def python_json(path):
    with open(path, encoding="utf-8") as file:
        return [[row["value"][name] for name in ("text", "number", "id")] for row in map(json.loads, file)]

def python_json_writes(path, rows):
    with open(path, "w", encoding="utf-8") as file:
        for text, number, id in rows:
            print(json.dumps({"text": text, "number": number, "id": None if id is None else int(id)}), file=file)

connection = None

def duck():
    global connection
    if connection is None:
        import duckdb
        connection = duckdb.connect(config={"threads": 1})
    return connection

columns = "{'text': 'VARCHAR', 'number': 'DOUBLE', 'id': 'BIGINT'}"

def fetched(query, *values):
    return [[text, number, whole(id)] for text, number, id in duck().execute(query, values).fetchall()]

def duckdb_csv(path, delimiter):
    return fetched(f"SELECT * FROM read_csv(?, columns={columns}, header=true, delim=?, quote='\"', escape='\"', allow_quoted_nulls=false)", path, delimiter)

def duckdb_json(path):
    return fetched(f"SELECT value.* FROM read_json(?, format='newline_delimited', columns={{'value': 'STRUCT(text VARCHAR, number DOUBLE, id BIGINT)'}})", path)

unescaped = {"\\t": "\t", "\\n": "\n", "\\r": "\r", "\\\\": "\\"}

def plain_tsv(rows):
    return [[re.sub(r"\\[tnr\\]", lambda found: unescaped[found[0]], text), float(number), id] for id, text, number in rows]

def python_tsv(path):
    with open(path, newline="\n", encoding="utf-8") as file:
        return plain_tsv(line.removesuffix("\n").split("\t") for line in file)

def duckdb_tsv(path):
    query = "SELECT * FROM read_csv(?, header=false, delim='\t', quote='', escape='', all_varchar=true, auto_detect=false, columns={'a': 'VARCHAR', 'b': 'VARCHAR', 'c': 'VARCHAR'}, nullstr='\v')"
    return plain_tsv(duck().execute(query, [path]).fetchall())

def duckdb_writes(path, rows, options):
    duck().execute("CREATE OR REPLACE TABLE t (text VARCHAR, number DOUBLE, id BIGINT)")
    duck().executemany("INSERT INTO t VALUES (?, ?, ?)", rows)
    duck().execute(f"COPY t TO '{path}' ({options})")

def answer(request):
    return globals()[request.pop("by")](**request)
`);

const path = `${folder}/table`;

function write({ writer }: Writer, given: readonly Row[]): string {
  const sink = createSinkFactory().open(writer, `${folder}/written`);
  for (const row of given) {
    if (writer.kind === "tsv") sink.writePair(row.id, [row.text, row.number]);
    else sink.writePair(null, row);
  }
  return sink.close().path;
}

async function readBy(reader: { readonly reader: Parameters<typeof recordsOf>[0] }): Promise<unknown[]> {
  return (await recordsOf(reader.reader, [rangeOf(path)])).map(({ record }) => record);
}

const fields = { text: "string?", number: "number?", id: "bigint?" } as const;
const columns = ["text", "number", "id"];
/** Neither `csv()` nor Python tells nothing from an empty text. */
const withoutNull = (row: Row): Plain => [row.text ?? "", ...plain(row).slice(1)] as unknown as Plain;
const record = ({ text, number, id }: Row): object => ({
  text: text === "" ? undefined : (text ?? undefined),
  number: number ?? undefined,
  id: id ?? undefined,
});

const dialects: readonly CsvOptions[] = [{}, { delimiter: ";" }, { delimiter: "\t" }];

describe.skipIf(!isPythonHere)("Python", () => {
  test.each(dialects)("reads what csv(%j) writes", async (options) => {
    const { delimiter = "," } = options;
    const check = async (given: readonly Row[]): Promise<void> => {
      const written = write(csv({ ...options, columns }), given);
      expect(await answer({ by: "python_csv", path: written, delimiter })).toEqual(given.map(withoutNull));
    };
    await fc.assert(fc.property(tables, check), runs);
  });

  test("reads what jsonLines() writes", async () => {
    const check = async (given: readonly Row[]): Promise<void> => {
      const written = write(jsonLines(), given);
      expect(await answer({ by: "python_json", path: written })).toEqual(given.map(plain));
    };
    await fc.assert(fc.property(rows, check), runs);
  });

  test.each(dialects)("writes what csv() reads, with %j", async ({ delimiter = "," }) => {
    const check = async (given: readonly Row[]): Promise<void> => {
      await answer({ by: "python_csv_writes", path, rows: given.map(plain), delimiter });
      expect(await readBy(csv({ fields }))).toEqual(given.map(record));
    };
    await fc.assert(fc.property(tables, check), runs);
  });

  test("writes what jsonLines() reads", async () => {
    const check = async (given: readonly Row[]): Promise<void> => {
      await answer({ by: "python_json_writes", path, rows: given.map(plain) });
      expect(await readBy(jsonLines({ fields }))).toEqual(
        given.map((row) => ({ ...record(row), text: row.text ?? undefined })),
      );
    };
    await fc.assert(fc.property(rows, check), runs);
  });
});

describe.skipIf(!isDuckHere)("DuckDB", () => {
  test.each(dialects)("reads what csv(%j) writes", async (options) => {
    const { delimiter = "," } = options;
    const check = async (given: readonly Row[]): Promise<void> => {
      const written = write(csv({ ...options, columns }), given);
      expect(await answer({ by: "duckdb_csv", path: written, delimiter })).toEqual(given.map(plain));
    };
    await fc.assert(fc.property(tables, check), runs);
  });

  test("reads what jsonLines() writes", async () => {
    const check = async (given: readonly Row[]): Promise<void> => {
      const written = write(jsonLines(), given);
      expect(await answer({ by: "duckdb_json", path: written })).toEqual(given.map(plain));
    };
    await fc.assert(fc.property(rows, check), runs);
  });

  test.each(["HEADER", "HEADER, DELIMITER ';'", "HEADER, DELIMITER '\t'"])(
    "writes what csv() reads, with %s",
    async (options) => {
      const check = async (given: readonly Row[]): Promise<void> => {
        await answer({ by: "duckdb_writes", path, rows: given.map(plain), options });
        expect(await readBy(csv({ fields }))).toEqual(given.map(record));
      };
      await fc.assert(fc.property(tables, check), runs);
    },
  );

  test("writes what jsonLines() reads", async () => {
    const check = async (given: readonly Row[]): Promise<void> => {
      await answer({ by: "duckdb_writes", path, rows: given.map(plain), options: "FORMAT json" });
      expect(await readBy(jsonLines({ fields }))).toEqual(
        given.map((row) => ({ ...record(row), text: row.text ?? undefined })),
      );
    };
    await fc.assert(fc.property(rows, check), runs);
  });
});

test.skipIf(!isPythonHere || !isDuckHere)(
  "Python and DuckDB read what tsv() writes, once escapes are undone",
  async () => {
    const whole = rows.map((given) =>
      given.map((row) => ({ text: row.text ?? "", number: row.number ?? 0, id: row.id ?? 0n })),
    );
    const check = async (given: readonly Row[]): Promise<void> => {
      const written = write(tsv(), given);
      for (const by of ["python_tsv", "duckdb_tsv"])
        expect(await answer({ by, path: written }), by).toEqual(given.map(plain));
      const { reader } = splitFields({ fields: [1], escapes: true });
      const texts = await recordsOf(reader, [rangeOf(written)]);
      expect(texts.map(({ record }) => record)).toEqual(given.map((row) => [row.text]));
    };
    await fc.assert(fc.property(whole, check), runs);
  },
);
