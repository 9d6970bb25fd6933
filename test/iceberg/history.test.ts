/** Jobs load a table's earlier snapshots only if they need them, on the real catalog. */
// @module-tag breadth
import { from, jsonLines, newRows, saveAll } from "fanfold";
import { iceberg } from "fanfold/iceberg";
import { describe, expect, it } from "vitest";
import { tempFolder } from "../harness/fanfold-process.js";
import { proxyFor } from "./catalog-proxy.js";
import { canTestPyiceberg } from "./oracles.js";
import { testCatalog } from "./test-catalog.js";

describe.skipIf(!canTestPyiceberg())("earlier snapshots", () => {
  const oracles = testCatalog("a disk");
  const fields = { id: "int32" } as const;
  const append = (table: string, id: number) =>
    from([{ id }]).save(iceberg({ table, fields }), { mode: "append" });
  const ids = async (table: string) => (await oracles.pyiceberg.rows(table)).map(({ id }) => id);

  it("are not loaded to append, to read, or to follow one snapshot, but to follow more", async () => {
    const [table, out] = ["shop.followed", tempFolder()];
    const rows = from(newRows(iceberg({ table, fields })));
    const follow = async () =>
      (await saveAll(out, { rows: rows.write(jsonLines()) }, { mode: "append" })).rows;
    await append(table, 1);
    const merging =
      'catalog.load_table(table).transaction().set_properties({"commit.manifest.min-count-to-merge": "3"}).commit_transaction()';
    await oracles.pyiceberg.python(merging, { table });
    await append(table, 2);
    let [most, loads] = [0, 0];
    await proxyFor(oracles.catalog.url, async ({ method, path }, forward) => {
      const reply = await forward();
      if (method !== "GET" || !path.includes("/tables/")) return reply;
      [most, loads] = [Math.max(most, JSON.parse(reply.body).metadata.snapshots.length), loads + 1];
      return reply;
    });
    await append(table, 3);
    expect([loads, await follow(), await follow()]).toEqual([5, 3, 0]);
    await append(table, 4);
    expect([await follow(), await from(iceberg({ table })).count(), most]).toEqual([1, 4, 1]);
    for (const id of [5, 6]) await append(table, id);
    expect([await follow(), most]).toEqual([2, 6]);
    expect(await ids(table)).toEqual([1, 2, 3, 4, 5, 6]);
  });

  it("show a job its unanswered commit, after a hundred later jobs", async () => {
    const table = "shop.busy";
    await append(table, 1);
    let commits = 0;
    await proxyFor(oracles.catalog.url, async ({ isCommit }, forward) => {
      const reply = await forward();
      if (!isCommit || ++commits > 1) return reply;
      const code = `import pyarrow as pa
with catalog.load_table(table).transaction() as change:
    change.append(pa.Table.from_pylist([{"id": 3}], change.table_metadata.schema().as_arrow()))
    change.set_properties({"fanfold.jobs": ",".join(f"job{n}" for n in range(100))})`;
      await oracles.pyiceberg.python(code, { table });
      return undefined;
    });
    await append(table, 2);
    expect([await ids(table), commits]).toEqual([[1, 2, 3], 1]);
  });
});
