/** A job that runs every night: on a table with the forms of an earlier release, and on empty or damaged input. */
import { mkdirSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { hasPython } from "../../packages/formats/test/python.js";
import { python } from "../../packages/tables/test/delta-oracle.js";
import { expectFailure, Project, warningsOf } from "./project.js";

const reader = 'jsonLines({ fields: { seen: "timestamp_ns", fee: "decimal(6,2)" } })';
const rows = [{ seen: "2025-07-04T08:30:00.123456789Z", fee: "1.50" }];
const untyped = "rows.map((row) => structuredClone(row))";
/** `untyped` stands for an earlier release, which lost these types. */
const losing = { ignoreWarnings: ["TYPE_LOST"] } as const;
const pattern = (text: string): string => `{ dateFormat: "${text}" }`;

describe("an update", () => {
  it("writes times, decimals and compression as the table has them", async () => {
    const digits = `rows.write(csv(${pattern("yyyyMMddHHmmssSSSSSSSSS")}))`;
    const outputs = {
      json: [untyped, "rows"],
      comma: [untyped, "rows"].map((each) => `${each}.write(csv({ delimiter: ";", decimal: "," }))`),
      iso: ["rows", `rows.write(jsonLines(${pattern("d/M/yyyy H:mm:ss.SSSSSSSSS")}))`],
      digits: [digits, digits],
      plain: ["rows", 'rows.write(jsonLines({ compression: "zstd" }))'],
    };
    const project = new Project();
    const run = (night: number) =>
      project
        .define(
          reader,
          Object.entries(outputs)
            .map(([name, plans]) => `${name}: ${plans[night]}`)
            .join(),
        )
        .runOn(rows, losing);
    await run(0);
    const before = Object.keys(outputs).map((name) => project.lines(name));
    expect(
      warningsOf(await run(1))
        .match(/\w+(?=" keeps)/g)
        ?.sort(),
    ).toEqual(["comma", "iso", "json", "plain"]);
    expect(Object.keys(outputs).map((name) => project.lines(name))).toEqual(
      before.map((lines) => [...lines, ...lines].sort()),
    );
  });

  it("keeps the compression of a job's main and named outputs, and refuses another format", async () => {
    const project = new Project();
    const run = (format: string) =>
      project
        .save(`export default defineJob({ name: "copy", input: jsonLines(), output: ${format}, outputs: { more: ${format} },
        map(line, emit, context) { emit(line, 1); context.output("more").write(line); } });`)
        .runOn([1]);
    await run('jsonLines({ compression: "gzip" })');
    await run("jsonLines()");
    expect(readdirSync(project.out).filter((name) => name.endsWith(".jsonl.gz"))).toHaveLength(4);
    await expectFailure(run("csv()"), "OUTPUT_EXISTS", ".jsonl.gz files");
  });

  it("warns of another delimiter or column order in CSV", async () => {
    const project = new Project();
    const run = (a: string, b: string) =>
      project
        .define(
          "jsonLines()",
          `a: rows.write(csv(${a})), b: rows.write(csv(${b})), c: rows.write(inFolders(["x"], csv({ compression: "gzip" })))`,
        )
        .runOn([{ x: 1, y: 2 }], { failOnWarnings: false });
    await run("", "");
    const warnings = warningsOf(await run('{ delimiter: "|" }', '{ columns: ["y", "x"] }'));
    expect(warnings.match(/\w+(?=" has the header "x,y")|"c"/g)?.sort()).toEqual(["a", "b"]);
  });

  it("replaces a partition whose time is an integer", async () => {
    const project = new Project();
    for (const source of [untyped, "rows"])
      await project
        .define(
          reader,
          ["csv", "parquet"].map((kind) => `${kind}: ${source}.write(inFolders(["seen"], ${kind}()))`).join(),
        )
        .runOn(rows, { ...losing, mode: "replace-partitions" });
    for (const kind of ["csv", "parquet"])
      expect(readdirSync(join(project.out, kind))).toEqual(["seen=1751617800123456789"]);
  });

  it.runIf(hasPython(["deltalake", "pyarrow"], "the types of updated tables"))(
    "keeps the types of Parquet and Arrow files, or refuses",
    async () => {
      const project = new Project();
      const run = (source: string) =>
        project
          .define(reader, `parquet: ${source}.write(parquet()), arrow: ${source}.write(arrow())`)
          .runOn(rows, losing);
      await run(untyped);
      await run("rows");
      const types = `import pyarrow.dataset as ds
result = [str(type) for kind in ["parquet", "arrow"] for file in ds.dataset(f"{path}/{kind}", format=kind).get_fragments() for type in file.physical_schema.types]`;
      expect(await python(project.out, types)).toEqual(Array(4).fill(["int64", "string"]).flat());
      await expect(run("rows.map(() => ({ fee: true }))")).rejects.toThrow(
        '"fee" as string in earlier files, but as boolean',
      );
      expect(await python(project.out, types)).toHaveLength(8);
    },
  );
});

it("an input without files fails, and one with only empty ones causes a warning", async () => {
  const project = new Project().define("jsonLines()", "a: rows");
  mkdirSync(join(project.input, "today"), { recursive: true });
  await expect(project.run()).rejects.toThrow(`${project.input} has no files`);
  expect(warningsOf(await project.runOn([]))).toContain("all its files are empty");
  expect(warningsOf(await project.runOn([1]))).toBe("");
});

it("bad files and records count once if two stages read them", async () => {
  const project = new Project().define(
    "jsonLines()",
    'a: rows.map((row, { all }) => row.n.length / all, { all: rows.total("all", count()) })',
  );
  project.put("a.jsonl", [{ n: "a" }, ...Array(7).fill("{"), { m: 1 }]);
  for (const name of ["b", "c"]) project.put(`${name}.jsonl.gz`, ["no gzip"]);
  expect(await project.run({ skipBadFiles: 2, skipBadRecords: 8 })).toMatchObject({
    skippedFiles: 2,
    skippedRecords: 8,
  });
});
