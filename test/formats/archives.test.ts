/** Archives that GNU tar, gzip, zstd, Python's zipfile and pyarrow have written. */
import { execFileSync } from "node:child_process";
import { createHash, randomBytes } from "node:crypto";
import { mkdirSync, readFileSync, symlinkSync, truncateSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import {
  csv,
  defineFormat,
  inArchives,
  jsonLines,
  parquet,
  type Reader,
  textLines,
  wholeFiles,
} from "fanfold";
import { beforeEach, describe, expect, it } from "vitest";
import { loadTarWriter, TarSink } from "../../packages/formats/dist/folders/tar-sink.js";
import { createSinkFactory } from "../../packages/formats/dist/index.js";
import { hasPython, pythonAnswers } from "../../packages/formats/test/python.js";
import { withWarnings } from "../../packages/formats/test/warnings.js";
import { createRecordSource, planSplits } from "../../packages/tables/dist/index.js";
import { tempFolder } from "../harness/fanfold-process.js";

let dir: string;
const at = (name: string): string => join(dir, name);
const sh = (script: string): void => void execFileSync("bash", ["-ec", script], { cwd: dir });
const bytesReader = inArchives(wholeFiles({ as: "bytes" }));
const digest = (bytes: Uint8Array | string): string => createHash("sha1").update(bytes).digest("hex");

beforeEach(() => {
  dir = tempFolder();
});

function write(files: Readonly<Record<string, string | Uint8Array>>): void {
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(at(`in/${name}`)), { recursive: true });
    writeFileSync(at(`in/${name}`), content);
  }
}

function damage(name: string, find: string | number): void {
  const bytes = readFileSync(at(name));
  bytes[typeof find === "number" ? find : bytes.indexOf(find)]! ^= 1;
  writeFileSync(at(name), bytes);
}

async function read<T>(format: Reader<T>, name: string, { splitBytes = 0, skipsBadFiles = false } = {}) {
  const reader = { ...format.reader, ...(skipsBadFiles && { skipsBadFiles: true as const }) };
  const splits = await planSplits({ inputs: [at(name)], reader, splitBytes: splitBytes || undefined });
  const [rows, bad]: [T[], string[]] = [[], []];
  for (const split of splits)
    for await (const batch of createRecordSource(reader, { skipsBadFiles }).batches(split)) {
      rows.push(...(batch.records as T[]));
      if (batch.badFile !== undefined) bad.push(`${batch.path.slice(dir.length + 1)} ${batch.badFile.code}`);
    }
  return { rows, bad, splits: splits.length };
}

async function namesIn(name: string, only?: string[], splitBytes = 0) {
  const { result, warnings } = await withWarnings(() =>
    read(inArchives(wholeFiles(), only && { only }), name, { splitBytes }),
  );
  return { names: result.rows.map(({ path }) => path.slice(at(name).length + 2)), warnings };
}

/** Paths that have a slash, a line break or a long character at each place where a header cuts them. */
const oddNames = [
  "007",
  "1e3",
  ...[88, 89, 90, 91, 97, 98, 99, 100, 101, 154, 155, 156].flatMap((length) =>
    ["/x", "\nx", "é/x", "\n11 path=y\nx", " GNU.sparse.x"].map((end) => "n".repeat(length) + end),
  ),
];

