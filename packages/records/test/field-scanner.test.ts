/** What the kernels that read declared fields take on, and that they read it as JavaScript does. */
import type { FieldSpec } from "@fanfold/job";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { Kernel } from "../src/kernel/kernel.js";
import { ColumnReader } from "../src/scan/column-reader.js";
import type { FieldLayout } from "../src/scan/field-scanner.js";

const number: FieldSpec = { name: "n", type: "number", isOptional: false };
const string: FieldSpec = { name: "s", type: "string", isOptional: false };
const json = (...fields: FieldSpec[]): FieldLayout => ({ kind: "json", fields });
const csv = (...fields: FieldSpec[]): FieldLayout => {
  const columns = fields.map((_, index) => index);
  const width = fields.length;
  const row = { rowFields: width, rowFieldsMin: width, isMultiline: true };
  return { kind: "delimited", fields, delimiter: ",", columns, ...row };
};

const kernel = new Kernel();

interface Found {
  readonly cells: unknown[][];
  readonly needsFallback: boolean;
}

/** Puts `text` where kernels find it. Each call of what is returned reads on from a place in it, to the next odd line or the end. */
function scanner(layout: FieldLayout, text: string): (start: number) => Found & { readonly end: number } {
  kernel.reset();
  const reader = new ColumnReader(kernel, layout);
  const bytes = Buffer.from(text);
  const from = kernel.allocate(bytes.length + 128) + 64;
  const to = from + bytes.length;
  bytes.copy(kernel.bytes, from);
  kernel.bytes[to] = 10;
  return (start) => {
    const { records, needsFallback, end } = reader.scan(from + start, to);
    const columns = layout.fields.map(({ type }, index) => {
      if (type === "string") return reader.texts(index, records);
      return type === "bigint" ? reader.bigints(index, records) : reader.numbers(index, records);
    });
    const cells = Array.from({ length: records }, (_, record) => columns.map((column) => column[record]));
    return { cells, needsFallback, end: end - from };
  };
}

/** The cells of each record up to the first that is left to the ordinary way, and whether there is one. */
function scan(layout: FieldLayout, text: string): Found {
  const { cells, needsFallback } = scanner(layout, text)(0);
  return { cells, needsFallback };
}

/** The cells of each line, or "odd", by one reader. */
function scanLines(layout: FieldLayout, lines: readonly string[]): (unknown[] | "odd")[] {
  const bytes = Buffer.from(`${lines.join("\n")}\n`);
  const scanFrom = scanner(layout, bytes.toString());
  const found: (unknown[] | "odd")[] = [];
  for (let at = 0; at < bytes.length;) {
    const { cells, needsFallback, end } = scanFrom(at);
    found.push(...cells);
    if (needsFallback) found.push("odd");
    at = needsFallback ? bytes.indexOf(10, end) + 1 : end;
  }
  return found;
}

/** The decimal digits of `mantissa` × 2^`exponent`, all of them. */
function decimalOf(mantissa: bigint, exponent: number): string {
  if (exponent >= 0) return String(mantissa << BigInt(exponent));
  const digits = String(mantissa * 5n ** BigInt(-exponent)).padStart(1 - exponent, "0");
  return `${digits.slice(0, exponent)}.${digits.slice(exponent)}`;
}

const anyDouble = fc.double({ noNaN: true, noDefaultInfinity: true });
const digits = fc.bigInt({ min: 0n, max: 10n ** 19n - 1n });
const exponent = fc.integer({ min: -345, max: 310 });
const numeral = fc.oneof(
  anyDouble.map((value) => (Object.is(value, -0) ? "-0" : String(value))),
  fc.tuple(anyDouble, fc.integer({ min: 1, max: 25 })).map(([value, count]) => value.toPrecision(count)),
  fc.tuple(digits, exponent, fc.constantFrom("e", "E")).map(([whole, power, e]) => `-${whole}${e}${power}`),
  fc
    .tuple(digits, exponent)
    .map(([fraction, power]) => `7.${String(fraction).slice(1)}1e+${Math.abs(power)}`),
  // Half-way between two doubles, of few enough digits to be seen to be.
  fc
    .tuple(fc.bigInt({ min: 2n ** 52n, max: 2n ** 53n - 1n }), fc.integer({ min: -3, max: 8 }))
    .map(([mantissa, power]) => decimalOf(2n * mantissa + 1n, power)),
  // Around what a double holds exactly, with a point among the last digits.
  fc
    .tuple(fc.bigInt({ min: 2n ** 51n, max: 2n ** 57n }), fc.integer({ min: 1, max: 8 }))
    .map(([whole, decimals]) => `${String(whole).slice(0, -decimals)}.${String(whole).slice(-decimals)}`),
);
const numerals = [
  ...["0", "-0", "0.0", "-0.0e5", "0e999999999999", "1e-99999999999", "1e23", "8.5e22", "9007199254740993"],
  ...["4.9e-324", "2.4703282292062327e-324", "2.4703282292062328e-324"],
  ...["2.2250738585072011e-308", "2.2250738585072014e-308", "1.7976931348623157e308"],
  ...[
    "0.000000000000000000000000000000000000001",
    "10000000000000000000000000000000",
    "0.50000000000000000000000",
  ],
  "123456789012345678901234567890",
];

