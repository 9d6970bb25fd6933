/**
 * Joins the small files of a table, in a commit that changes no rows. Only files of one partition whose sizes have the same number
 * of digits are joined, so a row is copied a few times, however long the table is loaded.
 */
import { randomUUID } from "node:crypto";
import type { MergeTable, NewFile, StoredFile } from "../kinds/merge-table.js";

const filesPerJoin = 10;
/** Larger files stay, because a merge rewrites whole files. */
const smallBytes = 10_000_000;
/** One worker compacts while the job waits, so a backlog is spread over several runs. */
const runMax = { bytes: filesPerJoin * smallBytes, files: 1_000 };
/** After so many lost races, the work is left to a later run. */
const triesMax = 5;

export interface SizedFile<Stored> {
  readonly file: Stored;
  readonly bytes: number;
  /** Equal for the files of one partition. */
  readonly partition: string;
}

export interface CompactedTable<Stored extends StoredFile, New extends NewFile> {
  /** Oldest first. */
  readonly files: readonly SizedFile<Stored>[];
  /** Called only if there is work. @throws if the table has a column that cannot be copied */
  open(): Promise<MergeTable<Stored, New>>;
  /** Makes one try on the latest version. `stale`: that lacks one of the files, or has other columns. `lost`: another writer was first. */
  commit(added: readonly New[], removed: readonly Stored[]): Promise<"done" | "stale" | "lost">;
  remove(files: readonly New[]): Promise<void>;
}

/** Compacts a table if it has enough small files. */
export async function compact<Stored extends StoredFile, New extends NewFile>(
  compacted: CompactedTable<Stored, New>,
  afterStep: (step: string) => void,
): Promise<void> {
  const groups = groupsOf(compacted.files);
  if (groups.length === 0) return;
  const [table, added] = [await compacted.open(), [] as New[]];
  await (await import("./merge-files.js")).withMergeFiles(table, async (files) => {
    // The names are unique, so that the loser of two workers can remove its files.
    for (const group of groups) added.push(...((await files.rewrite(group, randomUUID())) as New[]));
  });
  afterStep(`join the small files of ${table.place}`);
  for (let tries = 0; tries < triesMax; tries += 1) {
    const outcome = await compacted.commit(added, groups.flat());
    if (outcome === "stale") break;
    afterStep(`commit the compaction of ${table.place}`);
    if (outcome === "done") return;
  }
  await compacted.remove(added);
}

function groupsOf<Stored>(files: readonly SizedFile<Stored>[]): readonly (readonly Stored[])[] {
  const small = files.filter(({ bytes }) => bytes < smallBytes);
  const similar = Map.groupBy(small, ({ bytes, partition }) => `${String(bytes).length} ${partition}`);
  const left = { ...runMax };
  const fits = ({ bytes }: SizedFile<Stored>): boolean => {
    left.bytes -= bytes;
    return --left.files >= 0 && left.bytes >= 0;
  };
  return [...similar.values()]
    .filter(({ length }) => length >= filesPerJoin)
    .map((group) => group.filter(fits).map(({ file }) => file))
    .filter(({ length }) => length >= filesPerJoin);
}
