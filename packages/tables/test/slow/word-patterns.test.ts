/** Words by a pattern, held against the pattern itself, line by line. */
import { env } from "node:process";
import { countEach, defineJob, sum, tsv, words } from "@fanfold/job";
import * as fc from "fast-check";
import { afterEach, describe, expect, test } from "vitest";
import { fileOf, rangeOf, recordsOf, temporaryFolder } from "../../../formats/test/files.js";
import { createRecordSource } from "../../src/index.js";
import { sameEitherWay } from "../whole-jobs.js";

const folder = temporaryFolder();
afterEach(() => {
  env["FANFOLD_OFF"] = "";
});

/** One class of characters, repeated. */
const classes = [
  // No characters, and all; as literals a linter takes them for mistakes.
  ...["[]+", "[^]+"].map((source) => new RegExp(source)),
  /\S+/g,
  /\w+/g,
  /\W+/,
  /\d+/,
  /[a-z]+/gi,
  /[A-Za-z0-9_']+/,
  /[^,]+/,
  /[^ ]+/y,
  /[\]\-\\\n]+/,
  /[^ -~]+/,
  /[kKſs]+/i,
  /[é-ü😀]+/u,
  /\b\w+\b/g,
  /\b\w+\b/giu,
  // Both take letters beyond ASCII that are a k and an s in another case.
  /\w+/giu,
  /[^\W_]+/iu,
  /\p{L}+/u,
  /\P{Lu}+/iu,
];
/** Of any other kind. */
const others = [
  /[a-z]+|[0-9]+/gi,
  /\p{L}*/u,
  /(?<=x)[a-z]+/,
  /[a-z]+?/,
  /./su,
  ...["v"].map((flags) => new RegExp("[[a-z]--[k]]+", flags)),
];

const piece = fc.oneof(
  fc.constantFrom(
    "a",
    "at",
    "K",
    "k",
    "\u212a",
    "ſ",
    "S",
    "é",
    "😀",
    "\u{10ffff}",
    "\u00a0",
    "\u3000",
    "\ufeff",
  ),
  fc.constantFrom(
    " ",
    ",",
    "_",
    "'",
    "]",
    "\t",
    "\r",
    "\r\n",
    "\n",
    "\n\n",
    "\u0000",
    "\u0085",
    "\u2028",
    "x".repeat(17),
  ),
  fc.string({ unit: "binary", maxLength: 20 }),
);
const content = fc.array(piece, { maxLength: 60 }).map((pieces) =>
  Buffer.from(pieces.join(""))
    .toString()
    .replace(/^\ufeff+/, ""),
);

function matchesOf(pattern: RegExp, text: string): { record: string; offset: number }[] {
  const everywhere = new RegExp(pattern.source, `${pattern.flags.replaceAll(/[gy]/g, "")}g`);
  const found: { record: string; offset: number }[] = [];
  let start = 0;
  const isOfMacLines = !text.includes("\n");
  for (const line of text.split(isOfMacLines ? /(?<=\r)/ : /(?<=\n)/)) {
    const content = line.replace(isOfMacLines ? /\r$/ : /\r?\n$/, "");
    for (const { 0: record, index } of content.matchAll(everywhere)) {
      if (record !== "") found.push({ record, offset: start + Buffer.byteLength(line.slice(0, index)) });
    }
    start += Buffer.byteLength(line);
  }
  return found;
}

describe("words by a pattern", () => {
  test.each([...classes, ...others])("are its matches in each line: %s", async (pattern) => {
    const { reader } = words({ pattern });
    const sizes = fc.constantFrom(16, 17, 64, 65536);
    await fc.assert(
      fc.property(content, sizes, fc.boolean(), async (text, blockBytes, areOn) => {
        env["FANFOLD_OFF"] = areOn ? "" : "kernels,generated-code";
        const path = fileOf(folder, "input", text);
        const found = await recordsOf(reader, [rangeOf(path, 0, Buffer.byteLength(text))], { blockBytes });
        expect(found).toEqual(matchesOf(pattern, text));
      }),
      { numRuns: 60 },
    );
  });

  test.each(classes)("are decoded once each, however often they come: %s", async (pattern) => {
    const path = fileOf(folder, "input", "K-9 é, k_9 \u212a😀\n");
    const source = createRecordSource(words({ pattern }).reader);
    for await (const batch of source.batches({ ranges: [rangeOf(path, 0, 22)] })) {
      expect(batch.numbered).toBeDefined();
    }
  });

  test.each([/\S+/, /[^,]+/, /\w+/iu])("are counted in a kernel as they are without: %s", async (pattern) => {
    const job = defineJob({
      name: "count",
      input: words({ pattern }),
      map: countEach(),
      combine: sum(),
      reduce: sum(),
      output: tsv(),
    });
    const counted = fc.property(content, fc.constantFrom(16, 4096), async (text, blockBytes) => {
      await sameEitherWay(job, text, { blockBytes });
    });
    await fc.assert(counted, { numRuns: 10 });
  });

  test("are numbered again where they repeat, and not while nearly all are new", async () => {
    const fresh = Array.from({ length: 30_000 }, (_, i) => `w${i}`);
    const often = Array.from({ length: 60_000 }, (_, i) => `v${i % 10}`);
    const text = [...fresh, ...often].join("\n");
    const path = fileOf(folder, "input", text);
    const found: unknown[] = [];
    const numbered: boolean[] = [];
    const source = createRecordSource(words().reader, { blockBytes: 4096 });
    for await (const batch of source.batches({ ranges: [rangeOf(path)] })) {
      numbered.push(batch.numbered !== undefined);
      found.push(...batch.records);
    }
    expect(found.join("\n") === text).toBe(true);
    const half = Math.floor((numbered.length * fresh.join("\n").length) / text.length);
    const shares = [numbered.slice(0, half), numbered.slice(-half / 2)].map(
      (part) => part.filter(Boolean).length / part.length,
    );
    expect(shares[0]).toBeLessThan(0.3);
    expect(shares[1]).toBe(1);
  });

  test("may be halves of characters, which kernels leave alone", async () => {
    const path = fileOf(folder, "input", "a😀b");
    const { reader } = words({ pattern: /[^\ud83d]+/ });
    expect(await recordsOf(reader, [rangeOf(path)])).toMatchObject([{ record: "a" }, { record: "\ude00b" }]);
  });

  test("of bytes that are not UTF-8 are an error, unless they are to be replaced", async () => {
    const path = fileOf(folder, "input", Buffer.from([0x61, 0xff, 0x62, 0x20, 0x63]));
    const read = (invalid: "error" | "replace"): Promise<unknown> =>
      recordsOf(words({ pattern: /[a-z]+/, invalid }).reader, [rangeOf(path, 0, 5)]);
    await expect(read("error")).rejects.toMatchObject({ code: "INPUT_ENCODING" });
    expect(await read("replace")).toMatchObject([{ record: "a" }, { record: "b" }, { record: "c" }]);
  });
});
