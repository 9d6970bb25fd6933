import { existsSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { describe, expect, it } from "vitest";
import type { Metadata } from "../src/format/metadata.js";
import { expiryOf } from "../src/upkeep/expiry.js";
import { removeOwnFiles, unusedFiles } from "../src/upkeep/unused-files.js";
import { LocalTable } from "./local-table.js";

describe("an expiry at the time 100, with a cutoff at 45,", () => {
  /** Snapshot n was made at the time 10 n. */
  const snapshots = [1, 2, 3, 4, 5, 6].map((id) => ({
    "snapshot-id": id,
    "parent-snapshot-id": id - 1,
    "timestamp-ms": 10 * id,
  }));
  const ref = (type: string, id: number, rules = {}) => ({ type, "snapshot-id": id, ...rules });
  const main = (rules: object) => ({ refs: { main: ref("branch", 6, rules) } });
  const own = (name: string, value: string) => ({ properties: { [`history.expire.${name}`]: value } });
  const expiry = (more: Partial<Metadata>) =>
    expiryOf(
      { ...new LocalTable().metadata, snapshots, "current-snapshot-id": 6, ...more },
      { nowMs: 100, cutoffMs: 45 },
    );
  const log = [...snapshots.slice(0, 3), { "snapshot-id": 1, "timestamp-ms": 90 }];

  it.each<[string, Partial<Metadata>, number[], string[]?]>([
    ["keeps the snapshot that was current at the cutoff", {}, [1, 2, 3]],
    ["keeps the table's number", own("min-snapshots-to-keep", "5"), [1]],
    ["keeps the table's longer age", own("max-snapshot-age-ms", "75"), [1]],
    ["ignores the table's shorter age", own("max-snapshot-age-ms", "1"), [1, 2, 3]],
    ["keeps a branch's number", main({ "min-snapshots-to-keep": 4 }), [1, 2]],
    [
      "prefers a branch's age",
      { ...own("max-snapshot-age-ms", "99"), ...main({ "max-snapshot-age-ms": 65 }) },
      [1, 2],
    ],
    ["keeps a tag without its ancestors", { refs: { a: ref("tag", 2) } }, [1, 3]],
    ["keeps another branch", { refs: { a: ref("branch", 2, { "min-snapshots-to-keep": 2 }) } }, [3]],
    ["drops an old tag", { refs: { a: ref("tag", 2, { "max-ref-age-ms": 79 }) } }, [1, 2, 3], ["a"]],
    ["never drops main", own("max-ref-age-ms", "1"), [1, 2, 3]],
    [
      "keeps what a rollback has just replaced, and what is staged",
      { "current-snapshot-id": 1, "snapshot-log": log },
      [2, 4],
    ],
  ])("%s", (_, more, expired, refs = []) => {
    const found = expiry(more);
    expect([found.snapshots.map((each) => each["snapshot-id"]), found.refs]).toEqual([expired, refs]);
  });

  it("refuses a property that it does not understand", () => {
    expect(() => expiry(own("max-snapshot-age-ms", "7d"))).toThrow("history.expire.max-snapshot-age-ms");
  });
});

async function unusedAfter(local: LocalTable, expired: number[]): Promise<string[]> {
  const { snapshots } = local.metadata;
  const remains = { lists: expired.map((at) => snapshots[at]!["manifest-list"]!), statistics: [] };
  const [files] = await unusedFiles(
    local.table,
    snapshots.filter((_, at) => !expired.includes(at)),
    remains,
  );
  return files!.map((path) => basename(path)).sort();
}

it("keeps a file that was added again, or that an earlier snapshot has", async () => {
  const local = new LocalTable();
  for (const commit of [
    { added: ["a", "b"] },
    { removed: ["a"] },
    { added: ["a", "c"] },
    { removed: ["a", "b", "c"] },
  ])
    await local.commit(commit);
  expect(await unusedAfter(local, [0, 1])).toEqual([]);
  expect(await unusedAfter(local, [1, 2])).toEqual(["c"]);
  expect(await unusedAfter(local, [0, 1, 2])).toEqual(["a", "b", "c"]);
});

it("does not read a manifest that all expired snapshots share, but fails without a later one", async () => {
  const local = new LocalTable();
  await local.commit({ added: ["old"] });
  const [old] = await local.manifests();
  await local.commit({ added: ["a", "b"] });
  await local.commit({ removed: ["a"] });
  rmSync(old!.manifest_path);
  expect(await unusedAfter(local, [0, 1])).toEqual(["a"]);
  rmSync((await local.manifests())[0]!.manifest_path);
  await expect(unusedAfter(local, [0, 1])).rejects.toMatchObject({ code: "INPUT_NOT_FOUND" });
});

it("deletes nothing outside the table's locations", async () => {
  const [local, other] = [new LocalTable(), new LocalTable().dir];
  mkdirSync(`${local.dir}-2`);
  symlinkSync(other, join(local.dir, "link"), "junction");
  const paths = ["/own", "-2/a", "/link/b", `/../${basename(other)}/c`].map((end) => local.dir + end);
  for (const path of paths) writeFileSync(path, "");
  await removeOwnFiles(local.table, paths);
  expect(paths.map(existsSync)).toEqual([false, true, true, true]);
});
