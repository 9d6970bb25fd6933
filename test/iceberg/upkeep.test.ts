/** Tests keys, marks and positions after Spark's upkeep and changes, and reads or refuses the files that it imports or writes. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { from } from "fanfold";
import { iceberg } from "fanfold/iceberg";
import { beforeEach, describe, expect, it } from "vitest";
import { fanfold, tempFolder } from "../harness/fanfold-process.js";
import { expectFailure, Project, warningsOf } from "../loading/project.js";
import { canonicalRows, canTestSpark } from "./oracles.js";
import { testCatalog } from "./test-catalog.js";

describe.skipIf(!canTestSpark())("with Spark,", () => {
  const oracles = testCatalog("a disk");
  const sql = (...statements: string[]) => oracles.spark.sql(...statements);
  const ids = async (table: string) => (await oracles.spark.rows(table)).map(({ id }) => id);
  const fields = { id: "int32" } as const;
  let [tables, source, target] = [0, "", ""];
  beforeEach(() => {
    tables += 1;
    [source, target] = [`shop.source${tables}`, `shop.target${tables}`];
  });

  const compact = (table: string) =>
    sql(
      `CALL system.rewrite_data_files(table => '${table}', options => map('rewrite-all', 'true'))`,
      `CALL system.rewrite_manifests('${table}')`,
    );
  const expire = (table: string, kept = 1) =>
    sql(
      `CALL system.expire_snapshots(table => '${table}', older_than => TIMESTAMP '9999-01-01', retain_last => ${kept})`,
    );

  /** Leaves no snapshot, manifest or data file of Fanfold's. */
  async function upkeep(table: string): Promise<void> {
    await compact(table);
    await expire(table);
    expect(await sql(`SELECT operation FROM ${table}.snapshots`)).toEqual([{ operation: "replace" }]);
  }

  /** Returns a job that writes the chain `rows`, which is code, to the target. */
  function loadOf(rows: string, project = new Project()): Project {
    return project.save(`import { from } from "fanfold";
      import { iceberg } from "fanfold/iceberg";
      const fields = ${JSON.stringify(fields)} as const;
      export default ${rows}.write(iceberg({ table: "${target}", fields }));`);
  }

  /** Creates the source, and returns a function that loads its new rows. */
  async function newRowsOf(properties = "'format-version' = '2'") {
    await sql(`CREATE TABLE ${source} (id int NOT NULL) USING iceberg TBLPROPERTIES (${properties})`);
    const project = new Project();
    return (options = "{}") =>
      loadOf(`from(newRows(iceberg({ table: "${source}", fields }), ${options}))`, project).run({
        inputs: [],
      });
  }

  const insert = (...values: number[]) =>
    sql(`INSERT INTO ${source} VALUES ${values.map((id) => `(${id})`)}`);

  describe("after compaction and expiry of the target,", () => {
    it("a key of save() is still used", async () => {
      const save = (id: number, once: string) =>
        from([{ id }]).save(iceberg({ table: target, fields }), { mode: "append", name: "daily", once });
      await save(1, "monday");
      await save(2, "tuesday");
      await upkeep(target);
      await save(-1, "monday");
      await save(3, "wednesday");
      await upkeep(target);
      await save(-2, "tuesday");
      await save(-3, "wednesday");
      expect(await ids(target)).toEqual([1, 2, 3]);
    });

    it("a run with --once is still a repeat", async () => {
      const project = loadOf("from([{ id: 1 }])");
      const run = async (key: string, out: string) => {
        const args = ["run", project.module, "--out", out, "--mode", "append", "--once", key, "--json"];
        const { exitCode, stdout, stderr } = await fanfold(args, { cwd: project.dir });
        expect(exitCode, stderr).toBe(0);
        return JSON.parse(stdout);
      };
      await run("monday", "lake");
      await upkeep(target);
      // With another folder, only the table can know the key.
      await run("monday", "other");
      expect(await run("monday", "lake")).toMatchObject({ isRepeat: true });
      await run("tuesday", "lake");
      expect(await ids(target)).toEqual([1, 1]);
    });

    it("newFiles() loads only the new files", async () => {
      const project = new Project();
      loadOf(`from(${JSON.stringify(project.input)}, newFiles(jsonLines({ fields })))`, project);
      for (const id of [1, 2, 3]) {
        project.put(`${id}.jsonl`, [{ id }]);
        expect((await project.run({ inputs: [] })).newFiles?.loaded).toBe(1);
        await sql(`INSERT INTO ${target} VALUES (${id * 10})`);
        await upkeep(target);
        expect((await project.run({ inputs: [] })).newFiles?.loaded).toBe(0);
      }
      expect(await ids(target)).toEqual([1, 2, 3, 10, 20, 30]);
    });

    it("newRows() loads only the new rows", async () => {
      const load = await newRowsOf();
      for (const id of [1, 2, 3]) {
        await insert(id);
        await load();
        await upkeep(target);
        await load();
      }
      expect(await ids(target)).toEqual([1, 2, 3]);
    });
  });

  describe.each([1, 2, 3])("newRows() of a table of version %i", (version) => {
    const usual = `'format-version' = '${version}'`;

    it("loads each appended row once, also across compactions and merged manifests", async () => {
      const load = await newRowsOf(`${usual}, 'commit.manifest.min-count-to-merge' = '2'`);
      await load();
      await insert(1, 2);
      await load();
      await insert(3);
      await insert(4);
      await compact(source);
      await insert(5);
      await load();
      await compact(source);
      await load();
      await sql(
        `ALTER TABLE ${source} ADD COLUMN note string FIRST`,
        `INSERT INTO ${source} VALUES ('a', 6)`,
      );
      await load();
      expect(await ids(target)).toEqual([1, 2, 3, 4, 5, 6]);
    });

    const changes = [
      "DELETE FROM % WHERE id = 1",
      "DELETE FROM % WHERE id < 3",
      "UPDATE % SET id = 9 WHERE id = 1",
      "INSERT OVERWRITE % VALUES (9)",
    ];
    const mode = version === 1 ? "copy-on-write" : "merge-on-read";
    it.each(changes)("refuses %s, and leaves it out with skipChanges", async (change) => {
      const load = await newRowsOf(
        `${usual}, 'write.delete.mode' = '${mode}', 'write.update.mode' = '${mode}'`,
      );
      await sql(`INSERT INTO ${source} SELECT /*+ COALESCE(1) */ * FROM VALUES (1), (2)`);
      await load();
      await insert(3);
      await sql(change.replace("%", source));
      await insert(4);
      await expectFailure(load(), "INPUT_CHANGED", /skipChanges/);
      expect(await ids(target)).toEqual([1, 2]);
      expect(warningsOf(await load("{ skipChanges: true }"))).not.toBe("");
      await insert(5);
      await load();
      expect(await ids(target)).toEqual([1, 2, 3, 4, 5]);
    });

    it("first loads the rows that remain after deletes and expiry", async () => {
      const load = await newRowsOf(`${usual}, 'write.delete.mode' = '${mode}'`);
      await insert(1, 2, 3);
      await sql(`DELETE FROM ${source} WHERE id = 2`);
      await expire(source);
      await load();
      expect(await ids(target)).toEqual([1, 3]);
    });

    it("goes on if only snapshots that it has loaded have expired", async () => {
      const load = await newRowsOf(usual);
      await insert(1);
      await insert(2);
      await load();
      await insert(3);
      await expire(source, 2);
      await load();
      await insert(4);
      await expire(source);
      await load();
      expect(await ids(target)).toEqual([1, 2, 3, 4]);
    });

    it("fails if a snapshot has expired before it was loaded", async () => {
      const load = await newRowsOf(usual);
      await insert(1);
      await load();
      await insert(2);
      await upkeep(source);
      await insert(3);
      for (const options of ["{}", "{ skipChanges: true }"])
        await expectFailure(load(options), "INPUT_CHANGED", /expire/);
      expect(await ids(target)).toEqual([1]);
    });

    it("fails if the table was rolled back behind its position, or made again", async () => {
      const load = await newRowsOf(usual);
      await insert(1);
      const [first] = await sql(`SELECT snapshot_id FROM ${source}.snapshots`);
      await insert(2);
      await load();
      await sql(`CALL system.rollback_to_snapshot('${source}', ${first!["snapshot_id"]}L)`);
      await insert(3);
      await expectFailure(load(), "INPUT_CHANGED", source);
      await sql(`DROP TABLE ${source}`, `CREATE TABLE ${source} (id int NOT NULL) USING iceberg`);
      for (const id of [4, 5, 6, 7]) await insert(id);
      await expectFailure(load(), "INPUT_CHANGED", source);
      expect(await ids(target)).toEqual([1, 2]);
    });
  });

  it("imported files are read by their name mapping", async () => {
    const folder = join(tempFolder(), "files");
    const query = `SELECT int(id) id, concat('n', id) name, concat('o', id) other, timestamp_millis(id * 1001 - 2000) at, array(id, 7) items,
      named_struct('x', id, 'y', 'why') point, map('k', named_struct('z', id)) labels, if(id < 4, concat('s ', id % 2), NULL) shop FROM range(6)`;
    await oracles.spark.python('spark.sql(query).write.partitionBy("shop").parquet(folder)', {
      query,
      folder,
    });
    await sql(
      `CREATE TABLE ${source} USING iceberg PARTITIONED BY (shop) AS SELECT * FROM (${query}) WHERE false`,
      `CALL system.add_files('${source}', '\`parquet\`.\`${folder}\`')`,
    );
    const expectSame = async (): Promise<void> => {
      const expected = await oracles.spark.rows(source);
      expect(expected.length).toBeGreaterThanOrEqual(6);
      expect(canonicalRows(await from(iceberg({ table: source })).toArray())).toEqual(expected);
      const some = from(iceberg({ table: source, fields: { id: "int32?", shop: "string?" } })).filter(
        ({ shop }) => shop === "s 1",
      );
      expect(canonicalRows(await some.toArray())).toEqual([1, 3].map((id) => ({ id, shop: "s 1" })));
    };
    await expectSame();
    const changes = [
      "RENAME COLUMN name TO title",
      "RENAME COLUMN point.x TO east",
      "RENAME COLUMN labels.value.z TO depth",
      "DROP COLUMN other",
      "ADD COLUMN more int",
    ];
    await sql(...changes.map((change) => `ALTER TABLE ${source} ${change}`));
    await expectSame();
    await sql(
      `ALTER TABLE ${source} SET TBLPROPERTIES ('write.delete.mode' = 'merge-on-read')`,
      `DELETE FROM ${source} WHERE id = 2`,
      `INSERT INTO ${source} SELECT * FROM ${source} WHERE id = 4`,
    );
    await expectSame();
  });

  it.each([
    ["decimal(9, 2)", "n / 4"],
    ["decimal(9, 0)", "n"],
    ["timestamp", "timestamp_micros(n * 1001)"],
    ["date", "date_add(DATE '2026-03-01', n)"],
  ])("equality deletes compare several fields of one struct, of the type %s", async (type, value) => {
    const of = (n: string) => `CAST(${value.replace(/\bn\b/, `int(${n})`)} AS ${type})`;
    await sql(
      `CREATE TABLE ${source} USING iceberg AS SELECT int(id) id,
        named_struct('a', ${of("id % 2")}, 'inner', named_struct('b', ${of("id % 3")}, 'c', id)) point FROM range(12)`,
    );
    await oracles.spark.python(
      `table = java_table(name)
jvm.TableChanges.deleteEqual(table, [table.schema().findField(each).fieldId() for each in ["point.a", "point.inner.b"]], [1, 2], False, False)`,
      { name: source },
    );
    const read = await from(iceberg({ table: source, fields })).toArray();
    expect(canonicalRows(read)).toEqual([0, 3, 4, 5, 6, 9, 10, 11].map((id) => ({ id })));
    expect(await ids(source)).toEqual([0, 3, 4, 5, 6, 9, 10, 11]);
  });

  describe.each(["ORC", "Avro"])("a table with %s", (format) => {
    async function expectRefusal(): Promise<void> {
      const name = new RegExp(format, "i");
      await expectFailure(from(iceberg({ table: source })).toArray(), "INPUT_UNSUPPORTED", name);
      const project = loadOf(`from(iceberg({ table: "${source}", fields }))`);
      await expectFailure(project.run({ inputs: [] }), "INPUT_UNSUPPORTED", name);
      expect(existsSync(join(project.out, "_SUCCESS"))).toBe(false);
      expect(await sql(`SHOW TABLES IN shop LIKE '${target.split(".")[1]}'`)).toEqual([]);
    }

    it("data files is refused, until they are rewritten", async () => {
      const useFormat = (name: string) =>
        sql(`ALTER TABLE ${source} SET TBLPROPERTIES ('write.format.default' = '${name}')`);
      await newRowsOf();
      await insert(1);
      await useFormat(format);
      await insert(2);
      await useFormat("parquet");
      await expectRefusal();
      await compact(source);
      expect(canonicalRows(await from(iceberg({ table: source })).toArray())).toEqual([{ id: 1 }, { id: 2 }]);
    });

    it("delete files is refused", async () => {
      await newRowsOf(`'write.delete.mode' = 'merge-on-read', 'write.delete.format.default' = '${format}'`);
      await sql(
        `INSERT INTO ${source} SELECT /*+ COALESCE(1) */ * FROM VALUES (1), (2)`,
        `DELETE FROM ${source} WHERE id = 1`,
      );
      await expectRefusal();
    });
  });
});
