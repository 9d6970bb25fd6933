/**
 * Joins the small files of a table, in a commit that changes no rows. Only files of one partition whose sizes have the same number
 * of digits are joined, so a row is copied a few times, however long the table is loaded.
 */
import { randomUUID } from "node:crypto";
import { withStoredForms } from "@fanfold/formats";
import { type Files, filesAt } from "@fanfold/stores";
import { type AfterStep, MergeColumns, type PublishRequest } from "@fanfold/tables";
import { type AddAction, decodedPath, entryOf, removalOf, versionName } from "../log/actions.js";
import { lacksToWrite } from "../log/features.js";
import { keyOf, type Snapshot } from "../log/snapshot.js";
import { canCopy, fieldOf } from "../merge/table-layout.js";
import { formsOf } from "../schema/column-fit.js";
import { columnsOf } from "../schema/delta-schema.js";

const filesPerJoin = 10;
/** Larger files stay, because a merge rewrites whole files. */
const smallBytes = 10_000_000;
/** One worker compacts while the job waits, so a backlog is spread over several runs. */
const runMax = { bytes: filesPerJoin * smallBytes, files: 1_000 };
/** After so many lost races, the work is left to a later run. */
const triesMax = 5;

/** Compacts a table if it has enough small files, and advances the snapshot. */
export async function compact(
  snapshot: Snapshot,
  log: Files,
  { jobId, fanfoldVersion }: PublishRequest,
  afterStep: AfterStep,
): Promise<void> {
  const { root, metadata, protocol } = snapshot;
  const groups = groupsOf(snapshot);
  if (groups.length === 0) return;
  const [added, removed] = [await joined(snapshot, groups, jobId), groups.flat()];
  afterStep(`join the small files of ${root}`);
  for (let tries = 0; tries < triesMax; tries += 1) {
    await snapshot.update();
    const isSameTable = snapshot.metadata === metadata && snapshot.protocol === protocol;
    if (!isSameTable || !removed.every((file) => snapshot.files.has(keyOf(file)))) break;
    const [timestamp, version, engineInfo] = [Date.now(), snapshot.version + 1, `Fanfold/${fanfoldVersion}`];
    const entry = await log.stage(
      entryOf([
        {
          commitInfo: {
            timestamp,
            operation: "OPTIMIZE",
            operationParameters: {},
            isBlindAppend: false,
            engineInfo,
          },
        },
        ...removed.map((file) => removalOf(file, timestamp, false)),
        ...added.map((add) => ({ add: { ...add, dataChange: false } })),
      ]),
    );
    await entry.create(`${versionName(version)}.json`).finally(entry.discard);
    afterStep(`commit the compaction of ${root}`);
    await snapshot.update(version);
    if (added.some(({ path }) => snapshot.hasListed(path))) return;
  }
  await (await filesAt(root)).remove(added.map(({ path }) => decodedPath(path)));
}

function groupsOf({ files, metadata }: Snapshot): readonly (readonly AddAction[])[] {
  const similar = new Map<string, AddAction[]>();
  for (const file of files.values()) {
    if (file.size >= smallBytes) continue;
    const partition = metadata!.partitionColumns.map((name) => file.partitionValues[name]);
    // A writer that spells a column differently must not have its partitions mixed.
    const key = JSON.stringify([
      String(file.size).length,
      partition.includes(undefined) ? file.partitionValues : partition,
    ]);
    similar.getOrInsert(key, []).push(file);
  }
  const left = { ...runMax };
  const fits = ({ size }: AddAction): boolean => {
    left.bytes -= size;
    return --left.files >= 0 && left.bytes >= 0;
  };
  return [...similar.values()]
    .filter(({ length }) => length >= filesPerJoin)
    .map((group) => group.sort((one, other) => one.modificationTime - other.modificationTime).filter(fits))
    .filter(({ length }) => length >= filesPerJoin);
}

async function joined(
  snapshot: Snapshot,
  groups: readonly (readonly AddAction[])[],
  jobId: string,
): Promise<readonly AddAction[]> {
  const logged = columnsOf(snapshot);
  const lacking = lacksToWrite(snapshot) ?? logged.find((column) => !canCopy(column))?.name;
  if (lacking !== undefined) throw new Error(`Fanfold cannot write ${lacking}`);
  const fields = logged.map(fieldOf);
  const writer = { kind: "parquet", fields, table: { kind: "delta" } } as const;
  const columns = new MergeColumns(withStoredForms(writer, formsOf(snapshot, writer)), {
    fields,
    partitions: snapshot.metadata!.partitionColumns,
  });
  const added: AddAction[] = [];
  const { withMergeFiles } = await import("../merge/merge-files.js");
  await withMergeFiles({ root: snapshot.root, jobId, columns }, async (files) => {
    for (const group of groups) {
      const stored = group.map((add) => ({ role: "stored", add, partition: add.partitionValues }) as const);
      // The names are unique, so that the loser of two workers can remove its files.
      for (const { add } of await files.rewrite(stored, randomUUID(), () => false, logged)) added.push(add);
    }
  });
  return added;
}