describe("numbers", () => {
  /** A whole number is rounded only where an exponent says that it is no id. */
  const rounded = (text: string): string =>
    /^-?\d+$/.test(text) && !Number.isSafeInteger(Number(text)) ? `${text}e0` : text;
  const expectRead = (given: readonly string[]): void => {
    const texts = given.map(rounded);
    const expected = { cells: texts.map((text) => [Number(text)]), needsFallback: false };
    expect(scan(json(number), texts.map((text) => `{"n":${text}}\n`).join(""))).toEqual(expected);
    const finite = texts.filter((text) => Number.isFinite(Number(text)));
    expect(scan(csv(number), `${finite.join("\n")}\n`)).toEqual({
      cells: finite.map((text) => [Number(text)]),
      needsFallback: false,
    });
  };

  /** Of more digits than are looked at, those that do not tell which double is nearest are left. */
  const expectReadOrLeft = (given: string): void => {
    const text = rounded(given);
    const { cells, needsFallback } = scan(json(number), `{"n":${text}}\n`);
    if (!needsFallback) expect(cells).toEqual([[Number(text)]]);
  };
  const hasManyDigits = (text: string): boolean => text.replace(/e.*/i, "").replace(/[^\d]/g, "").length > 19;

  /** Written with a point, a whole number may still be an id that no double holds. */
  const isLongWhole = (text: string): boolean =>
    /^-?\d+\.0+$/.test(text) && !Number.isSafeInteger(Number(text));
  const mayBeLeft = (text: string): boolean => hasManyDigits(text) || isLongWhole(text);

  test("are rounded as JavaScript rounds them", async () => {
    expectRead(numerals);
    const texts = fc.array(numeral, { minLength: 1, maxLength: 100, size: "max" });
    await fc.assert(
      fc.property(texts, (drawn) => {
        expectRead(drawn.filter((text) => !mayBeLeft(text)));
        for (const text of drawn.filter(mayBeLeft)) expectReadOrLeft(text);
      }),
      { numRuns: 100 },
    );
  });

  test("of every exponent are", () => {
    for (let power = -345; power <= 310; power++) {
      expectRead([`1e${power}`, `9999999999999999999e${power}`, `4503599627370497.5e${power}`]);
    }
  });

  test("half-way between two doubles behind more digits than are looked at are left", () => {
    expect(scan(json(number), `{"n":${decimalOf(2n ** 53n + 1n, -53)}}`)).toEqual({
      cells: [],
      needsFallback: true,
    });
  });

  test("that are whole are left where a double may not hold them", () => {
    for (const text of ["9007199254740992", "-9007199254740993", "1234567890123456789", "1".repeat(30)]) {
      expect(scan(json(number), `{"n":${text}}`).needsFallback, text).toBe(true);
      expect(scan(csv(number), `${text}\n`).needsFallback, text).toBe(true);
    }
    const largest = { cells: [[Number.MAX_SAFE_INTEGER]], needsFallback: false };
    expect(scan(csv(number), "9007199254740991\n")).toEqual(largest);
  });

  test("that are declared as bigints keep all digits, as far as 64 bits hold them", () => {
    const bigint: FieldSpec = { name: "n", type: "bigint", isOptional: true };
    const texts = ["0", "-7", "1234567890123456789", "9223372036854775807", "-9223372036854775807"];
    const expected = { cells: texts.map((text) => [BigInt(text)]), needsFallback: false };
    expect(scan(csv(bigint), `${texts.join("\n")}\n`)).toEqual(expected);
    expect(scan(json(bigint), texts.map((text) => `{"n":${text}}\n`).join(""))).toEqual(expected);
    for (const text of ["9223372036854775808", "1".repeat(20), "1.5", "1e3", "-"]) {
      expect(scan(csv(bigint), `${text}\n`).needsFallback, text).toBe(true);
      expect(scan(json(bigint), `{"n":${text}}\n`).needsFallback, text).toBe(true);
    }
    expect(scan(json(bigint), '{"n":null}\n{"n":007}')).toEqual({
      cells: [[-(2n ** 63n)]],
      needsFallback: true,
    });
  });

  test("have forms in cells that JSON does not know", () => {
    const texts = ["+1", "007", ".5", "5.", "-.5e-1"];
    expect(scan(csv(number), texts.join("\n"))).toEqual({
      cells: texts.map((text) => [Number(text)]),
      needsFallback: false,
    });
    for (const text of [...texts, "", "-", ".", "1e", "1e+"]) {
      expect(scan(json(number), `{"n":${text}}`).needsFallback, text).toBe(true);
    }
    for (const text of ["", "-", ".", "+", "1e", "1e400", "1 "]) {
      expect(scan(csv(number), `${text},`).needsFallback, text).toBe(true);
    }
  });
});

