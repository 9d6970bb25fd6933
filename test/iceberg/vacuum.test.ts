/** Tests `vacuum` on the real catalog. pyiceberg is the other writer, and says which files the remaining snapshots need. */
// @module-tag breadth
import { EventEmitter, once } from "node:events";
import { readdirSync } from "node:fs";
import { basename } from "node:path";
import { from } from "fanfold";
import { iceberg } from "fanfold/iceberg";
import { beforeEach, describe, expect, it } from "vitest";
import { s3Problem } from "../../packages/stores/test/s3-server.js";
import { Project, warningsOf } from "../loading/project.js";
import { type Handler, proxyFor, refusal } from "./catalog-proxy.js";
import { canTestPyiceberg } from "./oracles.js";
import { testCatalog } from "./test-catalog.js";

const fields = { id: "int32" } as const;
const opening = `import pyarrow as pa
table = catalog.load_table(name)
rows = lambda *ids: pa.Table.from_pylist([{"id": id} for id in ids], table.schema().as_arrow())
ids = [each.snapshot_id for each in sorted(table.snapshots(), key=lambda each: each.sequence_number)]
`;
const readAll = `needed = set()
for snapshot in table.snapshots():
    assert table.scan(snapshot_id=snapshot.snapshot_id).to_arrow().num_rows == int(snapshot.summary["total-records"])
    needed.add(snapshot.manifest_list)
    for manifest in snapshot.manifests(table.io):
        needed |= {manifest.manifest_path, *(each.data_file.file_path for each in manifest.fetch_manifest_entry(table.io))}
result = {"needed": list(needed), "location": table.location(), "snapshots": len(ids), "refs": sorted(table.refs())}`;

describe.skipIf(!canTestPyiceberg() || s3Problem !== undefined)("vacuum on S3", () => {
  const oracles = testCatalog("S3");

  it("deletes the files of a replaced snapshot", async () => {
    const [table, { pyiceberg }] = ["shop.orders", oracles];
    const replace = (id: number) =>
      from([{ id }]).save(iceberg({ table, fields, vacuum: "0s" }), { force: true });
    await replace(1);
    const paths = await pyiceberg.python(
      `${opening}result = [table.current_snapshot().manifest_list, *(each.file.file_path for each in table.scan().plan_files())]`,
      { name: table },
    );
    await replace(2);
    const exist = () =>
      pyiceberg.python(`${opening}result = [table.io.new_input(each).exists() for each in paths]`, {
        name: table,
        paths,
      });
    // The clock of S3 has whole seconds, so the snapshot may expire only in a later run.
    await expect.poll(() => replace(2).then(exist), { timeout: 20_000 }).toEqual([false, false]);
    expect(await pyiceberg.rows(table)).toEqual([{ id: 2 }]);
  });
});

