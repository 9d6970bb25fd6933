/** Lists and removes the cached results of async steps. */
import {
  cacheFolderOf,
  entriesOf,
  labelName,
  parseJournalName,
  parseUsedName,
  readJson,
} from "@fanfold/dataflow";
import { filesAt } from "@fanfold/stores";
import { journalError } from "./journal-folder.js";
import { cacheFolder } from "./journal-places.js";

/** The results of one version of a step. */
export interface CachedStep {
  readonly folder: string;
  readonly step: string;
  readonly version: string;
  /** The number of stored results. A row for which the step was called twice counts twice. */
  readonly results: number;
  readonly bytes: number;
  /** The creation time of the step's newest journal, in milliseconds since 1970. */
  readonly writtenMs: number;
}

const folderName = /^[A-Za-z0-9-]+-[\da-f]{16}$/;

/**
 * Returns the steps in a cache, sorted by name and age. It reads all journals. @throws `OUTPUT_UNWRITABLE`
 */
export async function cachedSteps(cacheDir: string): Promise<readonly CachedStep[]> {
  const steps: CachedStep[] = [];
  for (const folder of await foldersIn(cacheDir)) steps.push(await contentOf(cacheDir, folder));
  return steps
    .filter(({ bytes }) => bytes > 0)
    .sort((a, b) => a.step.localeCompare(b.step) || a.writtenMs - b.writtenMs);
}

export async function cachedResults(cacheDir: string, step: string, version: string): Promise<number> {
  return (await contentOf(cacheDir, cacheFolderOf(step, version))).results;
}

/** Removes the journals of a step, and no other files. @throws `OUTPUT_UNWRITABLE` */
export async function removeCachedStep(cacheDir: string, { folder }: CachedStep): Promise<void> {
  await removeFromCache(
    cacheDir,
    folder,
    (name) => name === labelName || (parseJournalName(name) ?? parseUsedName(name)) !== undefined,
  );
}

/** Removes the chosen files of a step's folder, with all their pieces. @throws `OUTPUT_UNWRITABLE` */
export async function removeFromCache(
  cacheDir: string,
  folder: string,
  isChosen: (name: string) => boolean,
): Promise<void> {
  try {
    const files = await filesAt(`${cacheDir.replace(/\/$/, "")}/${folder}`);
    for await (const page of files.list(""))
      await files.remove(page.map(({ name }) => name).filter((name) => isChosen(name.split("/")[0]!)));
  } catch (error) {
    throw journalError(cacheDir, error);
  }
}

async function foldersIn(cacheDir: string): Promise<readonly string[]> {
  try {
    const names = new Set<string>();
    for await (const page of (await filesAt(cacheDir)).list("", (folder) =>
      folderName.test(folder.split("/")[0]!),
    ))
      for (const { name } of page) names.add(name.split("/")[0]!);
    return [...names].filter((name) => folderName.test(name));
  } catch (error) {
    throw journalError(cacheDir, error);
  }
}

async function contentOf(cacheDir: string, name: string): Promise<CachedStep> {
  const folder = cacheFolder(cacheDir, name);
  const content = { folder: name, step: name, version: "", results: 0, bytes: 0, writtenMs: 0 };
  for (const file of await folder.list()) {
    if (file.name === labelName) {
      const { step = name, version = "" } = (await readJson<Partial<CachedStep>>(folder, file)) ?? {};
      Object.assign(content, { step: String(step), version: String(version) });
    }
    const journal = parseJournalName(file.name);
    if (journal === undefined) continue;
    content.bytes += file.bytes;
    content.writtenMs = Math.max(content.writtenMs, journal.createdMs);
    for await (const entries of entriesOf(folder.read(file)))
      content.results += entries.filter(({ note }) => note?.error === undefined).length;
  }
  return content;
}