describe("JSON strings", () => {
  test("are read with their escapes", async () => {
    const escaped = fc.constantFrom(
      "\\/",
      "\\\\",
      '\\"',
      "\\b",
      "\\f",
      "\\n",
      "\\r",
      "\\t",
      "\\u0000",
      "\\u0061",
    );
    const unicode = fc.constantFrom(
      "\\u00e9",
      "\\u2028",
      "\\uFFFF",
      "\\ud83d\\ude00",
      "\\uD800\\uDC00",
      "\\udbff\\udfff",
    );
    const plain = fc.constantFrom("a", "é", "𝒳", "fifteen letters", "a text of more than sixteen bytes");
    const text = fc
      .array(fc.oneof(escaped, unicode, plain), { maxLength: 12 })
      .map((parts) => `"${parts.join("")}"`);
    await fc.assert(
      fc.property(fc.array(text, { minLength: 1, maxLength: 20 }), (texts) => {
        const found = scan(
          json(string),
          texts.map((value) => `{"x":${value},"\\u0073":${value}}\n`).join(""),
        );
        expect(found).toEqual({ cells: texts.map((value) => [JSON.parse(value)]), needsFallback: false });
      }),
    );
  });

  test("with half a surrogate pair are left, as is what is no escape", () => {
    for (const text of [
      "\\ud800",
      "\\udc00",
      "\\ud800x",
      "\\ud800\\n",
      "\\ud800\\u0061",
      "\\x",
      "\\u12g4",
      "\\u123",
    ]) {
      expect(scan(json(string), `{"s":"${text}"}\n`), text).toEqual({ cells: [], needsFallback: true });
    }
  });
});

test("a value that is not of its field's type leaves the line", () => {
  const values: readonly (readonly [text: string, ...types: FieldSpec["type"][]])[] = [
    ['"a"', "string"],
    ["true", "boolean"],
    ["false", "boolean"],
    ["7", "int32", "number"],
    ["-2147483649", "number"],
    ["0.5", "number"],
    ["null"],
    ["[]"],
    ["{}"],
  ];
  for (const type of ["string", "boolean", "int32", "number"] as const) {
    for (const [text, ...types] of values) {
      const { needsFallback } = scan(json({ name: "v", type, isOptional: false }), `{"v":${text}}\n`);
      expect([type, text, needsFallback]).toEqual([type, text, !types.includes(type)]);
    }
  }
});

test("a name with half a surrogate pair may be a declared one, and leaves its line", () => {
  const optional = { ...number, isOptional: true };
  const lines = ['{"x":1,"n":2}', '{"\\ud800":1,"n":2}', '{"x":1,"n":2}'];
  expect(scan(json(optional), `${lines.join("\n")}\n`)).toEqual({ cells: [[2]], needsFallback: true });
});

test("names that differ in one letter only, and change places or are missing, are told apart", async () => {
  const optional = { ...number, isOptional: true };
  const name = fc.tuple(fc.integer({ min: 1, max: 40 }), fc.nat()).map(([length, at]) => {
    const rest = "m".repeat(at % length);
    const end = "e".repeat(length - rest.length - 1);
    return [`${rest}a${end}`, `${rest}b${end}`] as const;
  });
  const members = fc.constantFrom<readonly number[]>([0, 1], [1, 0], [0], [1], []);
  await fc.assert(
    fc.property(name, fc.array(members, { minLength: 1, maxLength: 12 }), (names, lines) => {
      const text = lines.map((line) => `{${line.map((i) => `"${names[i]!}":${i + 1}`).join()}}\n`).join("");
      const found = scan(json({ ...optional, name: names[0] }, { ...optional, name: names[1] }), text);
      const cells = lines.map((line) => [0, 1].map((i) => (line.includes(i) ? i + 1 : Number.NaN)));
      expect(found).toEqual({ cells, needsFallback: false });
    }),
  );
});

