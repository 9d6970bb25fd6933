/** Inputs packed by zstd and bzip2, as these programs write them. */
import { execFileSync, spawnSync } from "node:child_process";
import { appendFileSync, readFileSync } from "node:fs";
import { csv, fixedRecords, textLines, wholeFiles } from "@fanfold/job";
import * as fc from "fast-check";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { notTested } from "../../../../test/oracles.js";
import { createRecordSource, planSplits } from "../../../tables/src/index.js";
import { fileOf, rangeOf, recordsOf, temporaryFolder } from "../files.js";

const folder = temporaryFolder();
const { reader } = textLines();
const text = Array.from({ length: 60_000 }, (_, i) => `line ${i} ${"é".repeat(i % 40)}\n`).join("");

type Packer = (content: string | Buffer) => Buffer;

const programs = ["zstd", "bzip2"].filter((program) => {
  const isThere = spawnSync(program, ["--version"], { input: "" }).error === undefined;
  if (!isThere) notTested(`${program} is not installed, so no input was packed by it.`);
  return isThere;
});

function packerOf(program: string, ...options: string[]): Packer {
  return (input) => execFileSync(program, ["-c", ...options], { input, maxBuffer: 2 ** 30 });
}

async function linesOf(path: string): Promise<unknown[]> {
  return (await recordsOf(reader, [rangeOf(path)])).map(({ record }) => record);
}

async function refusalOf(
  path: string,
  of = reader,
): Promise<{ code: string; message: string; details: unknown }> {
  const records = await recordsOf(of, [rangeOf(path)]).catch((error) => error);
  expect(records).toBeInstanceOf(Error);
  return records;
}

