/** The schema of a Delta table is the one in its log, whatever its files have. */
import { mkdirSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import * as api from "fanfold";
import { expect, it } from "vitest";
import { hasPython, pythonAnswers } from "../../packages/formats/test/python.js";
import { fanfold, tempFolder } from "../harness/fanfold-process.js";

const { delta, from, list, optional, parquet, struct } = api;

const python = pythonAnswers<{ path: string; creates?: true }, string[]>(`
import datetime, decimal, deltalake, pyarrow as pa
def answer(request):
    labels = pa.map_(pa.string(), pa.int32())
    columns = {
        "small": pa.array([1], pa.int8()), "day": pa.array([datetime.date(2031, 7, 9)]), "shop": pa.array(["Ulm"]),
        "at": pa.array([1], pa.timestamp("us", "UTC")), "local": pa.array([1], pa.timestamp("us")), "raw": pa.array([b"a"]),
        "share": pa.array([0.5], pa.float32()), "labels": pa.array([[("a", 1), ("b", None)]], labels),
        "prices": pa.array([[("a", decimal.Decimal("1.50"))]], pa.map_(pa.string(), pa.decimal128(6, 2))),
        "many": pa.array([[[("a", 1)]]], pa.list_(labels)), "within": pa.array([{"labels": [("a", 1)]}], pa.struct({"labels": labels})),
        "deep": pa.array([[("a", {"n": [1]})]], pa.map_(pa.string(), pa.struct({"n": pa.list_(pa.int64())}))),
    }
    if request.get("creates"): deltalake.write_deltalake(request["path"], pa.table(columns), partition_by=["shop", "day"])
    table = deltalake.DeltaTable(request["path"])
    return [str(row) for row in pa.table(deltalake.QueryBuilder().register("t", table).execute("select * from t").read_all()).to_pylist()]`);

it.skipIf(!hasPython(["deltalake", "pyarrow"], "printed Delta schemas"))(
  "the code that `schema` prints reads a table and appends to it",
  async () => {
    const path = join(tempFolder(), "table");
    const [row] = await python({ path, creates: true });
    const { code, options } = JSON.parse((await fanfold(["schema", path, "--json"])).stdout);
    expect(options.fields.labels).toBe("any?");
    const format = new Function(...Object.keys(api), `return ${code}`)(...Object.values(api));
    await from(path, format).save(path, format, { mode: "append", failOnWarnings: true });
    expect(await python({ path })).toEqual([row, row]);
  },
);

it("finds the fields of structs by their names in the log, under column mapping", async () => {
  const path = join(tempFolder(), "table");
  mkdirSync(join(path, "_delta_log"), { recursive: true });
  const stored = parquet({ fields: { c1: list(struct({ c2: struct({ c3: "string?" }), c4: "int32?" })) } });
  await from([{ c1: [{ c2: { c3: "Ulm" }, c4: 7 }] }]).save(join(path, "rows.parquet"), stored);
  const field = (name: string, id: number, type: unknown): object => {
    const metadata = { "delta.columnMapping.id": id, "delta.columnMapping.physicalName": `c${id}` };
    return { name, type, nullable: true, metadata };
  };
  const place = field("place", 2, { type: "struct", fields: [field("town", 3, "string")] });
  const elementType = {
    type: "struct",
    fields: [place, field("minutes", 4, "integer"), field("added", 5, "string")],
  };
  const fields = [field("stops", 1, { type: "array", elementType, containsNull: true })];
  const metaData = {
    id: "t",
    format: { provider: "parquet", options: {} },
    schemaString: JSON.stringify({ type: "struct", fields }),
    partitionColumns: [],
    configuration: { "delta.columnMapping.mode": "name", "delta.columnMapping.maxColumnId": "5" },
  };
  const { size } = statSync(join(path, "rows.parquet"));
  const add = { path: "rows.parquet", partitionValues: {}, size, modificationTime: 1, dataChange: true };
  const actions = [{ protocol: { minReaderVersion: 2, minWriterVersion: 5 } }, { metaData }, { add }];
  writeFileSync(
    join(path, "_delta_log", `${"0".repeat(20)}.json`),
    actions.map((each) => JSON.stringify(each)).join("\n"),
  );

  const strict = { failOnWarnings: true, onWarning: (): void => undefined };
  expect(await from(path).toArray(strict)).toEqual([{ stops: [{ place: { town: "Ulm" }, minutes: 7 }] }]);
  const misspelt = delta({
    fields: { stops: list(struct({ place: optional(struct({ twon: "string?" })) })) },
  });
  await expect(from(path, misspelt).toArray(strict)).rejects.toThrow(/no field "twon".*"town"/);
});
