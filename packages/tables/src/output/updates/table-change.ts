/** Decides which files of a table an update keeps, and what its manifest says afterwards. */

import { posix } from "node:path";
import { folderTimeKey, folderValues } from "@fanfold/formats";
import { FanfoldError, markConflict, type Warning, withFlags } from "@fanfold/job";
import { skippedOutputName } from "@fanfold/records";
import {
  DiskSort,
  eachInParallel,
  isValueFolder,
  type Manifest,
  type ManifestFile,
  type ManifestHead,
  type ManifestPart,
  manifestName,
  manifestText,
  paced,
  pendingName,
  requestsAtATime,
} from "@fanfold/stores";
import { outputExists } from "../disk/output-target.js";
import { checkOwner } from "../disk/own-output.js";
import { dueFolders, withKey, withLoad } from "../folder-marks.js";
import type { Condition, NewFiles, OutputSite } from "../output-site.js";
import { manifestOf, type PublishRequest } from "../publish-request.js";
import { extensionOf, hasJobId } from "../published-names.js";
import { partsOf, tableOf } from "../short-manifest.js";
import { fateOfAppend, isHalfPublished, isOnlyOutput, undecidedError } from "./commit-rules.js";
import type { CommitState } from "./commit-state.js";
import { lostMark, NameBalance } from "./manifest-balance.js";
import { surveyPartitions } from "./partition-survey.js";
import { limitsLosses, outsideError, PartitionRows } from "./replaced-partitions.js";

/**
 * How many earlier jobs a table's manifest lists. A repeated commit must find its own job there, even if
 * other jobs have committed since.
 */
const earlierJobsMax = 100;

export class TableChange {
  readonly warnings: Warning[] = [];
  readonly #site: OutputSite;
  readonly #request: PublishRequest;
  readonly #new: NewFiles;
  readonly #base: ManifestHead | undefined;
  /** The folders whose files are replaced, as `partitionOf` names them. */
  readonly #partitions = new Set<string>();
  /**
   * For each table of the output, the file format and partition columns of the job's new files, as `layoutOf`
   * describes them.
   */
  readonly #layouts = new Map<string, Set<string>>();
  /** The id of an interrupted job whose files this one replaces, because it repeats that job. */
  #repeated: string | undefined;
  /** The subfolders that take the run's key or load. */
  #due: readonly string[] = [];
  /** The number of earlier rows that are removed. */
  replacedRows = 0;
  #once: Manifest["once"];
  #hasOwnNames = false;
  #hasPartitions = false;
  #hasExpired = false;
  /** Marks the old files whose partitions no longer exist, by their positions in the manifest. */
  #removed: Uint8Array = new Uint8Array();
  readonly #balance = new NameBalance();
  readonly #totals = { records: 0, bytes: 0 };

  /**
   * Computes the change that a job's new files make to the table. `interrupted` lists the jobs that died
   * while they were publishing. @throws `OUTPUT_EXISTS` if the new files do not fit the table
   */
  static async of(
    site: OutputSite,
    request: PublishRequest,
    files: NewFiles,
    { manifest: base, pending, marks = {} }: Pick<CommitState, "manifest" | "pending" | "marks">,
    interrupted: readonly string[] = [],
  ): Promise<TableChange> {
    const isHalf = isHalfPublished({ manifest: base, pending });
    if (isHalf && !request.force) throw outputExists(site.out);
    checkOwner(site.out, request.owner, isHalf ? pending : base);
    if (request.isWhole && !request.force && base !== undefined) throw outputExists(site.out);
    const { due, conflict } = dueFolders(marks, request);
    if (conflict !== undefined) throw markConflict(...conflict);
    const change = new TableChange(site, request, files, base);
    change.#due = due;
    await change.#seeNewFiles();
    await change.#checkOwnNames();
    if (base !== undefined && interrupted.includes(base.jobId)) change.#settle(base);
    await change.#seeOldFiles();
    if (change.replacedRows > 0 && limitsLosses(request)) await change.#checkLosses();
    return change;
  }

  private constructor(
    site: OutputSite,
    request: PublishRequest,
    files: NewFiles,
    base: ManifestHead | undefined,
  ) {
    this.#site = site;
    this.#request = request;
    this.#new = files;
    this.#base = base;
  }

