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
import { DiskSort, filesAt, inParallel, type ManifestFile, paced, requestsAtATime } from "@fanfold/stores";
import { localValues, MergeColumns, type PublishRequest, tableRoot, writerIn } from "@fanfold/tables";
import { type AddAction, decodedPath, statisticsOf } from "../log/actions.js";
import { keyOf, type Snapshot } from "../log/snapshot.js";
import { columnsOf } from "../schema/delta-schema.js";
import {
  inTemporaryFolder,
  type MergeFile,
  type MergeFiles,
  type NewFile,
  type Workplace,
  withMergeFiles,
} from "./merge-files.js";
import { type Losses, lossesOf } from "./merge-losses.js";
import { phases, storedFilesOf } from "./merge-phases.js";
import type { Changes, Outcome, PhaseTask } from "./merge-task.js";
import { layoutOf } from "./table-layout.js";

/** Each repetition takes as long as the merge, so a table that is written all the time could otherwise hold up a job for ever. */
const repetitionsMax = 10;

type FileOutcome = Extract<Outcome, { file: unknown }>;

export class TableMerge {
  readonly #request: PublishRequest;
  readonly #table: OutputTable;
  readonly #root: string;
  readonly #columns: MergeColumns;
  /** The job's rows; undefined for an upsert without any. */
  readonly #changes: Changes | undefined;
  #outcomes: readonly FileOutcome[] = [];
  /** The paths of all files that the merge has written, as far as this worker knows. */
  readonly #written = new Set<string>();
  #repetitions = 0;
  #deleted = 0;
  #losses: Losses = { warnings: [], refusal: undefined };
  /** Whether the job's tasks have found nothing to change. */
  readonly #wasEmpty: boolean;

