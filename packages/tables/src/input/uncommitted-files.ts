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
        `files that are older than the log of ${program} are read, and repeat rows if a failed write has left them: ${files}; if the log has only dropped old entries, ignore this warning`,
    ],
    expired: [
      "EXTRAS_LEFT_OUT",
      (program, files) => `the oldest files that ${program} has committed were deleted: ${files}`,
    ],
    absent: [
      "DATA_LEFT_OUT",
      (program, files) =>
        `files that ${program} has committed are missing: ${files}; restore them, or write that folder again`,
    ],
  };

/** One instance serves all tries of a listing. */
export class CommittedFiles {
  readonly #knownCommits = new Set<string>();

  /**
   * Returns the paths of one input without the uncommitted ones.
   *
   * @param streams the folders in which the listing has passed the log of a stream
   * @throws `UpdatedWhileListed`
   */
  async among(
    found: FoundFiles,
    streams: Iterable<string>,
    { warn, isEarly }: ListOptions,
  ): Promise<readonly string[]> {
    const folders = [...transactionFolders(found, this.#knownCommits), ...streamFolders(found, streams)];
    if (folders.length === 0) return found.paths;
    // All folders are compared before a failure counts, so that one more try is enough.
    const results = await inParallel(folders, requestsAtATime, (each) =>
      findingsOf(each, isEarly).catch((error: Error) => error),
    );
    const update = results.find((each) => each instanceof UpdatedWhileListed);
    if (update !== undefined) throw update;
    const left = new Set<string>();
    const groups = new Map<Finding, { readonly program: string; readonly paths: string[] }>();
    let unread: Warning | undefined;
    for (const [index, result] of results.entries()) {
      const { program, folder } = folders[index]!;
      if (result instanceof Map) {
        for (const [path, finding] of result as Findings) {
          if (finding === "uncommitted" || finding === "unclear") left.add(path);
          if (groups.get(finding)?.paths.push(path) === undefined)
            groups.set(finding, { program, paths: [path] });
        }
      } else {
        const text = `${program} has written ${folder}, but its record of commits cannot be read (${(result as Error).message}), so all files are read, and rows may be repeated`;
        unread ??= { code: "INPUT_REPEATED", text };
      }
    }
    if (unread !== undefined) warn?.(unread);
    for (const [finding, { program, paths }] of groups) {
      const [code, textOf] = reports[finding];
      const first = paths.sort()[0]!;
      warn?.({
        code,
        text: textOf(program, paths.length > 1 ? `${first} and ${paths.length - 1} more` : first),
      });
    }
    return left.size === 0 ? found.paths : found.paths.filter((path) => !left.has(path));
  }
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