  /** The manifest after the update. Its totals cover the whole table. */
  get manifest(): Manifest {
    const { basis, isWhole } = this.#request;
    const keys = withKey(isWhole ? undefined : this.#once, this.#request, this.#due);
    // Without tables beside it, an output that is replaced as a whole is like one that was written at once.
    const isFresh = isWhole === true && this.#request.tableFolders === undefined;
    const base = isFresh ? undefined : this.#base;
    const loads = withLoad(base ?? {}, this.#request, this.#due, plainOutputsOf(this.#request));
    const origin = basis?.origin && {
      ...basis.origin,
      names: basis.origin.names?.map((names) => names.slice(0, 1)) ?? [],
    };
    // The marks precede the list of files, because only that part of a large manifest is read for them.
    const {
      files: none,
      counters: counted,
      totals: summed,
      ...start
    } = manifestOf({ ...this.#request, ...(isFresh && { mode: undefined }) });
    const own = {
      ...start,
      ...loads,
      ...(origin && { origin }),
      files: none,
      counters: counted,
      totals: summed,
    };
    // Use the measured totals, because files that were rewritten with another schema differ in size from what
    // their tasks reported.
    if (this.#base === undefined) return { ...own, totals: { ...own.totals, ...this.#totals }, ...keys };
    const { files, counters, totals: _, ...head } = own;
    const outputs = [...new Set([...(base?.outputs ?? []), ...(own.outputs ?? [])])];
    return {
      ...head,
      ...(outputs.length > 0 ? { outputs } : {}),
      ...(base === undefined
        ? { follows: this.#base.jobId }
        : { earlierJobs: [...(base.earlierJobs ?? []), base.jobId].slice(-earlierJobsMax) }),
      files,
      counters,
      totals: this.#totals,
      ...keys,
    };
  }

  /** Yields the text of the new manifest, and fails before its end if that loses anything. `replaced` must have been read. */
  async *text(holds: Condition): AsyncGenerator<string> {
    const [{ manifest }, { jobId, isWhole, loading }, expired] = [this, this.#request, this.expired()];
    yield* manifestText(manifest, {
      files: this.#balance.accounted(this.files(), (file) => (file.jobId === jobId ? undefined : file.name)),
      replaces: expired && this.#balance.accounted(expired, String),
    });
    const before = isWhole ? {} : { loads: this.#base?.loads ?? {}, once: this.#once ?? {} };
    const lost = this.#balance.isEven ? lostMark(before, manifest, loading?.name) : "a file";
    // A long manifest is read several times, and another job may have replaced it in between. The write is then not made.
    if (lost !== undefined && (await holds())) throw new Error(`the new manifest would lose ${lost}`);
  }

  async *added(): AsyncGenerator<ManifestFile> {
    for await (const file of this.#new.list()) yield { ...file, jobId: this.#request.jobId };
  }

  /**
   * Yields the files to remove, and finds the entries of partitions that are gone already. Only the commit pays for that search.
   * Call it once, before new files are moved in.
   */
  replaced(): AsyncGenerator<string> {
    return this.#balance.accounted(this.#replaced(), String);
  }

  async *#replaced(): AsyncGenerator<string> {
    await this.#surveyPartitions();
    let [position, files, rows, first] = [0, 0, 0, ""];
    for await (const file of this.#oldFiles()) {
      const isRemoved = this.#removed[position++] === 1;
      if (this.#isReplaced(file)) yield file.name;
      else if (isRemoved) {
        if (files++ === 0) first = posix.dirname(file.name);
        rows += file.records;
        this.#count(file, -1);
      }
    }
    yield* this.#earlierExpired(true);
    if (files > 0)
      this.warnings.push({
        code: "COMMIT_REPORT",
        text: `partitions such as ${first} were deleted from ${this.#site.out}, so ${manifestName} no longer counts them (files: ${files}, rows: ${rows})`,
      });
  }

  async *files(): AsyncGenerator<ManifestFile> {
    let position = 0;
    for await (const file of this.#oldFiles())
      if (this.#removed[position++] !== 1 && !this.#isReplaced(file)) yield file;
    yield* this.added();
  }

  async #surveyPartitions(): Promise<void> {
    if (this.#base === undefined || this.#request.isWhole || !this.#hasPartitions) return;
    // The update is right without the survey, and the next one tries again.
    const survey = surveyPartitions(this.#site.files, this.#oldFiles(), this.#request.jobId);
    this.#removed = await survey.catch(() => this.#removed);
  }

  /** Returns the files of deleted partitions, if there are any. They may be restored, and must then be replaced with their partition. */
  expired(): AsyncIterable<string> | undefined {
    return this.#hasExpired || this.#removed.includes(1) ? this.#allExpired() : undefined;
  }

  async *#allExpired(): AsyncGenerator<string> {
    yield* this.#earlierExpired(false);
    let position = 0;
    for await (const file of this.#oldFiles())
      if (this.#removed[position++] === 1 && !this.#isReplaced(file)) yield file.name;
  }

  async *#earlierExpired(areReplaced: boolean): AsyncGenerator<string> {
    // A row may give a new file the name of an expired one.
    const isReplaced = (name: string): boolean =>
      !this.#hasOwnNames && (this.#request.isWhole === true || this.#isInReplacedPartition(name));
    for await (const { replaces = [] } of this.#hasExpired ? this.#oldParts() : [])
      yield* replaces.filter((name) => isReplaced(name) === areReplaced);
  }

  #oldParts(): AsyncIterable<ManifestPart> {
    return partsOf(this.#site.files, manifestName, this.#base);
  }

  async *#oldFiles(balance?: NameBalance): AsyncGenerator<ManifestFile> {
    if (this.#base === undefined) return;
    for await (const { files = [], replaces = [], once } of this.#oldParts()) {
      this.#once = once ?? this.#once;
      this.#hasExpired ||= replaces.length > 0;
      // If the manifest lists this job's files, another worker has committed. Continuing would replace the
      // job's own files.
      if (files.some(({ jobId }) => jobId === this.#request.jobId))
        throw new Error("the table has already been updated");
      if (balance) for (const name of [...files.map((file) => file.name), ...replaces]) balance.addOld(name);
      yield* files;
    }
  }

  #isReplaced({ name, jobId, records }: ManifestFile): boolean {
    if (this.#request.isWhole || (jobId !== undefined && jobId === this.#repeated)) return true;
    // A file without rows outside the partition folders is only a placeholder for an empty table, so new
    // files replace it.
    if (records === 0 && !isValueFolder(name) && this.#layouts.has(tableOf(name))) return true;
    return this.#isInReplacedPartition(name);
  }

  #isInReplacedPartition(name: string): boolean {
    const { partition, inFolders, outputNames = [] } = this.#request;
    if (partition === undefined) return this.#partitions.size > 0 && this.#partitions.has(partitionOf(name));
    const values = folderValues(name);
    const isSame = ([column, text]: [string, string]): boolean =>
      JSON.stringify(comparable(values.get(column) ?? null)) === JSON.stringify(comparable(text));
    return (
      (inFolders ? outputNames : ["part"]).includes(tableOf(name)) && Object.entries(partition).every(isSame)
    );
  }

  async #seeNewFiles(): Promise<void> {
    const replaces = this.#request.mode === "replace-partitions";
    for await (const file of this.#new.list()) {
      const table = tableOf(file.name);
      if (this.#isOwnName(file.name)) this.#hasOwnNames = true;
      else this.#layouts.getOrInsert(table, new Set()).add(layoutOf(file.name));
      // The skipped records of earlier runs are kept, because they belong to other partitions.
      if (replaces && table !== skippedOutputName && file.records !== 0) {
        this.#partitions.add(partitionOf(file.name));
        if (!this.#isInReplacedPartition(file.name))
          throw outsideError(this.#site.out, posix.dirname(file.name), this.#request.partition!);
      }
      this.#count(file);
    }
  }

  /** Whether a row has named this new file, as for `wholeFiles()`. All other names have the job's id. */
  #isOwnName(name: string): boolean {
    return !hasJobId(name, this.#request.jobId);
  }

  /** Refuses to overwrite a file, because that could not be undone if the job then failed. */
  async #checkOwnNames(): Promise<void> {
    if (!this.#hasOwnNames) return;
    using names = new DiskSort<boolean>();
    for (const files of [this.#oldFiles(), this.#new.list()])
      for await (const { name } of files) names.add(name, true);
    for await (const [name, uses] of paced(names.entries()))
      if (uses.length > 1) throw nameTaken(this.#site.out, name);
  }

  /** Fails if a new file would overwrite one that no manifest lists. Call it before any file is moved. */
  async checkUnlisted(): Promise<void> {
    const { files, out } = this.#site;
    // The files of another job's unfinished update may yet be removed.
    if (!this.#hasOwnNames || (await files.head(pendingName)) !== undefined) return;
    await eachInParallel(this.#new.list(), requestsAtATime, async ({ name }) => {
      if (await files.stat(name).catch(() => undefined)) throw nameTaken(out, name);
    });
  }

  async #seeOldFiles(): Promise<void> {
    let stale: string | undefined;
    for await (const file of this.#oldFiles(this.#balance)) {
      this.#hasPartitions ||= isValueFolder(file.name);
      if (this.#isReplaced(file)) this.replacedRows += file.records;
      else {
        this.#checkLayout(file.name);
        const table = tableOf(file.name);
        const isOwn = this.#layouts.has(table) || this.#request.outputNames?.includes(table) === true;
        if (isOwn && table !== skippedOutputName && file.records > 0 && !isValueFolder(file.name))
          stale ??= file.name;
        this.#count(file);
      }
    }
    if (this.#request.mode === "replace-partitions" && stale !== undefined)
      this.warnings.push({
        code: "COMMIT_REPORT",
        text: `this run has no rows for the output of ${stale} in ${this.#site.out}, so its earlier rows are kept`,
      });
  }

  async #checkLosses(): Promise<void> {
    if ((await this.#refusalOfLosses()) === undefined) return;
    // The manifest still counts the rows of a partition whose folder was deleted.
    await this.#surveyPartitions();
    const refusal = await this.#refusalOfLosses();
    if (refusal !== undefined) throw refusal;
  }

  async #refusalOfLosses(): Promise<FanfoldError | undefined> {
    const rows = new PartitionRows();
    const add = ({ name, records }: ManifestFile, when: "before" | "after"): void =>
      rows.add(partitionOf(name), name.slice(0, Math.max(0, name.lastIndexOf("/"))), when, records);
    let position = 0;
    for await (const file of this.#oldFiles())
      if (this.#removed[position++] !== 1 && this.#isReplaced(file)) add(file, "before");
    for await (const file of this.#new.list()) add(file, "after");
    return rows.refusal(this.#site.out, this.#request);
  }

  #checkLayout(name: string): void {
    const layouts = this.#layouts.get(tableOf(name));
    if (layouts === undefined || layouts.has(layoutOf(name))) return;
    const { out } = this.#site;
    const message = `The table in ${out} has ${layoutOf(name)}, such as ${name}, but this job writes ${[...layouts][0]}. They could not be read as one table: write the same format and folders, or choose another output.`;
    throw new FanfoldError("OUTPUT_EXISTS", message, { details: { path: out } });
  }

  #count({ name, records = 0, bytes = 0 }: ManifestFile, sign: 1 | -1 = 1): void {
    if (name.startsWith(`${skippedOutputName}/`)) return;
    this.#totals.records += sign * records;
    this.#totals.bytes += sign * bytes;
  }

  /** Decides about the files of an append that stopped after its commit, which its user cannot know of. */
  #settle({ jobId, mode, origin }: ManifestHead): void {
    const { basis, recover, isWhole } = this.#request;
    if (mode !== "append" || basis?.origin === undefined || isWhole) return;
    const fate = fateOfAppend({ jobId, origin }, { origin: basis.origin, recover });
    if (fate === "ask") throw undecidedError(this.#site.out, jobId, "committed");
    if (fate === "finish") return;
    this.#repeated = jobId;
    this.warnings.push({
      code: "COMMIT_REPORT",
      text: `job ${jobId} had appended its files before it stopped, and those of this job replace them${isOnlyOutput(this.#request) ? "" : "; Delta tables and sinks have got the rows of both runs"}`,
    });
  }
}

function nameTaken(out: string, name: string): FanfoldError {
  const message = withFlags`${out} already has the file ${name}, and --mode append replaces no file. Give the new file another name.`;
  return new FanfoldError("OUTPUT_EXISTS", message, { details: { path: out } });
}

function layoutOf(name: string): string {
  const columns = [...folderValues(name).keys()];
  return `${extensionOf(name)} files ${columns.length === 0 ? "without folders" : `partitioned by ${columns.join(", ")}`}`;
}

/** Identifies a file's partition by its values, because times and some characters have several spellings in a folder's name. */
function partitionOf(name: string): string {
  const folder = name.slice(0, name.lastIndexOf("/") + 1);
  const values = [...folderValues(name)].map(([column, text]) => [column, comparable(text)]);
  return JSON.stringify([folder.split("/").filter((each) => !isValueFolder(each)), values]);
}

function comparable(text: string | null): unknown {
  const isTime = /^\d{4}-\d\d-\d\d(?: [\d:.]+|T[\d:.]+Z)?$/.test(text ?? "");
  const time = isTime ? folderTimeKey(text!) : undefined;
  return time === undefined ? text : { time };
}

function plainOutputsOf({ outputNames = [], tables = [] }: PublishRequest): readonly string[] {
  return outputNames.filter((name) => !tables.some((table) => table.name === name));
}
