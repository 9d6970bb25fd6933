/** Files of every format at random, with the records that are in them: found by a few lines of plain JavaScript. */
import { isAscii, isUtf8 } from "node:buffer";
import {
  csv,
  fixedRecords,
  jsonLines,
  type Reader,
  splitFields,
  type TextEncoding,
  type TextOptions,
  textLines,
  words,
} from "@fanfold/job";
import * as fc from "fast-check";

export interface Input {
  readonly reader: Reader<unknown>;
  readonly content: Buffer;
  readonly records: readonly unknown[];
  /** Fields that a built-in mapper may take as the key; undefined where the record is the key. */
  readonly keyFields: readonly (string | number)[] | undefined;
  /** A field of numbers. */
  readonly numberField?: string;
}

/** What kernels are likely to get wrong: lengths on either side of their limits, and texts that look like something else. */
const lengths = [0, 1, 14, 15, 16, 23, 24, 25, 62, 63, 64, 65, 300];
const odd = [
  "b",
  "__proto__",
  "é",
  "𝒳",
  "\u0000",
  "a\u0000",
  "\ufeff",
  "-0",
  "NaN",
  "1e400",
  "9007199254740993",
];
export const text: fc.Arbitrary<string> = fc.oneof(
  fc.constantFrom(...lengths.map((length) => "x".repeat(length)), ...odd, "\r"),
  fc.string({ unit: "binary", maxLength: 20 }),
);
const number = fc.oneof(
  fc.integer({ min: -3, max: 3 }),
  fc.constantFrom(-0, 2 ** 20, 2 ** 20 + 1, 2 ** 31, -(2 ** 31), 0.5, 127, 128),
);
const lineEnd = fc.constantFrom("\n", "\n", "\r\n");

/** Mostly few, which are quickly made and understood; now and then enough to fill tables and buffers several times. */
function rowsOf<T>(row: fc.Arbitrary<T>): fc.Arbitrary<T[]> {
  const many = fc.array(row, { minLength: 200, maxLength: 500 });
  return fc.oneof(fc.array(row, { maxLength: 40 }), many);
}

const lineText = fc
  .array(fc.tuple(text, fc.constantFrom(" ", "\t", ",", "  ")), { maxLength: 6 })
  .map((parts) => parts.flat().join("").replaceAll("\n", ""));
const lines = fc
  .tuple(fc.constantFrom("", "\ufeff"), rowsOf(fc.tuple(lineText, lineEnd)), fc.boolean())
  .map(([mark, parts, isEnded]) => {
    const whole = mark + parts.flat().join("");
    return Buffer.from(isEnded ? whole : whole.replace(/\r?\n$/, ""));
  });

/** Where to put which byte, so that what was UTF-8 mostly is no more. */
export type Breaks = readonly (readonly [place: number, byte: number])[];
const brokenBytes = [0x80, 0xa0, 0xc3, 0xe2, 0xed, 0xf0, 0xf5, 0xff, 0x0a];
export const anyBreaks: fc.Arbitrary<Breaks> = fc.array(fc.tuple(fc.nat(), fc.constantFrom(...brokenBytes)), {
  minLength: 1,
  maxLength: 12,
});

export function broken(content: Buffer, breaks: Breaks): Buffer {
  const bytes = Buffer.from(content);
  for (const [place, byte] of breaks) bytes[place % bytes.length] = byte;
  return bytes;
}

/** What Windows-1252 has for the bytes 0x80 to 0x9f. */
const windowsCharacters = "€\x81‚ƒ„…†‡ˆ‰Š‹Œ\x8dŽ\x8f\x90‘’“”•–—˜™š›œ\x9džŸ";

/** The lines of a text, of which a byte-order mark is no part. */
function linesOf(content: Buffer, encoding: TextEncoding = "utf-8"): string[] {
  const isMarked = content.subarray(0, 3).equals(Buffer.from("\ufeff"));
  const text =
    encoding === "latin1" && !isMarked
      ? content
          .toString("latin1")
          .replace(/[\x80-\x9f]/g, (character) => windowsCharacters[character.charCodeAt(0) - 0x80]!)
      : // Which leaves a mark out itself.
        new TextDecoder().decode(content);
  const found = text.split(text.includes("\n") ? "\n" : "\r");
  const last = found.pop()!;
  return [...found.map((line) => line.replace(/\r$/, "")), ...(last === "" ? [] : [last])];
}

function textInput(
  readerOf: (options?: TextOptions) => Reader<string>,
  recordsOf: (line: string) => readonly string[],
): fc.Arbitrary<Input> {
  const inputOf = (content: Buffer, options?: TextOptions): Input => {
    // UTF-8 is refused if another encoding is named.
    if (options?.encoding !== undefined && isUtf8(content) && !isAscii(content)) return inputOf(content);
    const records = linesOf(content, options?.encoding).flatMap(recordsOf);
    return { reader: readerOf(options), content, records, keyFields: undefined };
  };
  const anyDecoding = fc.constantFrom<TextOptions>(
    { invalid: "replace" },
    { encoding: "latin1", invalid: "replace" },
  );
  return fc.oneof(
    lines.map((content) => inputOf(content)),
    fc
      .tuple(lines, anyBreaks, anyDecoding)
      .map(([content, breaks, options]) => inputOf(broken(content, breaks), options)),
  );
}

