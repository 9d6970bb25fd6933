/** A reader that makes only some paths of JSON lines, against one that parses them whole with `JSON.parse`. */
import { jsonLines, optional, type ReaderSpec, unparsedField } from "@fanfold/job";
import * as fc from "fast-check";
import { expect, test, vi } from "vitest";
import { sweep } from "../../../test/sweeps.js";
import { fileOf, rangeOf, recordsOf, temporaryFolder } from "./files.js";

const folder = temporaryFolder();
const paths = [["7"], ["a", "a"], ["a", "b", "é"], ["b"]];
const request = { columns: ["7", "a", "b"], paths };

const blank = fc.constantFrom("", "", "", " ", "\t \r");
const name = fc.constantFrom(
  ...["a", "a", "b", "b", "é", "7", "other", "ab", "", "__proto__"].map((each) => `"${each}"`),
);
const rareName = fc.constantFrom('"\\u0061"', '"\\u00e9"', '"x\\n"');
const scalar = fc.oneof(
  fc.constantFrom(
    "null",
    "true",
    "false",
    "0",
    "-0",
    "1.0",
    "1e3",
    "-2.5E-3",
    "1e400",
    "0.1234567890123456789012",
  ),
  fc.constantFrom(
    "9007199254740993",
    "-9007199254740993.0",
    "9007199254740992",
    "1e30",
    "123456789012345678901234567890",
  ),
  fc.constantFrom(
    '""',
    '"text"',
    '"é😀"',
    '"\\ud83d"',
    '"\\ud83d\\ude00\\"\\\\"',
    '"\\u0023\\u0030#"',
    '" 12345678901234567 "',
  ),
  fc.double({ noNaN: true, noDefaultInfinity: true }).map(String),
  fc.string({ unit: "binary", maxLength: 40 }).map((text) => JSON.stringify(text)),
);
const { object } = fc.letrec<{ value: string; object: string }>((tie) => ({
  value: fc
    .tuple(
      blank,
      fc.oneof(
        { maxDepth: 4 },
        scalar,
        tie("object"),
        tie("object"),
        fc.array(tie("value"), { maxLength: 2 }).map((all) => `[${all.join()}]`),
      ),
      blank,
    )
    .map((parts) => parts.join("")),
  object: fc
    .array(
      fc.tuple(
        blank,
        fc.oneof({ arbitrary: name, weight: 30 }, rareName),
        blank,
        fc.constant(":"),
        tie("value"),
      ),
      { maxLength: 4 },
    )
    .map((members) => `{${members.map((parts) => parts.join("")).join()}}`),
}));
const odd = fc.constantFrom(
  "",
  "  ",
  "null",
  "[1]",
  '"a"',
  '{"a":NaN}',
  '{"b":1}{"b":2}',
  `{"x":${"[".repeat(40)}${"]".repeat(40)},"b":1}`,
);
const damage = fc.option(
  fc.tuple(fc.nat(), fc.constantFrom("", ",", '"', "}", "\\", "\x01", "0", "e", ":", "\xff")),
  { freq: 2, nil: undefined },
);

/** Their names are among the paths, so that `pruned` keeps them. */
const declarations = fc.constantFrom<object>(
  { b: optional("json") },
  { b: { type: "bigint?", path: ["a", "a"] }, 7: optional("json") },
  { b: { type: "number?", path: ["a", "b", "é"] }, 7: { type: "string?", path: ["a", "b"] } },
);

function pruned(value: unknown, within: readonly (readonly string[])[]): unknown {
  if (
    within.some(({ length }) => length === 0) ||
    typeof value !== "object" ||
    value === null ||
    Array.isArray(value)
  )
    return value;
  const rest = (own: string) => within.filter(([first]) => first === own).map((path) => path.slice(1));
  return Object.fromEntries(
    Object.entries(value).flatMap(([own, inner]) =>
      rest(own).length === 0 ? [] : [[own, pruned(inner, rest(own))]],
    ),
  );
}

async function outcome(reader: ReaderSpec, path: string, limits: object): Promise<unknown> {
  return recordsOf(reader, [rangeOf(path)], limits).then(
    (all) => all.map(({ record, offset }) => [offset, pruned(record, paths)]),
    (error: Error) => error.message,
  );
}

