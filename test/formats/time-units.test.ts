/** Outputs convert the unit of a time that the plan knows to the unit that the writer declares. pyarrow is the judge. */
import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  arrow,
  csv,
  delta,
  from,
  inFolders,
  jsonLines,
  list,
  mapOf,
  max,
  optional,
  parquet,
  saveAll,
  struct,
  type Writer,
} from "fanfold";
import { afterEach, describe, expect, it, vi } from "vitest";
import { temporaryFolder } from "../../packages/formats/test/files.js";
import { hasPython, pythonAnswers } from "../../packages/formats/test/python.js";
import { Project } from "../loading/project.js";
import { itEach } from "../tags.js";

const folder = temporaryFolder();
let paths = 0;
const newPath = (name = ""): string => join(folder, `${paths++}${name}`);
afterEach(() => void vi.unstubAllEnvs());

const digits = { timestamp: 3, timestamp_us: 6, timestamp_ns: 9 } as const;
type Unit = keyof typeof digits;
const units = Object.keys(digits) as Unit[];
const seconds = ["2031-07-09T23:59:59", "1969-12-31T23:59:59", "1711-02-03T04:05:06", "1970-01-01T00:00:00"];
const textsOf = (unit: Unit): string[] =>
  seconds.map((each) => `${each}.${"987654321".slice(0, digits[unit])}Z`);

function timesOf<U extends Unit>(unit: U, texts: readonly string[] = textsOf(unit)) {
  const path = newPath(".csv");
  writeFileSync(path, `id,at\n${texts.map((text, id) => `${id},${text}\n`).join("")}`);
  return from(path, csv({ fields: { id: "int32", at: unit } }));
}

const fieldsOf = (at: Unit) => ({ id: "int32", at }) as const;
const writers: Readonly<Record<string, (at: Unit) => Writer>> = {
  "parquet fields": (at) => parquet({ fields: fieldsOf(at) }),
  "parquet types": (at) => parquet({ types: { at } }),
  "arrow fields": (at) => arrow({ fields: fieldsOf(at) }),
  "arrow types": (at) => arrow({ types: { at } }),
  "csv fields": (at) => csv({ fields: fieldsOf(at) }),
  "json fields": (at) => jsonLines({ fields: fieldsOf(at) }),
  "parquet folders": (at) => inFolders(["at"], parquet({ types: { at } })),
  "arrow folders": (at) => inFolders(["id"], arrow({ types: { at } })),
  "csv folders": (at) => inFolders(["at"], csv({ fields: fieldsOf(at) })),
  "delta fields": (at) => delta({ fields: fieldsOf(at) }),
  "delta folders": (at) => delta({ fields: fieldsOf(at), partitionBy: ["at"] }),
  "delta upsert": (at) => delta({ fields: fieldsOf(at), upsert: "at" }),
};

interface Written {
  readonly path: string;
  readonly format: string;
  readonly texts: readonly string[];
  readonly unit: string;
}

/** For each output, gives the stored unit, the nanoseconds that it has, and those that pyarrow makes of the input. */
const compared = pythonAnswers<
  readonly Written[],
  readonly { unit: string; got: string[]; wanted: string[] }[]
>(`
import glob, re, urllib.parse, deltalake, pyarrow as pa, pyarrow.compute as pc, pyarrow.csv, pyarrow.json, pyarrow.feather, pyarrow.parquet as pq
ns = pa.timestamp("ns", "UTC")
def parsed(texts): return pa.array(texts, pa.string()).cast(ns)
def nanos(times): return sorted(str(each) for each in times.cast(ns).cast(pa.int64()).to_pylist())
def column(path, format):
    named = re.search(r"/at=([^/]+)/", path)
    if named and "__HIVE" not in path: return parsed([urllib.parse.unquote(named[1]).rstrip("Z") + "Z"])
    if format == "csv": return pa.csv.read_csv(path, convert_options=pa.csv.ConvertOptions(column_types={"at": ns}))["at"]
    if format == "json": return parsed([json.loads(line)["at"] for line in open(path)])
    return (pq.read_table(path, partitioning=None) if format == "parquet" else pa.feather.read_table(path))["at"]
def one(path, format, texts, unit):
    if format == "delta":
        table = deltalake.DeltaTable(path)
        columns = [pa.table(deltalake.QueryBuilder().register("t", table).execute('select "at" from t').read_all())["at"]]
    else: columns = [column(each, format) for each in glob.glob(f"{path}/**/part-*", recursive=True)]
    wanted = pc.floor_temporal(parsed(texts), unit={"ms": "millisecond", "us": "microsecond", "ns": "nanosecond"}[unit])
    return {"unit": columns[0].type.unit, "got": sorted(n for each in columns for n in nanos(each)), "wanted": nanos(wanted)}
def answer(outputs): return [one(**each) for each in outputs]`);

