/**
 * The result of a merge at its commit. It holds for a later version of the table if the same files there may hold the job's keys.
 * Otherwise this worker merges the job's files into that version again.
 */
import { rm } from "node:fs/promises";
import { setImmediate } from "node:timers/promises";
import { readRecords } from "@fanfold/formats";
import { FanfoldError, identityOf, mergeOutputOf, type OutputTable } from "@fanfold/job";
import { MemoryBudget } from "@fanfold/records";
import { DiskSort, filesAt, inParallel, type ManifestFile, paced, requestsAtATime } from "@fanfold/stores";
import { tableRoot } from "../../output/committer.js";
import { localValues } from "../../output/delivered-outputs.js";
import { makeTemporaryFolder } from "../../output/disk/temporary-folder.js";
import type { PublishRequest } from "../../output/publish-request.js";
import { type AddAction, decodedPath } from "./actions.js";
import { MergeColumns } from "./merge-columns.js";
import { type MergeFile, MergeFiles, type NewFile } from "./merge-files.js";
import { type Changes, type Outcome, type PhaseTask, phases, storedFilesOf } from "./merge-phases.js";
import { keyOf, type Snapshot } from "./snapshot.js";

/** Each repetition takes as long as the merge, so a table that is written all the time could otherwise hold up a job for ever. */
const repetitionsMax = 10;
const memoryBytes: number = 128 * 1024 * 1024;

type FileOutcome = Extract<Outcome, { file: unknown }>;

export class TableMerge {
  readonly #request: PublishRequest;
  readonly #table: OutputTable;
  readonly #root: string;
  readonly #columns: MergeColumns;
  /** The job's rows; undefined if it has none. */
  readonly #changes: Changes | undefined;
  #outcomes: readonly FileOutcome[] = [];
  /** The paths of all files that the merge has written, as far as this worker knows. */
  readonly #written = new Set<string>();
  #repetitions = 0;

  private constructor(request: PublishRequest, table: OutputTable, outcomes: readonly Outcome[]) {
    this.#request = request;
    this.#table = table;
    this.#root = tableRoot(request.out, table.name);
    this.#columns = new MergeColumns(table.writer);
    this.#take(outcomes);
    const summary = outcomes.find((each) => "summary" in each)?.summary;
    this.#changes = summary && {
      index: 0,
      summary,
      files: this.#outcomes.map(({ file }) => file).filter(isNew),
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

  /** Returns the files that the commit after this version adds and removes. @throws `OUTPUT_CONFLICT` */
  async changeOf(snapshot: Snapshot): Promise<Record<"added" | "removed", readonly AddAction[]>> {
    if (!this.#request.force && !this.#holdsFor(snapshot)) await this.#repeat(snapshot);
    const added = this.#added.map(({ add }) => add);
    // A vacuum with a short retention deletes files that no commit lists yet.
    const files = await filesAt(this.#root);
    await inParallel(added, requestsAtATime, ({ path }) => files.stat(decodedPath(path)));
    const removed = this.#outcomes.flatMap(({ file, kept }) => (kept && !isNew(file) ? file.add : []));
    return { added, removed };
  }

  /**
   * Removes the merge's files that the table does not use. The snapshot must have the job's commit, because only then no
   * worker can commit them any more.
   */
  async removeUnused(snapshot: Snapshot): Promise<void> {
    const unused = [...this.#written].filter((path) => !snapshot.hasListed(path));
    await (await filesAt(this.#root)).remove(unused.map(decodedPath));
  }

  get #added(): readonly NewFile[] {
    return this.#outcomes.flatMap(({ file, kept }) => kept ?? (file.role === "rows" ? file : []));
  }

  #take(outcomes: readonly Outcome[]): void {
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
    const { jobId, warn } = this.#request;
    if (++this.#repetitions > repetitionsMax) {
      const message = `Other writers have changed the files with the job's keys in ${this.#root} during each of ${repetitionsMax} merges, so nothing was merged. Run the job again.`;
      throw new FanfoldError("OUTPUT_CONFLICT", message, { details: { path: this.#root } });
    }
    warn?.(
      `Another writer has changed ${this.#root}, so the rows are merged again, into version ${snapshot.version}.`,
    );
    await inTemporaryFolder(async (workDir) => {
      const place = { workDir, memory: new MemoryBudget(memoryBytes), rest: () => setImmediate() };
      const files = new MergeFiles({ root: this.#root, jobId, columns: this.#columns }, place);
      const task = {
        ...place,
        index: 0,
        partitions: 1,
        files,
        snapshot: async () => (snapshot.version < 0 ? undefined : snapshot),
      };
      const sorts: DiskSort<readonly [unknown, unknown]>[] = [];
      try {
        let groups: PhaseTask["groups"] = [[null, [this.#changes]]];
        for (const phase of [phases.files, phases.keys, phases.winners]) {
          const sort = new DiskSort<readonly [unknown, unknown]>(() => workDir);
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
        this.#take(outcomes);
      } finally {
        files.close();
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

async function inTemporaryFolder(work: (dir: string) => Promise<void>): Promise<void> {
  const dir = makeTemporaryFolder("fanfold-merge-");
  await work(dir).finally(() => rm(dir, { recursive: true, force: true }));
}
