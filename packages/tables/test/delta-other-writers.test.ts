/** Fanfold respects what other programs have left in the log of a Delta table. */
import { existsSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { delta, type InputSpec, optional, struct } from "@fanfold/job";
import { describe, expect, it } from "vitest";
import { fileOf } from "../../formats/test/files.js";
import { hasPython } from "../../formats/test/python.js";
import { tableOf } from "../src/index.js";
import { readTable, writeTable } from "./delta-jobs.js";
import { logPath, newPath, python } from "./delta-oracle.js";

const fields = { id: "int32", shop: "string?", note: "string?" } as const;
const byId = <T extends { readonly id: unknown }>(rows: readonly T[]): T[] =>
  rows.toSorted((one, other) => Number(one.id) - Number(other.id));

describe.skipIf(!hasPython(["deltalake", "pyarrow"], "Delta Lake"))("a Delta table", () => {
  const append = (path: string, id: number) =>
    writeTable(path, delta({ fields }), [{ id, shop: "a", note: "n" }], { mode: "append" });
  const configure = (path: string, settings: object) =>
    python(path, "DeltaTable(path).alter.set_table_properties(settings)", { settings });
  const checkpointPath = (path: string, version: number): string =>
    logPath(path, version).replace(/json$/, "checkpoint.parquet");

  it("keeps all digits of another program's transaction from checkpoint to checkpoint", async () => {
    const path = newPath();
    await append(path, 1);
    await configure(path, { "delta.checkpointInterval": "1" });
    writeFileSync(logPath(path, 2), '{"txn":{"appId":"\\"version\\":7,","version": 9223372036854775783}}');
    for (const id of [2, 3]) await append(path, id);
    const code = `result = str(DeltaTable(path).transaction_version('"version":7,'))`;
    expect([existsSync(checkpointPath(path, 4)), await python(path, code)]).toEqual([
      true,
      "9223372036854775783",
    ]);
  });

  it.each([false, true])(
    "gets no checkpoint that would lose statistics (setting reverted: %s)",
    async (isReverted) => {
      const path = newPath();
      await append(path, 1);
      const asJson = (is: boolean) => ({
        "delta.checkpoint.writeStatsAsJson": String(is),
        "delta.checkpoint.writeStatsAsStruct": String(!is),
      });
      await configure(path, { "delta.checkpointInterval": "4", ...asJson(false) });
      await python(path, "DeltaTable(path).create_checkpoint()");
      await configure(path, { ...asJson(isReverted), "delta.appendOnly": "true" });
      for (const id of [2, 3]) await append(path, id);
      const code = 'result = pa.table(DeltaTable(path).get_add_actions())["num_records"].to_pylist()';
      expect([existsSync(checkpointPath(path, 4)), await python(path, code)]).toEqual([false, [1, 1, 1]]);
    },
  );

  it.each([0, 500])(
    "is read past a checkpoint that was cut to %i bytes, if the log allows",
    async (bytes) => {
      const path = newPath();
      await append(path, 0);
      await configure(path, { "delta.checkpointInterval": "2" });
      for (const id of [2, 3, 4]) await append(path, id);
      for (const version of [0, 1]) rmSync(logPath(path, version));
      rmSync(checkpointPath(path, 1), { force: true });
      truncateSync(checkpointPath(path, 4), bytes);
      expect(byId(await readTable(path, delta({ fields }))).map(({ id }) => id)).toEqual([0, 2, 3, 4]);
      truncateSync(checkpointPath(path, 2), bytes);
      await expect(readTable(path, delta())).rejects.toThrow("2.checkpoint.parquet");
    },
  );

  it("keeps no Hadoop checksum of a log file that it replaces", async () => {
    const path = newPath();
    await append(path, 0);
    await configure(path, { "delta.checkpointInterval": "2" });
    fileOf(join(path, "_delta_log"), "._last_checkpoint.crc", "old");
    await append(path, 1);
    expect(readdirSync(join(path, "_delta_log")).filter((name) => /^[._]/.test(name))).toEqual([
      "_last_checkpoint",
    ]);
  });

  it("has partition times without a zone in the zone that the job names", async () => {
    const [path, timeZone] = [newPath(), "America/New_York"];
    // One of these times is repeated when the clocks change, and one is skipped.
    const local = [
      "2026-01-10 08:00:00",
      "2026-07-10 08:00:00.250000",
      "2026-11-01 01:30:00",
      "2026-03-08 02:30:00",
    ];
    const expected = (await python(
      path,
      `import zoneinfo
times = [datetime.datetime.fromisoformat(each) for each in local]
write_deltalake(path, pa.table({"id": pa.array(range(4), pa.int32()), "at": pa.array(times, pa.timestamp("us", "UTC"))}), partition_by=["at"])
result = [each.replace(tzinfo=zoneinfo.ZoneInfo(timeZone)).timestamp() * 1000 for each in times]`,
      { local, timeZone },
    )) as number[];
    const log = readFileSync(logPath(path, 0), "utf8");
    writeFileSync(logPath(path, 0), log.replaceAll(/("at":"[\d-]+)T([\d:.]+)Z/g, "$1 $2"));
    const options = { fields: { id: "int32?", at: "timestamp?" }, partitionBy: ["at"] } as const;
    const warnings = async ({ reader }: { reader: InputSpec }): Promise<string[]> => {
      const all: string[] = [];
      await tableOf({ inputs: [path], reader }).splits({ warn: ({ text }) => all.push(text) });
      return all;
    };
    const zoned = delta({ ...options, timeZone });
    expect(await warnings(delta(options))).toEqual([]);
    writeFileSync(logPath(path, 1), '{"commitInfo":{"engineInfo":"Apache-Spark/3.5.1 Delta-Lake/3.2.0"}}');
    expect(await warnings(delta(options))).toEqual([expect.stringContaining("timeZone")]);
    expect(await warnings(zoned)).toEqual([]);
    await writeTable(path, zoned, [{ id: -1, at: new Date(expected[0]!) }], { mode: "replace-partitions" });
    expect(byId(await readTable(path, zoned)).map(({ at }) => at!.getTime())).toEqual(expected);
    const where = [{ field: "at", is: "===", type: "number", value: String(expected[1]) }] as const;
    expect(await readTable(path, zoned, where)).toMatchObject([{ id: 1 }]);
  });

  it.each([{ shop: "abc" }, { note: "abc" }, { tags: ["a", "abc"] }, { by: { long: "", codes: ["abc"] } }])(
    "refuses %j in a column that Spark limits",
    async (long) => {
      const path = newPath();
      const limited = delta({
        fields: { ...fields, tags: "string[]?", by: optional(struct({ long: "string", codes: "string[]" })) },
        partitionBy: ["shop"],
      });
      await writeTable(path, limited, []);
      const types: Record<string, string> = {
        shop: "char(2)",
        note: "varchar(2)",
        tags: "array<varchar(2)>",
        by: "struct<long:varchar(9),codes:array<char(2)>>",
      };
      const { metaData } = JSON.parse(/^\{"metaData.*/m.exec(readFileSync(logPath(path, 0), "utf8"))![0]);
      const schema = JSON.parse(metaData.schemaString);
      for (const field of schema.fields) field.metadata.__CHAR_VARCHAR_TYPE_STRING = types[field.name];
      writeFileSync(
        logPath(path, 1),
        JSON.stringify({ metaData: { ...metaData, schemaString: JSON.stringify(schema) } }),
      );
      await writeTable(
        path,
        limited,
        [{ id: 1, shop: "ab", note: "😀é  ", tags: ["ab"], by: { long: "abc", codes: [] } }],
        {
          mode: "append",
        },
      );
      await expect(writeTable(path, limited, [{ id: 2, ...long }], { mode: "append" })).rejects.toThrow(
        /char\(2\)>*, but the job writes a text of 3 characters/,
      );
      expect(await readTable(path, limited)).toHaveLength(1);
    },
  );
});