test("members that come and go, as long as in the line before or not, are read as JSON.parse reads them", async () => {
  const kinds = {
    string: [0, 1, 14, 15, 16, 30, 31, 32, 33, 70].map(
      (length) => `"${"},é".repeat(length).slice(0, length)}"`,
    ),
    int32: ["0", "-0", "7", "-12", "12345678", "-123456789", "2147483647", "1.0", "2e3", "2.5"],
    number: [
      "0",
      "-0",
      "-0.0",
      "0.1",
      "-45.125",
      "99999999.999999",
      "99999999.9999999",
      "123456789.5",
      "1e-7",
    ],
    boolean: ["true", "false"],
  };
  const types = Object.keys(kinds) as (keyof typeof kinds)[];
  const fields = types.map((type) => ({ name: type, type, isOptional: true }));
  const wrong = [
    "01",
    "-",
    "1.",
    "truth",
    "falsy",
    "nil",
    "[1,]",
    '"\t"',
    `"${"a".repeat(20)}\t"`,
    '"\\x"',
    '"\\"',
  ];
  const right = [...Object.values(kinds).flat(), "null", "[]", '{"int32":[1,"]"]}', '"\\n"'];
  const member = fc.integer({ min: 0, max: 9 }).chain((index) => {
    const type = types[index];
    const usual = fc.constantFrom(...(type === undefined ? right : [...kinds[type], "null"]));
    const value = fc.oneof({ weight: 50, arbitrary: usual }, fc.constantFrom(...right, ...wrong));
    return value.map((text) => `"${type ?? `other ${index}`}":${text}`);
  });
  const line = fc.uniqueArray(member, { maxLength: 8, selector: (text) => text.split(":")[0] });
  const cellOf = (value: unknown, type: FieldSpec["type"]): unknown => {
    if (value === undefined) return type === "string" ? undefined : Number.NaN;
    if (type === "int32") return value === (Number(value) | 0) ? Number(value) | 0 : "odd";
    if (typeof value !== type) return "odd";
    return type === "string" ? value : Number(value);
  };
  const cellsOf = (text: string): unknown[] | "odd" => {
    try {
      const record = JSON.parse(text) as Record<string, unknown>;
      const cells = types.map((type) => cellOf(record[type] ?? undefined, type));
      return cells.includes("odd") ? "odd" : cells;
    } catch {
      return "odd";
    }
  };
  await fc.assert(
    fc.property(fc.array(line, { minLength: 1, maxLength: 30 }), fc.boolean(), (drawn, isSorted) => {
      const lines = drawn.map((members) => `{${(isSorted ? members.toSorted() : members).join()}}`);
      expect(scanLines(json(...fields), lines)).toEqual(lines.map(cellsOf));
    }),
    { numRuns: 500 },
  );
});

test("a name that cannot be read leaves no member behind that later lines are taken for", () => {
  const optional = { ...number, name: "number", isOptional: true };
  const odd = '{"\\ud800":1,"x":2}';
  const lines = ['{"number":1,"x":2}', odd, odd, '{"number":3,"x":4}'];
  expect(scanLines(json(optional), lines)).toEqual([[1], "odd", "odd", [3]]);
});

test("white space between the parts of objects may change from line to line", () => {
  const lines = [
    '{"n":1,"s":"a"}',
    '{"n": 1, "s": "a"}',
    ' { "n"\t:\r1 , "s" : "a" } \r',
    "",
    " \t",
    '{"n":1,"s":"a"}',
  ];
  const found = scan(json(number, string), `${lines.join("\n")}\n`);
  expect(found).toEqual({ cells: new Array(4).fill([1, "a"]), needsFallback: false });
});

