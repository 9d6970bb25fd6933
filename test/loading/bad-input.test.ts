/** A bad file or row neither stops a load for good, nor makes a row count twice. */
import { describe, expect, it } from "vitest";
import { hasPython } from "../../packages/formats/test/python.js";
import { rowsOf } from "./lake.js";
import { expectFailure, Project } from "./project.js";

describe.skipIf(!hasPython(["deltalake", "pyarrow"], "loads of bad input"))(
  "a load",
  { timeout: 120_000 },
  () => {
    it("reads a skipped file once it has changed, unless an earlier version gave rows", async () => {
      const project = new Project().define(
        "newFiles(jsonLines())",
        't: rows.write(delta({ fields: { id: "int32" } }))',
      );
      const loaded = async (more = {}): Promise<unknown> =>
        (await project.run({ skipBadFiles: 5, ...more })).newFiles?.loaded;
      project.put("a.jsonl", [{ id: 1 }]);
      project.put("b.jsonl", [{ id: 2 }, "{"]);
      expect([await loaded(), await loaded()]).toEqual([2, 0]);
      project.put("b.jsonl", [{ id: 2 }, '{"id"']);
      expect(await loaded({ reload: [project.put("a.jsonl", ["{"])] })).toBe(2);
      project.put("a.jsonl", [{ id: 1 }, { id: 9 }]);
      project.put("b.jsonl", [{ id: 2 }, { id: 3 }]);
      await expect(loaded()).rejects.toThrow(/loaded: \S+a\.jsonl\. .*other new files are loaded/);
      project.put("b.jsonl", [{ id: 2 }]);
      await expect(loaded()).rejects.toThrow(/a\.jsonl, \S+b\.jsonl/);
      expect(await rowsOf(project.table, "select id from t")).toEqual(["1", "2", "3"]);
    });

    it("loads a repaired file once into outputs that use different columns of it", async () => {
      const project = new Project().define(
        'newFiles(csv({ fields: { id: "int32", n: "int32" } }))',
        'ids: rows.select("id").orderBy("id"), ns: rows.select("n").joinOn(rows.select("id").rename({ id: "n" }), "n")',
      );
      for (const last of ["2,bad", "2,2"]) {
        project.put("a.csv", ["id,n", "1,1", last]);
        await project.run({ skipBadFiles: 5 });
      }
      expect([project.lines("ids"), project.lines("ns")]).toEqual([
        ['{"id":1}', '{"id":2}'],
        ['{"n":1}', '{"n":2}'],
      ]);
    });

    it("skips the rows that do not fit a Delta table without a key", async () => {
      const writer =
        'delta({ fields: { id: "int32", team: "string", n: "int32?" }, partitionBy: ["team", "n"] })';
      const project = new Project().define("jsonLines()", `t: rows.write(${writer})`);
      const rows = [{ id: 1, team: "a", n: "" }, { team: "a" }, { id: "x", team: "a" }, { id: 4, team: "" }];
      expect((await project.runOn(rows, { skipBadRecords: 5 })).skippedRecords).toBe(3);
      expect(await rowsOf(project.table, "select id from t")).toEqual(["1"]);
    });

    it("says that a key cannot be null, even if its type allows that", async () => {
      const project = new Project().define(
        "jsonLines()",
        't: rows.write(delta({ fields: { id: "int32?" }, upsert: "id" }))',
      );
      await expectFailure(
        project.runOn([{ id: null }]),
        "VALUE_UNSUPPORTED",
        "which a column of the key cannot have",
      );
    });
  },
);
