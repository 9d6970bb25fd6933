/**
 * The result of a merge at its commit. It holds for a later version of the table if the same files there may hold the job's keys.
 * Otherwise this worker merges the job's files into that version again.
 */
import { readRecords } from "@fanfold/formats";
import {
  deletionProblem,
  FanfoldError,
  identityOf,
  maxDeletedDefault,
  mergeOutputOf,
  type OutputTable,
  type Warning,
} from "@fanfold/job";
import { DiskSort, paced } from "@fanfold/stores";
import type { MergeFile, MergeTable, NewFile, StoredFile } from "../kinds/merge-table.js";
import { localValues } from "../output/delivered-outputs.js";
import type { PublishRequest } from "../output/publish-request.js";
import { inTemporaryFolder, withMergeFiles } from "./merge-files.js";
import { type Losses, lossesOf } from "./merge-losses.js";
import { phases, storedFilesOf } from "./merge-phases.js";
import type { Changes, Outcome, PhaseTask } from "./merge-task.js";

/** Each repetition takes as long as the merge, so a table that is written all the time could otherwise hold up a job for ever. */
const repetitionsMax = 10;

type FileOutcome = Extract<Outcome, { file: unknown }>;

/** Each method that takes a `table` works on the version that it has. */
export class TableMerge<Stored extends StoredFile, New extends NewFile> {
  readonly #request: PublishRequest;
  /** The job's rows; undefined for an upsert without any. */
  readonly #changes: Changes | undefined;
  #outcomes: readonly FileOutcome[] = [];
  /** All files that the merge has written, as far as this worker knows, by their ids. */
  readonly #written = new Map<string, New>();
  #repetitions = 0;
  #deleted = 0;
  #losses: Losses = { warnings: [], refusal: undefined };
  /** Whether the job's tasks have found nothing to change. */
  readonly #wasEmpty: boolean;