const letters = /[a-z]+|\p{L}/u;
const allLetters = new RegExp(letters, "gu");

const splitInput = rowsOf(fc.tuple(text, text, text, lineEnd)).map((rows): Input => {
  const clean = (field: string): string => field.replaceAll(/[\t\n\r]/g, "");
  const whole = rows.map(([a, b, c, end]) => `${[a, b, c].map(clean).join("\t")}${end}`).join("");
  const content = Buffer.from(whole);
  const records = linesOf(content).map((line) => [line.split("\t")[2], line.split("\t")[0]]);
  return { reader: splitFields({ fields: [2, 0] }), content, records, keyFields: [0, 1] };
});

/** Members before, between and behind the declared ones: some of the same name, some that are only nearly JSON's usual form. */
const otherMembers = fc.constantFrom(
  "",
  '"o":{"s":"no","n":[1,{"s":2}]},',
  '"s":"first",',
  '"n":17,',
  '"\\u0073":"escaped",',
  '"o" : "\\"}\\n",',
  '"x":1e400,"y":[],"z":{},',
  '"__proto__":{"s":1},',
  '"o":"\\ud800",',
  // For no kernel.
  `"o":${"[".repeat(40)}${"]".repeat(40)},`,
);
const numeral = fc.oneof(
  number.map((value) => (Object.is(value, -0) ? "-0" : String(value))),
  fc.constantFrom("1e2", "1.0", "9007199254740992", "0.1e1", "5E-1", "-0.0"),
);
const jsonLine = fc
  .tuple(otherMembers, text, otherMembers, numeral, fc.constantFrom("", " ", "\t"), lineEnd, otherMembers)
  .map(([before, s, between, n, space, end, after]) => {
    const behind = after === "" ? "" : `,${after.slice(0, -1)}`;
    return `{${before}"s":${space}${JSON.stringify(s)},${between}"n":${n}${space}${behind}}${end}`;
  });

function jsonInput(isDeclared: boolean): fc.Arbitrary<Input> {
  const reader = isDeclared ? jsonLines({ fields: { s: "string", n: "number" } }) : jsonLines();
  return rowsOf(jsonLine).map((rows) => {
    const values = rows.map((row) => JSON.parse(row) as { s: unknown; n: unknown });
    const records = isDeclared ? values.map(({ s, n }) => ({ s, n })) : values;
    return { reader, content: Buffer.from(rows.join("")), records, keyFields: ["s"], numberField: "n" };
  });
}

function csvInput(isDeclared: boolean): fc.Arbitrary<Input> {
  const reader = isDeclared ? csv({ fields: { s: "string", n: "number" } }) : csv();
  const row = fc.tuple(fc.oneof(text, fc.constant('q"\n,')), number, fc.boolean(), lineEnd);
  return rowsOf(row).map((rows) => {
    const written = rows.map(([s, n, isQuoted, end]) => {
      const cell = isQuoted || /[",\r\n]/.test(s) ? `"${s.replaceAll('"', '""')}"` : s;
      return `${cell},more,${n}${end}`;
    });
    const content = Buffer.from(`s,m,n\r\n${written.join("")}`);
    const records = rows.map(([s, n]) =>
      isDeclared ? { s, n: Number(String(n)) } : { s, m: "more", n: String(n) },
    );
    return { reader, content, records, keyFields: ["s"], ...(isDeclared ? { numberField: "n" } : {}) };
  });
}

const fixedInput = fc.uint8Array({ maxLength: 3000 }).map((bytes): Input => {
  const content = Buffer.from(bytes.subarray(0, bytes.length - (bytes.length % 6)).map((byte) => byte % 3));
  const records = Array.from({ length: content.length / 6 }, (_, i) => ({
    key: Uint8Array.from(content.subarray(i * 6, i * 6 + 2)),
    value: Uint8Array.from(content.subarray(i * 6 + 2, i * 6 + 6)),
  }));
  return { reader: fixedRecords({ bytes: 6, keyBytes: 2 }), content, records, keyFields: ["key"] };
});

export const anyInput: fc.Arbitrary<Input> = fc.oneof(
  textInput(textLines, (line) => [line]),
  textInput(words, (line) => line.match(/[^ \t\v\f\r]+/g) ?? []),
  textInput(
    (options) => words({ ...options, pattern: letters }),
    (line) => line.match(allLetters) ?? [],
  ),
  splitInput,
  jsonInput(true),
  jsonInput(false),
  csvInput(true),
  csvInput(false),
  fixedInput,
);