describe.runIf(hasPython(["pyarrow"], "archives of other programs"))("inArchives", () => {
  const python = pythonAnswers<{ dir: string; code: string }, null>(`
import io, os, tarfile, warnings, zipfile, pyarrow as pa, pyarrow.parquet as pq
def zipped(name, method=zipfile.ZIP_DEFLATED, zip64=False):
    with zipfile.ZipFile(name, "w", method) as archive:
        for folder, _, names in sorted(os.walk("in")):
            for each in sorted(names):
                path = os.path.join(folder, each)
                if os.path.islink(path): continue
                with archive.open(path[3:], "w", force_zip64=zip64) as member: member.write(open(path, "rb").read())
warnings.simplefilter("ignore")
def packed(names):
    for name, format in [("gnu.tar", tarfile.GNU_FORMAT), ("pax.tar", tarfile.PAX_FORMAT)]:
        with tarfile.open(name, "w", format=format) as archive:
            for each in names:
                member = tarfile.TarInfo(each)
                member.size, member.pax_headers = 1, {"comment": "ü\\n12 size=999\\n"}
                archive.addfile(member, io.BytesIO(b"x"))
    with zipfile.ZipFile("a.zip", "w") as archive:
        archive.comment = b"a comment"
        for each in names: archive.writestr(each, "x")
def answer(asked):
    os.chdir(asked["dir"])
    exec(asked["code"])`);
  const py = (code: string) => python({ dir, code });

  it("reads every member once, in every kind of archive, however it is divided", async () => {
    const files: Record<string, string | Uint8Array> = {
      empty: "",
      "123": "a name of digits",
      "ä ö/日本.txt": "text",
      [`${"long/".repeat(60)}name`]: "deep",
      block: randomBytes(512),
      large: randomBytes(17 * 2 ** 20),
      ...Object.fromEntries(Array.from({ length: 40 }, (_, n) => [`many/${n}`, randomBytes(n * 997)])),
    };
    write({ ...files, "._hidden": "x" });
    sh("tar -cf in/nested.tar -C in many");
    files["nested.tar"] = readFileSync(at("in/nested.tar"));
    symlinkSync("block", at("in/link"));
    sh("tar -cf gnu.tar -C in .; tar --format=pax -cf pax.tar -C in .; gzip -1k gnu.tar; zstd -q1 pax.tar");
    await py("zipped('deflated.zip'); zipped('stored.zip', zipfile.ZIP_STORED, True)");
    for (const name of ["gnu.tar", "pax.tar", "gnu.tar.gz", "pax.tar.zst", "deflated.zip", "stored.zip"]) {
      const expected = Object.entries(files).map(([path, bytes]) => `${at(name)}!/${path} ${digest(bytes)}`);
      const { rows, splits } = await read(bytesReader, name, { splitBytes: 200_000 });
      expect(rows.map(({ path, bytes }) => `${path} ${digest(bytes)}`).sort()).toEqual(expected.sort());
      expect(splits > 1, name).toBe(/\.(tar|zip)$/.test(name));
    }
  });

  it("gives its members to any reader, also compressed ones and joined archives", async () => {
    write({ "a.csv": "n;s\n1;x\n", "b/c.csv": "n;s\n2;y\n", "d.jsonl": '{"n":3}\n', "none.csv": "" });
    await py("pq.write_table(pa.table({'n': [4, 5]}), 'in/e.parquet')");
    sh("gzip in/d.jsonl; tar --sort=name -cf a.tar -C in .; cat a.tar a.tar > twice.tar; bzip2 -k a.tar");
    await py("zipped('a.zip')");
    const lengths = defineFormat({
      name: "length",
      read: async function* (file) {
        yield (await file.text()).length;
      },
    });
    for (const name of ["a.tar.bz2", "a.zip"]) {
      const rowsOf = async <T>(format: Reader<T>, only: string) =>
        (await read(inArchives(format, { only }), name)).rows;
      expect(await rowsOf(csv({ fields: { n: "int32" } }), "**/*.csv")).toEqual([{ n: 1 }, { n: 2 }]);
      expect(await rowsOf(jsonLines(), "*.gz")).toEqual([{ n: 3 }]);
      expect(await rowsOf(parquet({ fields: { n: "number" } }), "*.parquet")).toEqual([{ n: 4 }, { n: 5 }]);
      expect(await rowsOf(lengths, "b/*")).toEqual([8]);
    }
    expect((await read(inArchives(jsonLines(), { only: "*.gz" }), "twice.tar")).rows).toHaveLength(2);
  });

  it("names an archive that is damaged, truncated anywhere, or no archive", async () => {
    write({ a: "first\n", b: "second\n" });
    sh("tar --sort=name -cf a.tar -C in a b; gzip -k a.tar; cp a.tar header.tar");
    await py("zipped('a.zip'); zipped('crc.zip', zipfile.ZIP_STORED)");
    await py(
      "data = open('a.zip', 'rb').read(); open('count.zip', 'wb').write(data[:-14] + bytes([1, 0, 1, 0]) + data[-10:])",
    );
    const fails = (name: string, code: string, text = name) =>
      expect(read(bytesReader, name)).rejects.toMatchObject({ code, message: expect.stringContaining(text) });
    for (const [name, sizes] of [
      ["a.tar", [2048, 1536, 1100, 1024, 515, 0]],
      ["a.zip", [150, 40]],
    ] as const)
      for (const size of sizes) {
        truncateSync(at(name), size);
        await fails(name, "INPUT_CORRUPT");
      }
    truncateSync(at("a.tar.gz"), readFileSync(at("a.tar.gz")).length - 4);
    await fails("a.tar.gz", "INPUT_CORRUPT");
    damage("header.tar", 1024);
    await fails("header.tar", "INPUT_CORRUPT");
    damage("crc.zip", "second");
    await fails("crc.zip", "INPUT_CORRUPT", "crc.zip!/b");
    await fails("count.zip", "INPUT_CORRUPT", "more members");
    await fails("in/a", "INPUT_UNSUPPORTED");
  });

  it("finds the names that Python has stored", async () => {
    await py(`packed(${JSON.stringify(oddNames)})`);
    for (const name of ["gnu.tar", "pax.tar", "a.zip"]) {
      expect(await namesIn(name)).toEqual({ names: oddNames, warnings: "" });
      expect(await namesIn(name, ["**"], 9_000)).toEqual({ names: oddNames, warnings: "" });
    }
  });

  it("ignores bytes after a zip archive, but takes no member's end for its own", async () => {
    await py(
      "zipfile.ZIP_FILECOUNT_LIMIT = 1; packed(['a', 'b']); zipfile.ZIP_FILECOUNT_LIMIT = 65535; os.rename('a.zip', '64.zip'); packed(['a', 'b'])",
    );
    write({ "a.zip": readFileSync(at("a.zip")), z: "z" });
    for (const name of ["a.zip", "64.zip"])
      for (const padding of [`echo >> ${name}`, `truncate -s 1M ${name}`]) {
        sh(padding);
        expect((await namesIn(name)).names).toEqual(["a", "b"]);
      }
    await py("zipped('outer.zip', zipfile.ZIP_STORED)");
    sh("truncate -s -30 outer.zip; cat in/a.zip in/a.zip | head -c -40 > joined.zip");
    for (const name of ["outer.zip", "joined.zip"])
      await expect(namesIn(name)).rejects.toMatchObject({ code: "INPUT_CORRUPT" });
  });

  it("matches globs against paths with dots as parts", async () => {
    await py("packed(['a/./b.md', '../c.md', 'a/../d.md', '../old.md', '../._c.md'])");
    for (const name of ["gnu.tar", "a.zip"])
      expect((await namesIn(name, ["**/*.md", "!**/old*"])).names).toEqual([
        "a/./b.md",
        "../c.md",
        "a/../d.md",
      ]);
  });

  it("leaves out markers and exclusions, and names hidden and repeated members", async () => {
    await py(
      "packed(['o/a.txt', 'o/_b.txt', 'o/c.log', 'o/_SUCCESS', 'o/._a.txt', 'o/.d.txt', 'o/_skipped/e.txt', './o/c.log'])",
    );
    for (const name of ["gnu.tar", "a.zip"]) {
      for (const only of [["**/*.txt"], ["!**/*.log"], ["!**/c.*", "**"], ["o/!(c*)"]])
        expect((await namesIn(name, only)).names, only.join()).toEqual(["o/a.txt", "o/_b.txt"]);
      expect(await namesIn(name, ["*/_S*", "*/.*", "!*/._*"])).toEqual({
        names: ["o/_SUCCESS", "o/.d.txt"],
        warnings: "",
      });
      for (const splitBytes of [0, 150])
        expect((await namesIn(name, undefined, splitBytes)).warnings).toMatch(
          /^.*hidden.* o\/\.d\.txt.*\n.* o\/c\.log more than once.*$/,
        );
    }
  });

  it("is the advice for an archive that is read as text, which is not tried again", async () => {
    write({ text: "a", binary: Buffer.of(0xff, 0xfe, 0x80) });
    sh("tar -cf text.tar in/text; tar -czf binary.tgz in/binary");
    await py("zipped('a.zip')");
    for (const name of ["text.tar", "binary.tgz", "a.zip"])
      await expect(read(wholeFiles(), name)).rejects.toMatchObject({
        message: expect.stringContaining("inArchives()"),
        details: { retry: "never" },
      });
  });

  it("refuses an archive beyond its limits", async () => {
    write({ a: "x".repeat(5_000), b: "y", c: "z" });
    sh("tar -czf a.tgz -C in a b c");
    await py("zipped('a.zip')");
    for (const name of ["a.tgz", "a.zip"])
      for (const limit of [{ maxMembers: 2 }, { maxBytes: 4_000 }])
        await expect(read(inArchives(textLines(), limit), name)).rejects.toMatchObject({
          code: "LIMIT_EXCEEDED",
        });
  });

  it("skips a bad file, member or archive with all of its rows", async () => {
    const many = Array.from({ length: 50_000 }, (_, n) => `${n + 10}\n`).join("");
    write({ "a.jsonl": "1\n", "b.jsonl": `${many}{"cut":`, "c.jsonl": many, "d.jsonl": "2\n" });
    write({ "e.jsonl": Buffer.from(`${many}"\xe4"\n`, "latin1"), "f.jsonl.gz": "3\n" });
    sh("gzip in/c.jsonl; truncate -s -9 in/c.jsonl.gz; mkdir all; tar --sort=name -czf all/a.tgz -C in .");
    sh("head -c -20 all/a.tgz > all/b.tgz");
    const bad = [
      "b.jsonl RECORD_MALFORMED",
      "c.jsonl.gz INPUT_CORRUPT",
      "e.jsonl INPUT_ENCODING",
      "f.jsonl.gz INPUT_CORRUPT",
    ];
    const options = { skipsBadFiles: true, splitBytes: 50_000 };
    expect(await read(jsonLines(), "in", options)).toMatchObject({
      rows: [1, 2],
      bad: bad.map((each) => `in/${each}`),
    });
    expect(await read(inArchives(jsonLines()), "all", options)).toMatchObject({
      rows: [1, 2],
      bad: [...bad.map((each) => `all/a.tgz!/${each}`), "all/b.tgz INPUT_CORRUPT"],
    });
  });
});

