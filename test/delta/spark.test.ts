/** Delta Spark and Fanfold take turns at one table. `.ci/install --all` installs it. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { delta, from } from "fanfold";
import { expect, it, onTestFinished } from "vitest";
import { logPath } from "../../packages/tables/test/delta-oracle.js";
import { Project } from "../loading/project.js";
import { notTested } from "../oracles.js";
import { isSample } from "../sweeps.js";

const python = process.env["FANFOLD_DELTA_SPARK"] ?? "";
const hasSpark = !isSample && existsSync(python);
if (!isSample && !hasSpark) notTested("Delta Spark, because FANFOLD_DELTA_SPARK does not name its Python");

function startSpark(cwd: string): (statement: string) => Promise<string[]> {
  const script = fileURLToPath(new URL("./spark/sql.py", import.meta.url));
  const env = { ...process.env, JAVA_TOOL_OPTIONS: "-XX:TieredStopAtLevel=1" };
  const child = spawn(python, [script, "1"], { cwd, env, stdio: ["pipe", "pipe", "inherit"] });
  const closed = once(child, "close");
  onTestFinished(async () => {
    child.stdin.end();
    await closed;
  });
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  return async (statement) => {
    child.stdin.write(`${statement}\n`);
    return JSON.parse((await lines.next()).value!);
  };
}

it.skipIf(!hasSpark)(
  "Delta Spark reads and updates a merged table, whose record of files survives that",
  { timeout: 1_200_000 },
  async () => {
    const project = new Project();
    const define = (more: string): Project =>
      project.define(
        "newFiles(jsonLines())",
        `t: rows.map((row) => ({ ...row, at: new Date(row.at * 1000) })).write(delta({ upsert: "id", newer: "at", deleteIf: "gone", addColumns: true, partitionBy: ["team"],
        fields: { id: "bigint", at: "timestamp", team: "string", price: optional(decimal(12, 2)), user: optional(struct({ name: "string?", ${more} })), ${more} } }))`,
      );
    let files = 0;
    const load = async (...rows: object[]): Promise<void> => {
      project.put(
        `${++files}.jsonl`,
        rows.map((row) => ({ team: "a", ...row })),
      );
      expect((await project.run({ reducers: 1 })).newFiles?.loaded).toBe(1);
    };
    const [sql, t] = [startSpark(project.dir), `delta.\`${project.table}\``];
    const all = (more = ""): Promise<string[]> =>
      sql(`SELECT id, unix_seconds(at), team, price, user.name${more} FROM ${t} ORDER BY id`);

    define("");
    await load(...[1, 2, 3, 4, 5].map((id) => ({ id, at: 5, price: "1.50", user: { name: `u${id}` } })));
    await load({ id: 1, at: 6, team: "b c" }, { id: 5, at: 5, gone: true });
    expect(await all()).toEqual(["1 6 b c None None", "2 5 a 1.50 u2", "3 5 a 1.50 u3", "4 5 a 1.50 u4"]);

    await sql(
      `ALTER TABLE ${t} SET TBLPROPERTIES (delta.enableDeletionVectors = true, delta.checkpointInterval = 3)`,
    );
    await sql(`UPDATE ${t} SET at = timestamp_seconds(9), price = 9.99 WHERE id = 2`);
    expect(readFileSync(logPath(project.table, 3), "utf8")).toContain('"deletionVector"');
    define('city: "string?"');
    await load({ id: 2, at: 8 }, { id: 3, at: 8, user: { city: "Oslo" }, city: "Rome" });
    const expected = [
      "1 6 b c None None None None",
      "2 9 a 9.99 u2 None None",
      "3 8 a None None Oslo Rome",
      "4 5 a 1.50 u4 None None",
    ];
    expect(await all(", user.city, city")).toEqual(expected);

    await sql(`OPTIMIZE ${t}`);
    await load({ id: 4, at: 7, gone: true });
    await sql(`MERGE INTO ${t} t USING (SELECT 1 AS id) s ON t.id = s.id WHEN MATCHED THEN DELETE`);
    expect(await all(", user.city, city")).toEqual(expected.slice(1, 3));
    expect((await project.run()).newFiles?.loaded).toBe(0);

    const small = `${project.out}/small`;
    const writer = delta({ fields: { id: "int32" }, compact: true, vacuum: "0s" });
    for (let id = 1; id <= 125; id += 1) {
      await from([{ id }, { id: -id }]).save(small, writer, { mode: "append" });
      if (id !== 3) continue;
      await sql(
        `ALTER TABLE delta.\`${small}\` SET TBLPROPERTIES (delta.enableDeletionVectors = true, delta.logRetentionDuration = 'interval 0 seconds', delta.deletedFileRetentionDuration = 'interval 0 seconds')`,
      );
      await sql(`DELETE FROM delta.\`${small}\` WHERE id = -2`);
      expect(readdirSync(small).join()).toContain("deletion_vector");
    }
    expect(existsSync(logPath(small, 0))).toBe(false);
    expect(readdirSync(small).filter((name) => name.startsWith("deletion_vector"))).toEqual([]);
    await sql(`INSERT INTO delta.\`${small}\` VALUES (1000)`);
    expect(await sql(`SELECT count(*), sum(id) FROM delta.\`${small}\``)).toEqual(["250 1002"]);
  },
);