const quiet = { onWarning: (): void => undefined };
const strict = { ...quiet, failOnWarnings: true };

async function codesOf(saved: Promise<{ readonly warningCodes?: readonly string[] }>): Promise<string[]> {
  return [...new Set((await saved).warningCodes)];
}

describe.runIf(hasPython(["pyarrow", "deltalake"], "time units"))("with pyarrow", () => {
  itEach(
    Object.entries(writers),
    (name) => !["parquet fields", "arrow types", "csv folders", "delta upsert"].includes(name),
  )("%s gets each unit as each other, with rows and without", async (name, writerOf) => {
    const [format = "", how] = name.split(" ");
    const outputs: Written[] = [];
    for (const given of units)
      for (const declared of units.filter((unit) => format !== "delta" || unit !== "timestamp_ns")) {
        const stored = format === "delta" ? "timestamp_us" : declared === "timestamp" ? given : declared;
        const unit = stored.split("_")[1] ?? "ms";
        const [times, empty, full] = [timesOf(given), newPath(), newPath()];
        const none = times.filter(({ id }) => id < 0);
        const append = { ...quiet, mode: "append" } as const;
        for (const path of [empty, full])
          expect(
            await codesOf(none.save(path, writerOf(declared), how === "upsert" ? append : quiet)),
          ).toEqual([]);
        const codes = await codesOf(times.save(full, writerOf(declared), append));
        expect([given, declared, codes]).toEqual([given, declared, []]);
        outputs.push(
          {
            path: empty,
            format,
            texts: [],
            unit: format !== "delta" && declared === "timestamp" ? "ms" : unit,
          },
          { path: full, format, texts: textsOf(given), unit },
        );
      }
    for (const [index, { unit, got, wanted }] of (await compared(outputs)).entries()) {
      const output = outputs[index]!;
      expect(got, output.path).toEqual(wanted);
      expect(got).toHaveLength(output.texts.length);
      const isInFolderName = name === "parquet folders" && got.length > 0;
      if (format !== "csv" && format !== "json" && !isInFolderName) expect(unit, how).toBe(output.unit);
    }
  });

  it("converts in a job, also for files of a given size and for the key of an upsert", async () => {
    const texts = Array.from(
      { length: 600 },
      (_, n) => `1969-12-31T23:59:59.${String(n * 1_666_667).padStart(9, "0")}Z`,
    );
    const project = new Project().define(
      'jsonLines({ fields: { id: "int32", at: "timestamp_ns" } })',
      `sized: rows.write(parquet({ types: { at: "timestamp" } }), { bytesPerFile: "2K" }),
       t: rows.write(delta({ fields: { id: "int32", at: "timestamp_us" }, upsert: "at" }))`,
    );
    const rows = texts.map((at, id) => ({ id, at }));
    await project.runOn(rows.slice(0, 400));
    const { warnings } = await project.runOn(rows.slice(200));
    expect(warnings.join()).not.toContain("digits");
    const sized = [...texts.slice(0, 400), ...texts.slice(200)];
    const answers = await compared([
      { path: join(project.out, "sized"), format: "parquet", texts: sized, unit: "ns" },
      { path: project.table, format: "delta", texts, unit: "us" },
    ]);
    for (const { got, wanted } of answers) expect(got).toEqual(wanted);
  });
});

const micros = parquet({ fields: { at: "timestamp_us" } });
const noon = { text: "2031-07-09T12:00:00.000001Z", us: 1941364800000001n };

async function writtenBy(rows: { save(path: string, writer: Writer, options: object): Promise<unknown> }) {
  const path = newPath(".parquet");
  await rows.save(path, micros, strict);
  return (await from(path, micros).toArray()).map(({ at }) => at);
}

