/**
 * A write of Databricks creates `_started_ID` in each folder, and in the end `_committed_ID`, which lists the files that it has
 * added and removed there. A vacuum deletes old markers, so a file without any counts.
 */
import { filesAt, inParallel, requestsAtATime } from "@fanfold/stores";
import {
  type Finding,
  type Findings,
  folderOf,
  nameOf,
  namesIn,
  type RecordedFolder,
} from "./commit-record.js";
import type { FoundFiles } from "./file-finder.js";
import { UpdatedWhileListed } from "./pending-input.js";

/** Databricks puts the id of the transaction in each file's name. */
const transactionFile = /^part-\d+-tid-(\d+)-/;

export function isTransactionMarker(name: string): boolean {
  return /^_(?:started|committed)_\w+$/.test(name);
}

interface Commit {
  readonly marker: string;
  readonly added: readonly string[];
  readonly removed: readonly string[];
}

/** @param known the paths of the commits that are known to be older than the listing. It gets those that are found. */
export function transactionFolders(
  { paths, markers }: Pick<FoundFiles, "paths" | "markers">,
  known: Set<string>,
): RecordedFolder[] {
  const folders = new Set(paths.filter((path) => idOf(path) !== undefined).map(folderOf));
  // An overwrite also removes the files of other programs.
  const inside = folders.size === 0 ? [] : paths.filter((path) => folders.has(folderOf(path)));
  return Array.from(Map.groupBy(inside, folderOf), ([folder, own]) => ({
    program: "Databricks",
    folder,
    paths: own,
    compare: () => compare({ folder, paths: own, markers: markers?.get(folder) ?? new Set() }, known),
  }));
}

function idOf(path: string): string | undefined {
  return path.includes("-tid-") ? transactionFile.exec(nameOf(path))?.[1] : undefined;
}

function isMarked(path: string, markers: ReadonlySet<string>): boolean {
  const id = idOf(path);
  return markers.has(`_started_${id}`) || markers.has(`_committed_${id}`);
}

interface Listed {
  readonly folder: string;
  readonly paths: readonly string[];
  readonly markers: ReadonlySet<string>;
}

async function compare({ folder, paths, markers: listed }: Listed, known: Set<string>): Promise<Findings> {
  // A write without a marker may have begun after the listing had passed the markers.
  const areAllMarked = paths.every((path) => idOf(path) === undefined || isMarked(path, listed));
  const markers = areAllMarked ? listed : await namesIn(folder, "_");
  const commits = await commitsIn(folder, markers);
  const [added, removed] = [
    new Set(commits.flatMap((each) => each.added)),
    new Set(commits.flatMap((each) => each.removed)),
  ];
  const names = new Set(paths.map(nameOf));
  const isUnlisted = (name: string): boolean => !names.has(name) && !removed.has(name);
  const late = commits.filter(({ marker }) => !listed.has(marker) && !known.has(folder + marker));
  for (const { marker } of late) known.add(folder + marker);
  // An append that the listing has missed altogether has simply come later.
  const isTorn = ({ added, removed }: Commit): boolean =>
    added.some(isUnlisted) && (removed.length > 0 || added.some((name) => names.has(name)));
  if (late.some(isTorn)) throw new UpdatedWhileListed(folder);

  const unlisted = [...added].filter(isUnlisted);
  const present = unlisted.length === 0 ? names : await namesIn(folder, "");
  const absent = unlisted.filter((name) => !present.has(name));
  const findings = new Map<string, Finding>(absent.map((name) => [folder + name, "absent"]));
  for (const path of paths)
    if (removed.has(nameOf(path)) || (isMarked(path, markers) && !added.has(nameOf(path))))
      findings.set(path, absent.length === 0 ? "uncommitted" : "unclear");
  return findings;
}

async function commitsIn(folder: string, markers: ReadonlySet<string>): Promise<readonly Commit[]> {
  const files = await filesAt(folder.slice(0, -1), "input");
  const names = [...markers].filter((name) => /^_committed_\w+$/.test(name));
  return await inParallel(names, requestsAtATime, async (marker) => {
    const { added, removed }: Commit = JSON.parse((await files.note(marker))?.text ?? "");
    return { marker, added: [...added], removed: [...removed] };
  });
}