it("a tar shard keeps paths of every length", async () => {
  const [path, paths] = [
    join(tempFolder(), "a.tar"),
    [99, 100, 101].flatMap((length) => ["b".repeat(length), `a/${"b".repeat(length)}`]),
  ];
  await loadTarWriter();
  const sink = new TarSink(path, undefined);
  sink.writeValue(paths.map((each) => ({ path: each, text: "text" })));
  sink.close();
  expect(execFileSync("tar", ["-tf", path], { encoding: "utf8" }).trim().split("\n")).toEqual(paths);
});

describe.runIf(hasPython(["webdataset"], "tar shards"))("WebDataset", () => {
  const samplesOf = pythonAnswers<string, string[]>(`
import hashlib, webdataset
def answer(path):
    return [each["__key__"] + ".bin " + hashlib.sha1(each["bin"]).hexdigest() for each in webdataset.WebDataset(path, shardshuffle=False)]`);

  it("reads every sample of a compressed shard", async () => {
    const [{ writer }, sinks] = [inArchives(wholeFiles(), { compression: "gzip" }), createSinkFactory()];
    const rows = oddNames
      .filter((name) => !/\s/.test(name))
      .map((name, n) => ({ path: `${name}.bin`, bytes: Buffer.alloc(n * 6_007, digest(name)) }));
    await sinks.load?.([writer]);
    const sink = sinks.open(writer, at("shard"));
    for (const row of rows) sink.writeValue(row);
    expect(await samplesOf(sink.close().path)).toEqual(
      rows.map(({ path, bytes }) => `${path} ${digest(bytes)}`),
    );
    sh("gzip -t shard.tar.gz");
    expect((await namesIn("shard.tar.gz")).names).toEqual(rows.map(({ path }) => path));
  });
});