describe.each(["", "generated-code,analysis"])("with FANFOLD_OFF=%s", (off) => {
  it("follows the unit through steps, and leaves a time alone that a function has converted", async () => {
    vi.stubEnv("FANFOLD_OFF", off);
    const times = timesOf("timestamp_ns", [noon.text]);
    const plans = [
      times.orderBy("at"),
      times.groupBy("id", { at: max("at") }),
      times.rename({ at: "time" }).map(({ time }) => ({ at: time })),
      times.map((row) => ({ ...row, more: 1 })),
      times.filter((row) => Object.keys(row).length > 0),
      times.withFields({ at: ({ at }) => at / 1000n }),
      times.map((row) => ({ ...row, at: row.at / 1000n })),
      times.map((row) => ({ ...row, ...{ at: row.at / 1000n } })),
      times.map((row) => Object.assign(row, { at: row.at / 1000n })),
      times.filter((row) => Object.assign(row, { at: row.at / 1000n }).id === 0),
    ];
    for (const [index, rows] of plans.entries())
      expect(await writtenBy(rows), `plan ${index}`).toEqual([noon.us]);
  });

  it("converts within structs, lists and maps", async () => {
    vi.stubEnv("FANFOLD_OFF", off);
    const nested = <U extends Unit>(at: U) => ({
      visit: optional(struct({ at, stops: list(struct({ at: optional(at) })) })),
      all: list(optional(at)),
      byName: mapOf(at),
    });
    const at = noon.text;
    const input = newPath();
    mkdirSync(input);
    const rows = [
      { visit: { at, stops: [{ at }, {}] }, all: [at, null], byName: { a: at } },
      { all: [], byName: {} },
    ];
    writeFileSync(join(input, "rows.jsonl"), rows.map((row) => `${JSON.stringify(row)}\n`).join(""));
    const fields = nested("timestamp_us");
    const wanted = await from(input, jsonLines({ fields })).toArray();
    expect(wanted[0]!.byName).toEqual({ a: noon.us });
    for (const format of [parquet({ fields }), delta({ fields }), jsonLines({ fields })]) {
      const path = newPath();
      await from(input, jsonLines({ fields: nested("timestamp_ns") })).save(path, format, strict);
      expect(await from(path, format).toArray()).toEqual(wanted);
    }
  });
});

it("numbers the files of a folder whose times become equal", async () => {
  const path = newPath();
  const times = timesOf(
    "timestamp_ns",
    [1, 2, 3].map((n) => `2031-07-09T12:00:00.00000000${n}Z`),
  );
  const writer = inFolders(["at"], parquet({ types: { at: "timestamp_us" } }));
  await saveAll(path, { t: times.write(writer, { rowsPerFile: 2 }) }, quiet);
  const [only, ...others] = readdirSync(join(path, "t"));
  expect([readdirSync(join(path, "t", only!)).length, others]).toEqual([2, []]);
});

it("refuses a time that nanoseconds cannot hold", async () => {
  for (const text of ["2262-04-12T00:00:00Z", "1677-09-21T00:00:00Z"])
    await expect(
      timesOf("timestamp_us", [text]).save(newPath(), parquet({ types: { at: "timestamp_ns" } })),
    ).rejects.toMatchObject({ code: "VALUE_UNSUPPORTED", message: expect.stringContaining("1677 to 2262") });
});

it("refuses or warns of a time that has passed a function, if it looks like the other unit", async () => {
  const copied = (given: "timestamp_us" | "timestamp_ns", at: Unit) =>
    timesOf(given, [noon.text])
      .map((row) => structuredClone(row))
      .save(newPath(), parquet({ types: { at } }), quiet);
  await expect(copied("timestamp_ns", "timestamp_us")).rejects.toThrow(
    /1941364800000001000 would be in the year/,
  );
  expect(await codesOf(copied("timestamp_us", "timestamp_ns"))).toEqual(["OUTPUT_FORM"]);
  expect(await codesOf(copied("timestamp_us", "timestamp_us"))).toEqual([]);
  const asDate = timesOf("timestamp_us", [noon.text])
    .map((row) => structuredClone(row))
    .save(newPath(), jsonLines({ fields: { at: "timestamp" } }) as never, quiet);
  await expect(asDate).rejects.toThrow("TYPE_LOST");
});

it("copies the last day of 9999 in a western zone, which marks an open end", async () => {
  const copied = timesOf("timestamp_us", ["9999-12-31T23:59:59-08:00"]).map((row) => structuredClone(row));
  expect(await writtenBy(copied)).toEqual([253_402_329_599_000_000n]);
});

it("says what to declare for nanoseconds in a Delta table", async () => {
  await expect(
    timesOf("timestamp_ns").save(newPath(), delta({ fields: fieldsOf("timestamp_ns") })),
  ).rejects.toThrow('declare it as "timestamp_us" in the writer');
});