describe.skipIf(!canTestPyiceberg())("vacuum", () => {
  const oracles = testCatalog("a disk");
  let [tables, table] = [0, ""];
  beforeEach(() => {
    table = `shop.t${++tables}`;
  });
  const python = <T>(code: string) => oracles.pyiceberg.python<T>(opening + code, { name: table });
  const ids = async () => (await oracles.pyiceberg.rows(table)).map(({ id }) => id);
  const replace = (id: number) => from([{ id }]).save(iceberg({ table, fields }), { force: true });
  const setProperty = (name: string, value: string) =>
    python(`table.transaction().set_properties({"${name}": "${value}"}).commit_transaction()`);

  /** Reads every snapshot, and returns the files that none needs. */
  async function state() {
    const { needed, location, ...rest } = await python<{
      needed: string[];
      location: string;
      snapshots: number;
      refs: string[];
    }>(readAll);
    const names = new Set(needed.map((path) => basename(path)));
    const all = readdirSync(location.replace(/^file:(\/\/)?/, ""), { recursive: true, withFileTypes: true });
    const files = all.filter((each) => each.isFile()).map(({ name }) => name);
    return {
      ...rest,
      files,
      unused: files.filter((name) => !names.has(name) && !/metadata\.json|^fanfold-clock$|\.crc$/.test(name)),
    };
  }

  function loader(vacuum = "0s") {
    const project = new Project().define(
      "newFiles(jsonLines({ fields }))",
      `t: rows.write(iceberg({ table: "${table}", fields, vacuum: "${vacuum}" }))`,
      `import { iceberg } from "fanfold/iceberg";\nconst fields = ${JSON.stringify(fields)} as const;`,
    );
    return async (id?: number): Promise<string> => {
      if (id !== undefined) project.put(`${id}.jsonl`, [{ id }]);
      return warningsOf(await project.run());
    };
  }

  /** Makes a table whose three snapshots have one file each. */
  async function replaced(): Promise<void> {
    for (const id of [1, 2, 3]) await replace(id);
    await setProperty("history.expire.max-snapshot-age-ms", "0");
  }

  it("leaves exactly the files of the current snapshot and of a tag, also in an idle load", async () => {
    await replaced();
    await python('table.manage_snapshots().create_tag(ids[0], "first").commit()');
    const load = loader();
    expect(await load(4)).toBe("");
    expect(await state()).toMatchObject({ snapshots: 2, refs: ["first", "main"], unused: [] });
    await python('table.overwrite(rows(5)); table.manage_snapshots().remove_tag("first").commit()');
    expect(await load()).not.toMatch(/vacuum/);
    expect(await state()).toMatchObject({ snapshots: 1, unused: [] });
    await load(6);
    expect(await ids()).toEqual([5, 6]);
  });

  it("keeps the retention, and costs no request until an eighth of it has passed", async () => {
    await replaced();
    const [load, commits] = [loader("7d"), [] as string[]];
    await proxyFor(oracles.catalog.url, ({ isCommit, body }, forward) => {
      if (isCommit) commits.push(body.includes("add-snapshot") ? "rows" : "vacuum");
      return forward();
    });
    for (const id of [4, 5]) expect(await load(id)).toBe("");
    expect(commits).toEqual(["rows", "vacuum", "rows"]);
    expect(await state()).toMatchObject({ snapshots: 5, unused: [] });
  });

  it("warns of a short retention, has the catalog delete old metadata, and follows the codec", async () => {
    const load = loader();
    expect(await load(1)).toMatch(/after 0 seconds.*history\.expire\.max-snapshot-age-ms/);
    await setProperty("write.metadata.previous-versions-max", "2");
    await setProperty("write.parquet.compression-codec", "snappy");
    await load(2);
    expect((await state()).files.filter((name) => name.endsWith("metadata.json"))).toHaveLength(3);
    const codecs = await python(`import pyarrow.parquet as pq
result = sorted(pq.read_metadata(table.io.new_input(each.file.file_path).open()).row_group(0).column(0).compression for each in table.scan().plan_files())`);
    expect(codecs).toEqual(["SNAPPY", "ZSTD"]);
  });

  it("only warns if the table forbids it, or the catalog refuses", async () => {
    await replaced();
    const load = loader();
    await setProperty("gc.enabled", "false");
    expect(await load(4)).toMatch(/rows are committed.*gc\.enabled/);
    await setProperty("gc.enabled", "true");
    await proxyFor(oracles.catalog.url, async ({ body }, forward) =>
      body.includes("remove-snapshots") ? refusal(403, "not allowed") : forward(),
    );
    expect(await load(5)).toMatch(/rows are committed.*not allowed/);
    expect(await state()).toMatchObject({ snapshots: 5, unused: [] });
  });

  it.each(["refused afterwards", "unanswered"])("finishes an expiry that was %s", async (fault) => {
    await replaced();
    let step = "before";
    await proxyFor(oracles.catalog.url, async ({ body }, forward) => {
      if (step === "failing") return refusal(403, "revoked");
      const reply = await forward();
      if (step !== "before" || !body.includes("remove-snapshots")) return reply;
      step = fault === "unanswered" ? "over" : "failing";
      return fault === "unanswered" ? undefined : reply;
    });
    const load = loader();
    expect(await load(4)).toMatch(fault === "unanswered" ? /^$/ : /vacuum failed.*revoked/);
    if (step === "failing") {
      expect((await state()).unused).not.toEqual([]);
      step = "over";
      await load();
    }
    expect(await state()).toMatchObject({ snapshots: 1, unused: [] });
  });

  it.each([
    ["appends", "table.append(rows(9))"],
    ["rewrites the files", "table.overwrite(table.scan().to_arrow())"],
    ["rolls back", "table.manage_snapshots().set_current_snapshot(snapshot_id=ids[0]).commit()"],
    ["adds a tag", 'table.manage_snapshots().create_tag(ids[0], "late").commit()'],
    ["expires", "table.append(rows(9)); table.maintenance.expire_snapshots().by_ids(ids).commit()"],
  ])("deletes no needed file if another writer %s before any of its requests", async (what, code) => {
    let handle: Handler;
    await proxyFor(oracles.catalog.url, (...given) => handle(...given));
    for (const chosen of [1, 2, 3]) {
      table = `shop.t${++tables}`;
      let [seen, expected]: [number, unknown] = [Number.NEGATIVE_INFINITY, undefined];
      handle = (_, forward) => forward();
      await replaced();
      handle = async ({ body }, forward) => {
        if (++seen === chosen) expected = await python(code).then(ids);
        if (body.includes("add-snapshot")) seen = 0;
        return forward();
      };
      const warnings = await loader()(4);
      const { refs, unused } = await state();
      expect(await ids()).toEqual(expected);
      if (what === "adds a tag" && chosen === 2) {
        // No requirement of a commit can rule out a new tag.
        const [, path] = /The tag late .* read from (\S+)\.$/.exec(warnings)!;
        const tagged = from(path!.replace(/^file:(\/\/)?/, ""), iceberg({ snapshot: "late" }));
        expect(await tagged.toArray()).toEqual([{ id: 1 }]);
        continue;
      }
      expect([warnings, refs.includes("late")]).toEqual(["", what === "adds a tag"]);
      // pyiceberg's expiry deletes no files.
      if (what !== "expires") expect(unused).toEqual([]);
    }
  });

  it("starts over if another vacuum deletes a snapshot that it has retained", async () => {
    await replaced();
    let step = "before";
    await proxyFor(oracles.catalog.url, async ({ body }, forward) => {
      const reply = await forward();
      if (step === "expired") {
        step = "over";
        await from([{ id: 5 }]).save(iceberg({ table, fields, vacuum: "0s" }), { mode: "append" });
      }
      if (step === "before" && body.includes("remove-snapshots")) step = "expired";
      return reply;
    });
    expect(await loader()(4)).toBe("");
    expect(await state()).toMatchObject({ snapshots: 1, unused: [] });
    expect(await ids()).toEqual([3, 4, 5]);
  });

  it("keeps the snapshot that a job with another folder reads", async () => {
    await replaced();
    const events = new EventEmitter();
    let isHeld = false;
    await proxyFor(oracles.catalog.url, async ({ body }, forward) => {
      if (!isHeld && body.includes("add-snapshot")) {
        isHeld = true;
        events.emit("held");
        await once(events, "release");
      }
      return forward();
    });
    const held = once(events, "held");
    const slow = from(iceberg({ table, fields })).save(iceberg({ table, fields }), { mode: "append" });
    await held;
    const load = loader();
    await load(4);
    expect((await state()).snapshots).toBe(4);
    events.emit("release");
    await expect(slow).rejects.toMatchObject({ code: "OUTPUT_CONFLICT" });
  });

  it("keeps keys, and does not bring back one that was rolled back", async () => {
    const save = (id: number, key: string, vacuum?: string) =>
      from([{ id }]).save(iceberg({ table, fields, vacuum }), { mode: "append", name: "daily", once: key });
    await save(1, "monday");
    await save(2, "tuesday");
    await setProperty("history.expire.max-snapshot-age-ms", "0");
    await python("table.manage_snapshots().set_current_snapshot(snapshot_id=ids[0]).commit()");
    await save(3, "wednesday", "0s");
    expect(await state()).toMatchObject({ snapshots: 1, unused: [] });
    for (const [id, key] of [
      [-1, "monday"],
      [4, "tuesday"],
      [-3, "wednesday"],
    ] as const)
      await save(id, key, "0s");
    expect(await ids()).toEqual([1, 3, 4]);
  });

  it("lets newRows() go on behind an expired position", async () => {
    const [load, copy] = [loader(), `${table}_copy`];
    const follower = new Project().save(`import { from } from "fanfold";
      import { iceberg } from "fanfold/iceberg";
      const fields = ${JSON.stringify(fields)} as const;
      export default from(newRows(iceberg({ table: "${table}", fields }))).write(iceberg({ table: "${copy}", fields }));`);
    for (const id of [1, 2, 3]) {
      await load(id);
      await follower.run({ inputs: [] });
    }
    expect((await state()).snapshots).toBe(1);
    expect(await oracles.pyiceberg.rows(copy)).toEqual([{ id: 1 }, { id: 2 }, { id: 3 }]);
  });
});
