/** Fetches the commits and small checkpoints of a Delta table: many at a time, and from a store only once in a run. */
import { type InputRange, isSwitchedOff, notePath } from "@fanfold/job";
import { bytesOf, currentStoreRun, type FolderFiles, inParallel, wholeFile } from "@fanfold/stores";
import { versionName } from "./actions.js";

const commitsAtATime = { onDisk: 16, inStore: 64 } as const;
/** The limit on the bytes that a run keeps, and on those of the commits that are fetched together. */
const bytesMax = 16 * 1024 * 1024;

const newTexts = (): { readonly texts: Map<string, Promise<Buffer>>; bytes: number } => ({
  texts: new Map(),
  bytes: 0,
});

/** The range must come from a listing, whose version shows whether the table has been replaced by another. */
export function logText(range: InputRange): Promise<Buffer> {
  const { path, version, fileBytes, modifiedMs } = range;
  const kept = version && !isSwitchedOff("listing-reuse") ? currentStoreRun()?.state(newTexts) : undefined;
  const key = `${version} ${fileBytes} ${modifiedMs} ${path}`;
  const known = kept?.texts.get(key);
  if (known !== undefined) {
    notePath("listing-reuse");
    return known;
  }
  const text = bytesOf(range);
  if (kept === undefined || kept.bytes + fileBytes > bytesMax) return text;
  kept.bytes += fileBytes;
  kept.texts.set(key, text);
  text.catch(() => kept.texts.delete(key));
  return text;
}

export interface Commit {
  readonly path: string;
  readonly text: Buffer;
}

/** Returns the commits from `first` on: at least one, and none after `last`. */
export async function nextCommits(
  folder: string,
  log: FolderFiles,
  { first, last }: { readonly first: number; readonly last: number },
): Promise<readonly Commit[]> {
  const length = Math.min(commitsAtATime.inStore, last - first + 1);
  const names = Array.from({ length }, (_, index) => `${versionName(first + index)}.json`);
  // Look up a commit that is missing from the listing directly, because a listing can miss one that is made
  // while it runs, and yet show the next.
  const ranges = await Promise.all(names.map((name) => log.get(name)?.() ?? wholeFile(`${folder}/${name}`)));
  let bytes = 0;
  const fitting = ranges.filter(({ fileBytes }, index) => {
    bytes += fileBytes;
    return index === 0 || bytes <= bytesMax;
  });
  const atATime = commitsAtATime[ranges[0]!.version === undefined ? "onDisk" : "inStore"];
  return await inParallel(fitting, atATime, async (range) => ({
    path: range.path,
    text: await logText(range),
  }));
}
