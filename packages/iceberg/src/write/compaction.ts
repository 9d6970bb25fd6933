/** Lists the files of an Iceberg table for a compaction, and commits that as a snapshot with the operation `replace`. */
import { randomBytes } from "node:crypto";
import { ServiceError } from "@fanfold/stores";
import { type CompactedTable, MergeColumns, type PublishRequest } from "@fanfold/tables";
import { Catalog } from "../catalog/catalog.js";
import type { Table } from "../format/table.js";
import { writerOf } from "./data-sink.js";
import {
  dataFileOf,
  idOfFile,
  listedFiles,
  MergedTable,
  type New,
  removalOf,
  type Stored,
} from "./merged-table.js";
import { commitOf, NewSnapshot } from "./new-snapshot.js";
import { folderIn, wholeLayoutOf } from "./table-layout.js";

export async function compactedTable(
  name: string,
  { jobId, fanfoldVersion }: PublishRequest,
): Promise<CompactedTable<Stored, New>> {
  const load = async (): Promise<Table> => {
    const table = await Catalog.current().load(name, { purpose: "rows", needsHistory: () => false });
    if (table === undefined) throw new Error("it was dropped");
    return table;
  };
  const first = await load();
  const listed = await listedFiles([first, first.current], []);
  let merged: MergedTable;
  return {
    files: listed.map(({ file, partition }) => ({ file, partition, bytes: file.data.file_size_in_bytes })),
    async open() {
      const layout = wholeLayoutOf(first);
      merged = new MergedTable(
        { name, jobId, layout, columns: new MergeColumns(writerOf(layout)) },
        async () => [first, first.current],
      );
      return merged;
    },
    async commit(added, removed) {
      const table = await load();
      const { current } = table;
      if (shapeOf(table) !== shapeOf(first)) return "stale";
      const now =
        current?.["snapshot-id"] === first.current?.["snapshot-id"]
          ? listed
          : await listedFiles([table, current], []);
      const ids = new Set(now.map(({ file }) => idOfFile(file)));
      if (!removed.every((file) => ids.has(idOfFile(file)))) return "stale";
      const own = new NewSnapshot(
        randomBytes(8).readBigUInt64BE() >> 1n,
        added.map(dataFileOf),
        folderIn(table, "metadata"),
      );
      const notes = { operation: "replace", "engine-name": "fanfold", "engine-version": fanfoldVersion };
      const { snapshot } = await own.after(table, await table.manifestsOf(current), {
        replacement: removalOf(removed),
        notes,
      });
      try {
        // A request without an answer may still land, so its files must stay, whatever a second one would be told.
        await Catalog.current().commit(name, commitOf(table, snapshot), () =>
          Promise.reject(new Error("the catalog has not answered")),
        );
        return "done";
      } catch (error) {
        if (error instanceof ServiceError && error.status === 409) return "lost";
        throw error;
      }
    },
    remove: (files) => merged.remove(files),
  };
}

function shapeOf({ metadata }: Table): string {
  return [metadata["table-uuid"], metadata["current-schema-id"], metadata["default-spec-id"]].join();
}
