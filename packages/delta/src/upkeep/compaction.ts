/** Lists the files of a Delta table for a compaction, and commits that. */
import { withStoredForms } from "@fanfold/formats";
import { type Files, filesAt } from "@fanfold/stores";
import { type CompactedTable, MergeColumns, type PublishRequest } from "@fanfold/tables";
import { decodedPath, entryOf, removalOf, versionName } from "../log/actions.js";
import { lacksToWrite } from "../log/features.js";
import { keyOf, type Snapshot } from "../log/snapshot.js";
import { MergedTable, type New, type Stored } from "../merge/merged-table.js";
import { canCopy, fieldOf } from "../merge/table-layout.js";
import { formsOf } from "../schema/column-fit.js";
import { columnsOf } from "../schema/delta-schema.js";

/** Its commit advances the snapshot. */
export function compactedTable(
  snapshot: Snapshot,
  log: Files,
  { jobId, fanfoldVersion }: PublishRequest,
): CompactedTable<Stored, New> {
  const { root, metadata, protocol } = snapshot;
  const oldestFirst = [...snapshot.files.values()].sort(
    (one, other) => one.modificationTime - other.modificationTime,
  );
  return {
    files: oldestFirst.map((add) => {
      const values = metadata!.partitionColumns.map((name) => add.partitionValues[name]);
      // A writer that spells a column differently must not have its partitions mixed.
      const partition = JSON.stringify(values.includes(undefined) ? add.partitionValues : values);
      return { file: { role: "stored", add, partition: add.partitionValues }, bytes: add.size, partition };
    }),
    async open() {
      const logged = columnsOf(snapshot);
      const lacking = lacksToWrite(snapshot) ?? logged.find((column) => !canCopy(column))?.name;
      if (lacking !== undefined) throw new Error(`Fanfold cannot write ${lacking}`);
      const fields = logged.map(fieldOf);
      const writer = { kind: "parquet", fields, table: { kind: "delta" } } as const;
      const columns = new MergeColumns(withStoredForms(writer, formsOf(snapshot, writer)), {
        fields,
        partitions: metadata!.partitionColumns,
      });
      return new MergedTable({ root, jobId, columns }, async () => snapshot);
    },
    async commit(added, removed) {
      await snapshot.update();
      const isSameTable = snapshot.metadata === metadata && snapshot.protocol === protocol;
      if (!isSameTable || !removed.every(({ add }) => snapshot.files.has(keyOf(add)))) return "stale";
      const [timestamp, version, engineInfo] = [
        Date.now(),
        snapshot.version + 1,
        `Fanfold/${fanfoldVersion}`,
      ];
      const commitInfo = {
        timestamp,
        operation: "OPTIMIZE",
        operationParameters: {},
        isBlindAppend: false,
        engineInfo,
      };
      const entry = await log.stage(
        entryOf([
          { commitInfo },
          ...removed.map(({ add }) => removalOf(add, timestamp, false)),
          ...added.map(({ add }) => ({ add: { ...add, dataChange: false } })),
        ]),
      );
      await entry.create(`${versionName(version)}.json`).finally(entry.discard);
      await snapshot.update(version);
      return added.some(({ add }) => snapshot.hasListed(add.path)) ? "done" : "lost";
    },
    remove: async (files) => (await filesAt(root)).remove(files.map(({ add }) => decodedPath(add.path))),
  };
}