  private constructor(request: PublishRequest, table: OutputTable, outcomes: readonly Outcome[]) {
    this.#request = request;
    this.#table = table;
    this.#root = tableRoot(request.out, table.name);
    this.#columns = new MergeColumns(table.writer);
    this.#take(outcomes);
    this.#wasEmpty = this.#added.length + this.#removed.length === 0;
    // The whole rows of an update depend on the table's version.
    const isGiven = ({ role }: NewFile): boolean => role !== "rows" || this.#columns.upsert.mode !== "update";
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
  static async of(request: PublishRequest, table: OutputTable): Promise<TableMerge> {
    const { out, jobId, tasks } = request;
    const files = tasks.flatMap(({ outputs }) =>
      outputs.filter(({ name }) => name === mergeOutputOf(table.name ?? "part")),
    );
    const outcomes: Outcome[] = [];
    await inTemporaryFolder(async (dir) => {
      for (const path of await localValues({ out, jobId, files, dir, signal: new AbortController().signal }))
        for await (const [, pair] of paced(readRecords(path))) outcomes.push((pair as [number, Outcome])[1]);
    });
    return new TableMerge(request, table, outcomes);
  }

  /** The files to add, for the job's result. */
  get listed(): readonly ManifestFile[] {
    return this.#added.map(({ add, records, sha256 }) => {
      const name = `${this.#table.name}/${decodedPath(add.path)}`;
      return { name, bytes: add.size, records, sha256, stage: "reduce", task: 0, attempt: 0 };
    });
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
  async check(snapshot: Snapshot): Promise<void> {
    if (this.#losses.refusal !== undefined && this.#holdsFor(snapshot)) throw this.#losses.refusal;
    const { mode, maxDeleted = maxDeletedDefault } = this.#columns.upsert;
    if (mode !== "sync" || this.#deleted === 0 || !this.#holdsFor(snapshot)) return;
    let stored = 0;
    await this.#withFiles(snapshot, async (files) => {
      for await (const add of paced(snapshot.files.values())) {
        const rows = statisticsOf(add).numRecords;
        const file = { role: "stored", add, partition: add.partitionValues } as const;
        if (typeof rows === "number") stored += rows - (add.deletionVector?.cardinality ?? 0);
        else for await (const { records } of files.read(file, this.#columns.keys)) stored += records.length;
      }
    });
    const problem = deletionProblem(this.#root, { deleted: this.#deleted, stored }, maxDeleted);
    if (problem !== undefined)
      throw new FanfoldError("LIMIT_EXCEEDED", `${problem}.`, {
        details: { path: this.#root, retry: "never" },
      });
  }

  /** Returns the files that the commit after this version adds and removes. @throws `OUTPUT_CONFLICT` */
  async changeOf(snapshot: Snapshot): Promise<Record<"added" | "removed", readonly AddAction[]>> {
    const isReplacing = this.#request.force && this.#columns.upsert.mode === undefined;
    const known = this.warnings.map(({ text }) => text);
    if (!isReplacing && !this.#holdsFor(snapshot)) await this.#repeat(snapshot);
    await this.check(snapshot);
    for (const { text } of this.warnings)
      if (!known.includes(text)) this.#request.warn?.({ code: "COMMIT_REPORT", text });
    const added = this.#added.map(({ add }) => add);
    // A vacuum with a short retention deletes files that no commit lists yet.
    const files = await filesAt(this.#root);
    await inParallel(added, requestsAtATime, ({ path }) => files.stat(decodedPath(path)));
    return { added, removed: this.#removed };
  }

  /**
   * Removes the merge's files that the table does not use. The snapshot must have the job's commit, because only then no
   * worker can commit them any more. The files of an empty merge are never committed.
   */
  async removeUnused(snapshot: Snapshot): Promise<void> {
    const unused = [...this.#written].filter((path) => !snapshot.hasListed(path));
    await (await filesAt(this.#root)).remove(unused.map(decodedPath));
  }

  get #added(): readonly NewFile[] {
    return this.#outcomes.flatMap(({ file, kept }) => kept ?? (file.role === "rows" ? file : []));
  }

  get #removed(): readonly AddAction[] {
    return this.#outcomes.flatMap(({ file, kept }) => (kept && !isNew(file) ? file.add : []));
  }

  #withFiles(
    snapshot: Snapshot,
    work: (files: MergeFiles, place: Workplace) => Promise<void>,
  ): Promise<void> {
    const writer = writerIn(this.#request, this.#table.name, this.#table.writer);
    const columns = new MergeColumns(writer, layoutOf(writer, snapshot));
    return withMergeFiles({ root: this.#root, jobId: this.#request.jobId, columns }, work);
  }

  #take(outcomes: readonly Outcome[]): void {
    this.#deleted = outcomes.reduce((sum, each) => sum + (("counts" in each && each.counts.deleted) || 0), 0);
    this.#losses = lossesOf(this.#root, this.#columns, outcomes);
    this.#outcomes = outcomes.filter((each) => "file" in each);
    for (const { file, kept = [] } of this.#outcomes)
      for (const { add } of [file, ...kept].filter(isNew)) this.#written.add(add.path);
  }

  #holdsFor(snapshot: Snapshot): boolean {
    if (this.#changes === undefined) return true;
    const read = new Set(this.#outcomes.flatMap(({ file }) => (isNew(file) ? [] : keyOf(file.add))));
    const now = snapshot.version < 0 ? [] : storedFilesOf(snapshot, this.#columns, this.#changes.summary);
    return now.length === read.size && now.every(({ add }) => read.has(keyOf(add)));
  }

  async #repeat(snapshot: Snapshot): Promise<void> {
    const [{ warn }, { mode, within }] = [this.#request, this.#columns.upsert];
    if (++this.#repetitions > repetitionsMax) {
      const message = `Other writers have changed the files with the job's keys in ${this.#root} during each of ${repetitionsMax} merges, so nothing was merged. Run the job again.`;
      throw new FanfoldError("OUTPUT_CONFLICT", message, { details: { path: this.#root } });
    }
    warn?.({
      code: "COMMIT_REPORT",
      text: `Another writer has changed ${this.#root}, so the rows are merged again, into version ${snapshot.version}.${mode === undefined ? "" : " The job's counters describe the first merge."}`,
    });
    await this.#withFiles(snapshot, async (files, place) => {
      const task = {
        ...place,
        index: 0,
        partitions: 1,
        count: () => undefined,
        skipped: this.#changes?.summary.skipped,
        files,
        snapshot: async () => (snapshot.version < 0 ? undefined : snapshot),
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
              kept: await files.rewrite([each.file], `copy ${at}`, () => false, columnsOf(snapshot)),
            };
        this.#take(outcomes);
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
