/**
 * Finds and removes the cached results that the latest run of no job has used. For each job, the latest finished task that
 * covers a key decides, so a run that failed halfway loses nothing.
 */
import { randomBytes } from "node:crypto";
import { buffer } from "node:stream/consumers";
import {
  type Entry,
  entriesOf,
  formatJournalName,
  frameOf,
  type JournalFolder,
  type JournalName,
  parseJournalName,
  parseUsedName,
  prefixOf,
  type StoredJournal,
  usedListOf,
} from "@fanfold/dataflow";
import { type CachedStep, removeFromCache } from "./cache-contents.js";
import { cacheFolder } from "./journal-places.js";

/** Returns the step with the number and size of its unused results. @throws `OUTPUT_UNWRITABLE` */
export async function unusedResults(
  cacheDir: string,
  step: CachedStep,
  { prune }: { readonly prune: boolean },
): Promise<CachedStep> {
  const folder = cacheFolder(cacheDir, step.folder);
  const files = await folder.list();
  const unused = { ...step, results: 0, bytes: 0 };
  for (const file of files) {
    const journal = parseJournalName(file.name);
    if (journal === undefined) continue;
    const isUsed = await useTestOf(journal, folder, files);
    let [keptBytes, hasUnused] = [0, false];
    for await (const entries of entriesOf(folder.read(file)))
      for (const entry of entries) {
        if (isUsed(entry)) keptBytes += frameOf(entry).length;
        else {
          hasUnused = true;
          unused.results += Number(entry.note?.error === undefined);
        }
      }
    if (hasUnused) unused.bytes += file.bytes - keptBytes;
    if (!hasUnused || !prune) continue;
    if (keptBytes > 0) {
      // The copy keeps the journal's age, which decides between two results of a row. It is durable before the original goes.
      const copy = folder.create(formatJournalName({ ...journal, attempt: randomBytes(4).toString("hex") }));
      for await (const entries of entriesOf(folder.read(file))) {
        copy.append(Buffer.concat(entries.filter(isUsed).map(frameOf)));
        await copy.backlog();
      }
      await copy.close();
    }
    await removeFromCache(cacheDir, step.folder, (name) => name === file.name);
  }
  return unused;
}

/** An entry also counts as used if no task with its key has finished since its journal was created. */
async function useTestOf(
  journal: JournalName,
  folder: JournalFolder,
  files: readonly StoredJournal[],
): Promise<(entry: Entry) => boolean> {
  const lists = [];
  for (const file of files) {
    const name = parseUsedName(file.name);
    if (name !== undefined && name.first <= journal.last && name.last >= journal.first)
      lists.push({ ...name, ...usedListOf(await buffer(folder.read(file))) });
  }
  const latestFirst = lists.sort((a, b) => b.endedMs - a.endedMs);
  return ({ key }) => {
    const prefix = prefixOf(key);
    const deciding = latestFirst
      .filter(({ first, last }) => first <= prefix && prefix <= last)
      .filter((list, _index, all) => all.find(({ job }) => job === list.job) === list);
    return (
      (deciding[0]?.endedMs ?? 0) < journal.createdMs || deciding.some((list) => list.has(key, journal.sides))
    );
  };
}