/** The reader leaves lines whole until it has seen each field. */
const first = `${JSON.stringify({ 7: 1, a: 1, b: 1, long: "x".repeat(300) })}\n`;

test("gives the values, offsets and errors of whole lines, also if the damage is in a part that nobody reads", async () => {
  const lines = fc.array(fc.oneof({ arbitrary: object, weight: 10 }, odd), { minLength: 1, maxLength: 8 });
  await fc.assert(
    fc.property(
      lines,
      damage,
      fc.constantFrom("\n", "\r\n"),
      fc.boolean(),
      fc.option(declarations, { nil: undefined, freq: 2 }),
      async (all, change, end, rounds, fields) => {
        let bytes = Buffer.from(all.join(end));
        if (change !== undefined) {
          const at = change[0] % (bytes.length + 1);
          bytes = Buffer.concat([
            bytes.subarray(0, at),
            Buffer.from(change[1], "latin1"),
            bytes.subarray(at + 1),
          ]);
        }
        const path = fileOf(folder, "lines.jsonl", Buffer.concat([Buffer.from(first), bytes]));
        const { reader } = jsonLines({
          ...(rounds && { longNumbers: "round" }),
          ...(fields && { fields }),
        } as never);
        vi.stubEnv("FANFOLD_OFF", "json-paths");
        const expected = await outcome(reader, path, { blockBytes: 256, isQuiet: true });
        vi.unstubAllEnvs();
        expect(await outcome(reader, path, { ...request, blockBytes: 256, isQuiet: true })).toEqual(expected);
      },
    ),
    { numRuns: sweep({ sample: 600, full: 30_000 }) },
  );
});

test("leaves a line unparsed only if JSON.parse gives its value, and the first steps get theirs", async () => {
  const padded = object.map(
    (text) => `{"long":"${"x".repeat(2000)}","c":${text},${text.slice(1, -1) || '"d":1'}}`,
  );
  const clash = fc.constant(JSON.stringify({ [unparsedField]: "[1]", long: "x".repeat(2000) }));
  const lines = fc.array(fc.oneof({ arbitrary: padded, weight: 10 }, clash, odd), {
    minLength: 3,
    maxLength: 8,
  });
  let unparsed = 0;
  await fc.assert(
    fc.property(lines, fc.constantFrom("\n", "\r\n"), fc.boolean(), async (all, end, rounds) => {
      const ranges = [rangeOf(fileOf(folder, "late.jsonl", first + all.join(end)))];
      const { reader } = jsonLines(rounds ? { longNumbers: "round" } : {});
      const read = async (limits: object) =>
        (await recordsOf(reader, ranges, { ...limits, blockBytes: 256, isQuiet: true })).map(
          ({ record }) => record,
        );
      const [expected, rows] = [await read({}), await read({ early: paths })];
      expect(rows.map((row) => pruned(row, paths))).toEqual(expected.map((row) => pruned(row, paths)));
      const whole = rows.map((row) => {
        const line = (row as Record<string, unknown> | null)?.[unparsedField];
        if (typeof line === "string") unparsed += 1;
        return typeof line === "string" ? JSON.parse(line) : ((line as unknown[] | undefined)?.[0] ?? row);
      });
      expect(whole).toEqual(expected);
    }),
    { numRuns: sweep({ sample: 150, full: 10_000 }) },
  );
  expect(unparsed).toBeGreaterThan(30);
});

test("makes nothing but the paths, once it has seen each field", async () => {
  const line = { a: { a: [1], b: { é: "x", c: 2 }, c: 3 }, c: 4 };
  const path = fileOf(folder, "many.jsonl", first + `${JSON.stringify(line)}\n`.repeat(1000));
  const found = await recordsOf(jsonLines().reader, [rangeOf(path)], request);
  expect(found).toHaveLength(1001);
  expect(found.at(-1)!.record).toStrictEqual({ a: { a: [1], b: { é: "x" } } });
  const misspelled = await recordsOf(jsonLines().reader, [rangeOf(path)], { columns: ["a", "d"] });
  expect(misspelled.at(-1)!.record).toStrictEqual(line);
});