  private constructor(request: PublishRequest, table: MergeTable, outcomes: readonly Outcome[]) {
    this.#request = request;
    this.#take(table, outcomes);
    this.#wasEmpty = this.added.length + this.#removed.length === 0;
    // Rows that are made of stored ones depend on the table's version.
    const isGiven = ({ role }: NewFile): boolean => role !== "rows" || !table.columns.usesStoredRows;
    const summary = outcomes.find((each) => "summary" in each)?.summary;
    this.#changes = summary && {
      index: 0,
      summary,
      files: this.#outcomes
        .map(({ file }) => file)
        .filter(isNew)
        .filter(isGiven),
    };
  }

  /** Reads what the job's last stage has reported. */
  static async of<Stored extends StoredFile, New extends NewFile>(
    request: PublishRequest,
    output: OutputTable,
    table: MergeTable<Stored, New>,
  ): Promise<TableMerge<Stored, New>> {
    const { out, jobId, tasks } = request;
    const files = tasks.flatMap(({ outputs }) =>
      outputs.filter(({ name }) => name === mergeOutputOf(output.name ?? "part")),
    );
    const outcomes: Outcome[] = [];
    await inTemporaryFolder(async (dir) => {
      for (const path of await localValues({ out, jobId, files, dir, signal: new AbortController().signal }))
        for await (const [, pair] of paced(readRecords(path))) outcomes.push((pair as [number, Outcome])[1]);
    });
    return new TableMerge(request, table, outcomes);
  }

  get added(): readonly New[] {
    return this.#outcomes.flatMap(({ file, kept }) => kept ?? (file.role === "rows" ? file : [])) as New[];
  }

  /** The files that the merge has written. Remove those that the table does not use, once no worker can commit them any more. */
  get written(): readonly New[] {
    return [...this.#written.values()];
  }

  /** Whether the job's tasks have found nothing to change, and that has held for every version since. */
  get isEmpty(): boolean {
    return this.#wasEmpty && this.#repetitions === 0;
  }

  get warnings(): readonly Warning[] {
    return this.#losses.warnings;
  }

  /**
   * Checks the result, if it holds for this version.
   *
   * @throws `LIMIT_EXCEEDED` if it deletes more than a sync may, `VALUE_UNSUPPORTED` if a field that no row has erases values
   */
  async check(table: MergeTable<Stored, New>): Promise<void> {
    const { mode, maxDeleted = maxDeletedDefault } = table.columns.upsert;
    const deletes = mode === "sync" && this.#deleted > 0;
    if (!(deletes || this.#losses.refusal) || !(await this.#holdsFor(table))) return;
    if (this.#losses.refusal !== undefined) throw this.#losses.refusal;
    let stored = 0;
    await withMergeFiles(table, async (files) => {
      for await (const { file, rows } of paced(await (await table.version())!.files())) {
        const known = rows();
        if (known !== undefined) stored += known;
        else for await (const { records } of files.read(file, table.columns.keys)) stored += records.length;
      }
    });
    const problem = deletionProblem(table.place, { deleted: this.#deleted, stored }, maxDeleted);
    if (problem !== undefined)
      throw new FanfoldError("LIMIT_EXCEEDED", `${problem}.`, {
        details: { path: table.place, retry: "never" },
      });
  }

  /** Returns the files that the commit after this version adds and removes. @throws `OUTPUT_CONFLICT` */
  async changeOf(
    table: MergeTable<Stored, New>,
  ): Promise<{ readonly added: readonly New[]; readonly removed: readonly Stored[] }> {
    const isReplacing = this.#request.force && table.columns.upsert.mode === undefined;
    const known = this.warnings.map(({ text }) => text);
    if (!isReplacing && !(await this.#holdsFor(table))) await this.#repeat(table);
    await this.check(table);
    for (const { text } of this.warnings)
      if (!known.includes(text)) this.#request.warn?.({ code: "COMMIT_REPORT", text });
    return { added: this.added, removed: this.#removed };
  }

  get #removed(): readonly Stored[] {
    return this.#outcomes.flatMap(({ file, kept }) => (kept && !isNew(file) ? (file as Stored) : []));
  }

  #take(table: MergeTable, outcomes: readonly Outcome[]): void {
    this.#deleted = outcomes.reduce((sum, each) => sum + (("counts" in each && each.counts.deleted) || 0), 0);
    this.#losses = lossesOf(table.place, table.columns, outcomes);
    this.#outcomes = outcomes.filter((each) => "file" in each);
    for (const { file, kept = [] } of this.#outcomes)
      for (const each of [file, ...kept].filter(isNew)) this.#written.set(table.idOf(each), each as New);
  }

  async #holdsFor(table: MergeTable): Promise<boolean> {
    if (this.#changes === undefined) return true;
    const read = new Set(this.#outcomes.flatMap(({ file }) => (isNew(file) ? [] : table.idOf(file))));
    const now = await storedFilesOf(await table.version(), table.columns, this.#changes.summary);
    return now.length === read.size && now.every((file) => read.has(table.idOf(file)));
  }

  async #repeat(table: MergeTable): Promise<void> {
    const [{ warn }, { mode, within, combine }] = [this.#request, table.columns.upsert];
    if (++this.#repetitions > repetitionsMax) {
      const message = `Other writers have changed the files with the job's keys in ${table.place} during each of ${repetitionsMax} merges, so nothing was merged. Run the job again.`;
      throw new FanfoldError("OUTPUT_CONFLICT", message, { details: { path: table.place } });
    }
    warn?.({
      code: "COMMIT_REPORT",
      text: `Another writer has changed ${table.place}, so the rows are merged again, into ${(await table.version())?.name ?? "an empty table"}.${(mode ?? combine) === undefined ? "" : " The job's counters describe the first merge."}`,
    });
    await withMergeFiles(table, async (files, place) => {
      const task = {
        ...place,
        index: 0,
        partitions: 1,
        count: () => undefined,
        skipped: this.#changes?.summary.skipped,
        files,
      };
      const sorts: DiskSort<readonly [unknown, unknown]>[] = [];
      try {
        let groups: PhaseTask["groups"] = [[null, [this.#changes]]];
        for (const phase of [phases.files, phases.keys, phases.winners, ...(within ? [phases.groups] : [])]) {
          const sort = new DiskSort<readonly [unknown, unknown]>(() => place.workDir);
          sorts.push(sort);
          await phase({
            ...task,
            groups,
            emit: (key, value) => sort.add(String(identityOf([key])), [key, value]),
          });
          groups = groupsOf(sort);
        }
        const outcomes: Outcome[] = [];
        await phases.rewrite({ ...task, groups, emit: (_, outcome) => outcomes.push(outcome as Outcome) });
        // Another worker may have ended the job without a commit. It then removes the job's files, so only copies are safe.
        for (const [at, each] of mode === "sync" && this.#wasEmpty ? outcomes.entries() : [])
          if ("file" in each && each.file.role === "rows" && each.kept === undefined)
            outcomes[at] = {
              ...each,
              kept: await files.rewrite([each.file], `copy ${at}`),
            };
        this.#take(table, outcomes);
      } finally {
        for (const sort of sorts) sort.close();
      }
    });
  }
}

function* groupsOf(sort: DiskSort<readonly [unknown, unknown]>): PhaseTask["groups"] {
  for (const [, batches] of sort.groups()) {
    const [first] = batches[0]!.values();
    function* values(): Generator<unknown> {
      for (const batch of batches) for (const [, value] of batch.values()) yield value;
    }
    yield [first![0], values()];
  }
}

function isNew(file: MergeFile): file is NewFile {
  return file.role !== "stored";
}