describe.each(programs)("input packed by %s", (program) => {
  const packed = packerOf(program);
  const whole = packed(text);

  test("is read as what it decompresses to, with offsets of that, whatever its name", async () => {
    const plain = fileOf(folder, "plain.txt", text);
    const path = fileOf(folder, `${program}.data`, whole);
    const expected = await recordsOf(reader, [rangeOf(plain)]);
    expect(await recordsOf(reader, [rangeOf(path)])).toEqual(expected);
    expect(await recordsOf(reader, [rangeOf(path)], { blockBytes: 5000 })).toEqual(expected);
    const splits = await planSplits({ inputs: [path], reader, splitBytes: 10_000 });
    expect(splits.map(({ ranges }) => ranges.length)).toEqual([1]);
    const records = await recordsOf(fixedRecords({ bytes: 4 }).reader, [
      rangeOf(fileOf(folder, "fixed", packed("abcdefgh"))),
    ]);
    expect(records).toHaveLength(2);
    expect(await recordsOf(wholeFiles().reader, [rangeOf(path)])).toMatchObject([{ record: { text } }]);
  });

  test("may have several parts, empty ones and zero padding too", async () => {
    const parts = [packed("a\nb"), packed(""), packed(""), packed("c\nd\n"), Buffer.alloc(600)];
    expect(await linesOf(fileOf(folder, "parts", Buffer.concat(parts)))).toEqual(["a", "bc", "d"]);
    expect(await linesOf(fileOf(folder, "empty", packed("")))).toEqual([]);
  });

  test("that is cut short fails by name, at any length, and gives only whole lines before", async () => {
    const short = packed(text.slice(0, 2000));
    for (let length = 12; length < short.length; length += 11) {
      const path = fileOf(folder, "cut", short.subarray(0, length));
      expect(await refusalOf(path), `cut at ${length}`).toMatchObject({
        code: "INPUT_CORRUPT",
        message: expect.stringContaining(
          `${path} is truncated: it ends within its ${program} data, at byte ${length}.`,
        ),
        details: { path, retry: "never" },
      });
    }
  });

  test("that is cut within the signature of a later part fails", async () => {
    for (const length of [1, 2, 3]) {
      const path = fileOf(folder, "cut", Buffer.concat([packed("a\n"), packed("b\n").subarray(0, length)]));
      expect((await refusalOf(path)).message).toContain("is truncated");
    }
  });

  test("with something else behind it fails, and says where it begins", async () => {
    const parts = Buffer.concat([packed("data\n"), packed("more\n")]);
    for (const garbage of ["-- end --\n", "\0\0x", "x"]) {
      const path = fileOf(folder, "garbage", Buffer.concat([parts, Buffer.from(garbage)]));
      const { message } = await refusalOf(path);
      expect(message).toContain(`not ${program} data, from byte ${parts.length}`);
      expect(message).toContain("continue with the 10 bytes of text before");
    }
  });

  test("with a flipped bit anywhere fails, or gives the same", async () => {
    const lines = text.slice(0, 50_000).split("\n").slice(0, -1);
    const small = packed(`${lines.join("\n")}\n`);
    await fc.assert(
      // What it begins with says which kind of file it is.
      fc.property(fc.integer({ min: 12 * 8, max: small.length * 8 - 1 }), async (bit) => {
        const bytes = Buffer.from(small);
        bytes[bit >> 3]! ^= 1 << (bit & 7);
        const found = await linesOf(fileOf(folder, "flipped", bytes)).catch((error) => error.code);
        if (found !== "INPUT_CORRUPT") expect(found).toEqual(lines);
      }),
      { numRuns: 60 },
    );
  });

  test("with a wrong checksum does not recommend the text before it", async () => {
    const bytes = packed("red\n");
    bytes[bytes.length - 2]! ^= 1;
    const { message } = await refusalOf(fileOf(folder, "checksum", bytes));
    expect(message).toContain("the text before may be wrong too");
  });

  test("that has grown since the job was planned is read up to where it was", async () => {
    const path = fileOf(folder, "grown", packed("first\n"));
    const range = rangeOf(path);
    appendFileSync(path, packed("second\n"));
    expect((await recordsOf(reader, [range])).map(({ record }) => record)).toEqual(["first"]);
  });

  test("that holds an archive is refused as one", async () => {
    fileOf(folder, "words.txt", "red\nblue\n");
    const archive = execFileSync("tar", ["-C", folder, "-c", "words.txt"]);
    const path = fileOf(folder, "words.tar.packed", packed(archive));
    expect(await refusalOf(path)).toMatchObject({
      code: "INPUT_UNSUPPORTED",
      message: expect.stringContaining(
        `is a tar archive, not text; read its members with inArchives(), or convert it to text first: tar -xf ${path}`,
      ),
    });
    const table = fileOf(folder, "table", packed("town,people\nUlm,12\n"));
    const rows = await recordsOf(csv().reader, [rangeOf(table)]);
    expect(rows.map(({ record }) => record)).toEqual([{ town: "Ulm", people: "12" }]);
  });

  test("that expands a thousand times is read in bounded memory", async () => {
    const bomb = fileOf(folder, "bomb", packed(Buffer.alloc(64 * 1024 * 1024, `${"0".repeat(1023)}\n`)));
    let [records, heldMost] = [0, 0];
    const before = process.memoryUsage().arrayBuffers;
    for await (const batch of createRecordSource(reader).batches({ ranges: [rangeOf(bomb)] })) {
      records += batch.records.length;
      heldMost = Math.max(heldMost, process.memoryUsage().arrayBuffers - before);
    }
    expect(records).toBe(64 * 1024);
    // A block of bzip2 may hold 46 MB.
    expect(heldMost).toBeLessThan((program === "zstd" ? 32 : 128) * 1024 * 1024);
  });
});

test.skipIf(!programs.includes("zstd"))(
  "a window that is too large for zstd itself is refused with the command",
  async () => {
    // As long as the size is not known, the frame says how far back its text may point.
    const path = fileOf(folder, "long.zst", packerOf("zstd", "--long=28")("red\n"));
    const { code, message } = await refusalOf(path);
    expect(code).toBe("INPUT_UNSUPPORTED");
    expect(message).toContain(`zstd -dc --long=31 ${path} > ${folder}/long`);
  },
);

test.each([...programs, "gzip"])(
  "a cut %s object in a store gets a command for its download",
  async (program) => {
    const name = `-cut ${program}`;
    const copy = fileOf(folder, `${name}.z`, packerOf(program, "-1")(text).subarray(0, -100));
    const store = `import { readFileSync } from "node:fs";
    const read = async (_, { start, end }) => readFileSync(${JSON.stringify(copy)}).subarray(start, end);
    export default { scheme: "own", open: () => ({ read }) };`;
    vi.stubEnv("FANFOLD_STORES", fileOf(folder, `${program}-store.mjs`, store));
    onTestFinished(() => void vi.unstubAllEnvs());
    const range = { ...rangeOf(copy), path: `own://bucket/in/${name}.z` };
    const { message } = await recordsOf(reader, [range]).catch((error) => error);
    expect(message).toMatch(/is truncated.*: download it, then run /);
    spawnSync("sh", ["-c", message.split("then run ")[1]], { cwd: folder });
    expect(readFileSync(`${folder}/${name}`, "utf8").slice(0, 1000)).toBe(text.slice(0, 1000));
  },
);