test("cells of rows, as long as in the row before or not, are read as they were written", async () => {
  const texts = [0, 1, 15, 16, 30, 31, 32, 33, 70].map((length) => "1é,".repeat(length).slice(0, length));
  const quoted = [...texts, "a,".repeat(40)].map((text) => [`"${text}"`, text || undefined] as const);
  const numbers = ["0", "007", "12345678", "123456789", "-5", "+5", "2147483647"].map(
    (text) => [text, Number(text)] as const,
  );
  const fractions = ["0.5", "-45.125", "12345678.123456", "1.1234567", ".5", "5.", "1e3", "1e-400"];
  const cells: readonly (readonly (readonly [text: string, value: unknown])[])[] = [
    [
      ...quoted,
      ["plain", "plain"],
      ["x".repeat(40), "x".repeat(40)],
      ["y".repeat(20), "y".repeat(20)],
      ['"a ""b"""', 'a "b"'],
      ['"\n"', "\n"],
      ["", undefined],
    ],
    [
      ...numbers,
      ['"7"', 7],
      ["1.0", 1],
      ["1.5", "odd"],
      ["", "odd"],
      ["7 ", 7],
      ["7 8", "odd"],
      ["99999999999", "odd"],
    ],
    [...numbers, ...fractions.map((text) => [text, Number(text)] as const), ["1.2.3", "odd"], ["-", "odd"]],
    [
      ["true", 1],
      ["false", 0],
      ["True", 1],
      ["FALSE ", 0],
      ["yes", "odd"],
      ["fals", "odd"],
    ],
  ];
  const fields = (["string", "int32", "number", "boolean"] as const).map((type) => ({
    name: type,
    type,
    isOptional: type === "string",
  }));
  // Odd ones seldom, since nothing behind them is read.
  const cell = (index: number): fc.Arbitrary<readonly [string, unknown]> => {
    const [odd, usual] = [true, false].map((needsFallback) =>
      cells[index]!.filter(([, value]) => (value === "odd") === needsFallback),
    );
    const right = fc.constantFrom(...usual!);
    return odd!.length === 0 ? right : fc.oneof({ weight: 60, arbitrary: right }, fc.constantFrom(...odd!));
  };
  const row = fc.tuple(...cells.map((_, index) => cell(index)));
  const lineEnd = fc.constantFrom("\n", "\n", "\n", "\r\n");
  await fc.assert(
    fc.property(
      fc.array(fc.tuple(row, lineEnd), { minLength: 1, maxLength: 40 }),
      fc.nat(3),
      (rows, turn) => {
        // Each kind of column comes to be the last.
        const order = fields.map((_, index) => (index + turn) % fields.length);
        const drawn = rows.map(([drawnCells, end]) => ({
          cells: order.map((index) => drawnCells[index]!),
          end,
        }));
        const text = drawn
          .map((line) => `${line.cells.map(([written]) => written).join()}${line.end}`)
          .join("");
        const values = drawn.map((line) => line.cells.map(([, value]) => value));
        const odd = values.findIndex((line) => line.includes("odd"));
        const expected = { cells: odd < 0 ? values : values.slice(0, odd), needsFallback: odd >= 0 };
        expect(scan(csv(...order.map((index) => fields[index]!)), text)).toEqual(expected);
      },
    ),
    { numRuns: 500 },
  );
});

test("quoted cells may hold quotes, delimiters and line ends", () => {
  const rows = ['"a",1', '"a ""b"" c","2"', '"",""""', '"x\r\ny,z",4\r', 'c,"6"\r', '"",5'];
  const found = scan(csv(string, string), `${rows.join("\n")}\n`);
  expect(found).toEqual({
    cells: [
      ["a", "1"],
      ['a "b" c', "2"],
      ["", '"'],
      ["x\r\ny,z", "4"],
      ["c", "6"],
      ["", "5"],
    ],
    needsFallback: false,
  });
});

test("quoted cells that hold a line break are left where each row is a line", () => {
  const layout = { ...csv(string, number), isMultiline: false } as const;
  const long = "x".repeat(40);
  for (const cell of ['"a\nb"', `"${long}\n"`, `"a""${long}\n${long}"`, '"a\r\n"']) {
    expect(scan(layout, `"a",1\n${cell},2\nc,3\n`), cell).toEqual({ cells: [["a", 1]], needsFallback: true });
  }
});

test("quoted cells that are not closed, or that text follows, are left", () => {
  for (const row of ['"a', '"a""', '"a"b', '"a"\r', '"a" ,b', `"${"a".repeat(100)}`]) {
    expect(scan(csv(string), row), row).toEqual({ cells: [], needsFallback: true });
  }
});

test("short numbers keep their sign, and only a double has a negative zero", () => {
  const layout = csv(number, { name: "i", type: "int32", isOptional: false });
  const lines = ["-1.5,-7", "-0,-0", "-0.0,0", "-99999999.999999,-99999999", "-,1", "--1,1", "1,-1.5", "2,2"];
  expect(scanLines(layout, lines)).toEqual([
    [-1.5, -7],
    [-0, 0],
    [-0, 0],
    [-99999999.999999, -99999999],
    "odd",
    "odd",
    "odd",
    [2, 2],
  ]);
});
