/**
 * Leaves out the files that another program has not committed. Databricks and Spark's streams write straight into their folder,
 * and record elsewhere which files count. The others are left by failed or running writes, and repeat rows. A record is trusted
 * only as far as it matches the listing.
 *
 * The listing itself shows such a folder, so that no other folder costs a request.
 */
import type { Warning, WarningCode } from "@fanfold/job";
import { inParallel, requestsAtATime } from "@fanfold/stores";
import { type Finding, type Findings, folderOf, type RecordedFolder } from "./commit-record.js";
import { transactionFolders } from "./databricks-markers.js";
import { EarlyListings } from "./early-listings.js";
import type { FoundFiles, ListOptions } from "./file-finder.js";
import { UpdatedWhileListed } from "./pending-input.js";
import { streamFolders } from "./stream-log.js";

/** Findings hold only for the files that were listed before their record was read. */
const earlyFindings = new EarlyListings<{ readonly paths: ReadonlySet<string>; readonly findings: Findings }>(
  "commits",
);

const reports: Readonly<Record<Finding, readonly [WarningCode, (program: string, files: string) => string]>> =
  {
    uncommitted: [
      "EXTRAS_LEFT_OUT",
      (program, files) =>
        `files that ${program} has replaced or not committed are left out: ${files}; to read one, name it as an input`,
    ],
    unclear: [
      "DATA_LEFT_OUT",
      (program, files) =>
        `files that ${program} does not record as committed are left out, but that record does not match their folder, so they may hold data: ${files}; to read them, name them as inputs`,
    ],
    earlier: [
      "INPUT_REPEATED",
      (program, files) =>
        `files that are older than the log of ${program} may repeat rows: ${files}; delete them if a failed write has left them. They are right if the log has only dropped old entries`,
    ],
    rewritten: [
      "INPUT_REPEATED",
      (program, files) =>
        `files have replaced those that ${program} has committed in their folder. They may repeat rows: ${files}; delete them if a failed write has left them. They are right if a job has rewritten that folder`,
    ],
    expired: [
      "EXTRAS_LEFT_OUT",
      (program, files) => `old files that ${program} has committed were deleted: ${files}`,
    ],
    absent: [
      "DATA_LEFT_OUT",
      (program, files) =>
        `files that ${program} has committed are missing: ${files}; restore them, or write that folder again`,
    ],
  };

interface Found {
  readonly path: string;
  readonly program: string;
  readonly finding: Finding;
}

/** A load may have taken the rows of a file before it was deleted or rewritten, and cannot take rows back. */
const inLoad: Partial<Record<Finding, Finding>> = { absent: "expired", rewritten: "unclear" };

/** One instance serves all tries of a listing. */
export class CommittedFiles {
  readonly #knownCommits = new Set<string>();
  /** The files that are read although their record lacks them. */
  readonly #unrecorded = new Map<string, Found>();

  /**
   * Returns the paths of one input without the uncommitted ones.
   *
   * @param streams the folders in which the listing has passed the log of a stream
   * @throws `UpdatedWhileListed`
   */
  async among(
    found: FoundFiles,
    streams: Iterable<string>,
    { warn, isEarly, selection }: ListOptions,
  ): Promise<readonly string[]> {
    const folders = [...transactionFolders(found, this.#knownCommits), ...streamFolders(found, streams)];
    if (folders.length === 0) return found.paths;
    // All folders are compared before a failure counts, so that one more try is enough.
    const results = await inParallel(folders, requestsAtATime, (each) =>
      findingsOf(each, isEarly).catch((error: Error) => error),
    );
    const update = results.find((each) => each instanceof UpdatedWhileListed);
    if (update !== undefined) throw update;
    const others: Found[] = [];
    let unread: Warning | undefined;
    for (const [index, result] of results.entries()) {
      const { program, folder } = folders[index]!;
      if (!(result instanceof Map)) {
        const text = `${program} has written ${folder}, but its record of commits cannot be read (${(result as Error).message}), so its files may repeat rows; repair that record, or name the files that count as inputs`;
        unread ??= { code: "INPUT_REPEATED", text };
        continue;
      }
      for (const [path, own] of result as Findings) {
        const finding = (selection && inLoad[own]) ?? own;
        if (finding === "earlier" || finding === "rewritten")
          this.#unrecorded.set(path, { path, program, finding });
        else others.push({ path, program, finding });
      }
    }
    for (const warning of [...(unread ? [unread] : []), ...warningsOf(others)]) warn?.(warning);
    const left = new Set(others.map(({ path }) => path));
    return left.size === 0 ? found.paths : found.paths.filter((path) => !left.has(path));
  }

  /** Returns the warnings about the files that are read in the end. A load leaves out those that it has read before. */
  warningsAbout(paths: readonly string[]): readonly Warning[] {
    const all = this.#unrecorded;
    return all.size === 0 ? [] : warningsOf(paths.flatMap((path) => all.get(path) ?? []));
  }
}

function warningsOf(all: readonly Found[]): readonly Warning[] {
  return (Object.keys(reports) as Finding[]).flatMap((kind) => {
    const [code, textOf] = reports[kind];
    const own = all.filter(({ finding }) => finding === kind);
    const [first, ...more] = own.map(({ path }) => path).sort();
    const files = more.length > 0 ? `${first} and ${more.length} more` : first;
    return files === undefined ? [] : { code, text: textOf(own[0]!.program, files) };
  });
}

async function findingsOf(
  { program, folder, paths, compare }: RecordedFolder,
  isEarly?: boolean,
): Promise<Findings> {
  const key = `${folder} ${program}`;
  const early = earlyFindings.get(key);
  if (early !== undefined && paths.every((path) => early.paths.has(path))) {
    const read = new Set(paths.map(folderOf));
    return new Map([...early.findings].filter(([path]) => read.has(folderOf(path))));
  }
  const findings = await compare();
  if (isEarly) earlyFindings.keep(key, { paths: new Set(paths), findings });
  return findings;
}
