/** A job's commit to one Delta table. */

import { FanfoldError } from "@fanfold/job";
import { type Files, filesAt, inParallel, type StagedFile } from "@fanfold/stores";
import type { AfterStep, PublishRequest } from "@fanfold/tables";
import { type AddAction, entryOf, logFolder, versionName } from "./actions.js";
import { addedFile } from "./added-file.js";
import { isCheckpointDue, writeCheckpoint } from "./checkpoint.js";
import { rowsOf } from "./replaced-rows.js";
import type { Snapshot } from "./snapshot.js";
import type { TableMerge } from "./table-merge.js";
import type { TableTarget } from "./table-target.js";
import { checkTextLengths } from "./text-lengths.js";
import { checkWrittenForms } from "./written-forms.js";

const footersAtATime = 64;
/**
 * The maximum number of tries to commit. Each lost race means that another writer has committed, so only a
 * continuously written table approaches this limit.
 */
const triesMax = 200;

interface Change {
  readonly target: TableTarget;
  readonly snapshot: Snapshot;
  /** The paths of the job's files in the table. */
  readonly names: readonly string[];
  readonly request: PublishRequest;
  /** Set in place of `names` if the job's rows are merged by key. */
  readonly merge: TableMerge | undefined;
}

/** @throws `OUTPUT_UNWRITABLE` for a store in which two jobs could both write the same version */
export async function writableLogOf(root: string): Promise<Files> {
  const log = await filesAt(`${root}/${logFolder}`);
  if (await log.canCreate()) return log;
  const message = `${root} cannot be a Delta table: its store has no conditional writes, so concurrent commits could be lost`;
  throw new FanfoldError("OUTPUT_UNWRITABLE", message, { details: { path: root } });
}

export class TableCommit {
  readonly #change: Change;
  readonly #added: readonly AddAction[];
  readonly #log: Files;
  /** The log entry for the version after the snapshot's. */
  #entry: StagedFile | undefined;

  private constructor(change: Change, added: readonly AddAction[], log: Files) {
    this.#change = change;
    this.#added = added;
    this.#log = log;
  }

  /** Checks the job's files, and prepares the log entry without changing the table. The caller must `discard` the result. */
  static async staged(change: Change): Promise<TableCommit> {
    const { root, partitions, forms } = change.target;
    const added = await inParallel(change.names, footersAtATime, (name) =>
      addedFile(root, name, partitions, forms),
    );
    await checkWrittenForms(root, forms, added);
    await checkTextLengths(change.snapshot, added);
    const commit = new TableCommit(change, added, await writableLogOf(root));
    commit.#entry = await commit.#stage();
    return commit;
  }

  /** Whether the table already has the job's rows, and so gets no new version. */
  get #isSkipped(): boolean {
    const { target, snapshot, request, merge } = this.#change;
    return merge?.isEmpty === true && target.needsNoCommit(snapshot, request);
  }

  /** Creates the next version. A writer that loses the race for it reads the new commits, and tries again. */
  async write(
    isJobOpen: () => Promise<boolean>,
    afterStep: AfterStep,
    onDoubt: (root: string) => void,
  ): Promise<void> {
    const { target, snapshot, request } = this.#change;
    if (this.#isSkipped) return;
    const isCommitted = (): Promise<boolean> => target.isDone(snapshot, request);
    for (let tries = 0; !(await isCommitted()); tries += 1) {
      if (tries === triesMax) throw new Error(`other writers committed first ${triesMax} times`);
      this.#entry ??= await this.#stage();
      if (!(await isJobOpen())) throw new Error("the job was discarded before its commit");
      const version = snapshot.version + 1;
      await this.#entry.create(`${versionName(version)}.json`, () => onDoubt(snapshot.root));
      await this.discard();
      afterStep(`write version ${version} of ${snapshot.root}`);
      // Read only up to the version that was just written, so that its checkpoint is written even if other
      // writers have committed since.
      await snapshot.update(version).catch(unlessAbsent);
      if (!(await isCommitted())) await snapshot.update();
    }
  }

  async discard(): Promise<void> {
    await this.#entry?.discard();
    this.#entry = undefined;
  }

  /** Does what is optional after the commit: removes the unused files of a merge, and writes a checkpoint if one is due. */
  async finish(afterStep: AfterStep): Promise<void> {
    const { target, snapshot, request, merge } = this.#change;
    // What cannot be removed is left to a vacuum.
    if (target.hasCommit(snapshot, request.jobId)) await merge?.removeUnused(snapshot).catch(() => undefined);
    if (this.#isSkipped || !isCheckpointDue(snapshot)) return;
    await writeCheckpoint(snapshot, this.#log, target.table.writer.table!.vacuumMs).catch((error: Error) =>
      request.warn?.({
        code: "UPKEEP_INCOMPLETE",
        text: `version ${snapshot.version} of ${snapshot.root} is committed, but its checkpoint could not be written: ${error.message}`,
      }),
    );
    afterStep(`write a checkpoint of ${snapshot.root}`);
  }

  /** Removes the files of a merge without a commit. While the job's staging exists, another try may need them to merge again. */
  async removeSkipped(): Promise<void> {
    if (this.#isSkipped) await this.#change.merge!.removeUnused(this.#change.snapshot).catch(() => undefined);
  }

  /** Compacts and vacuums the table, if the job asks for that. */
  async keepUp(afterStep: AfterStep): Promise<void> {
    const { target, snapshot, request } = this.#change;
    const options = target.table.writer.table!;
    if (!options.compacts && options.vacuumMs === undefined) return;
    const { keepUp, vacuumIdle } = await import("./upkeep.js");
    if (!this.#isSkipped) await keepUp(snapshot, options, request, afterStep);
    else if (options.vacuumMs !== undefined) await vacuumIdle(target.root, options.vacuumMs, request.warn);
  }

  async #stage(): Promise<StagedFile> {
    const { target, snapshot, request, merge } = this.#change;
    await target.check(snapshot);
    target.checkForms(snapshot);
    await target.checkLosses(
      snapshot,
      this.#added.map((file) => ({ ...file, rows: rowsOf(file) })),
    );
    const files = (await merge?.changeOf(snapshot)) ?? { added: this.#added, removed: [] };
    if (merge !== undefined) {
      await checkWrittenForms(target.root, target.forms, files.added);
      await checkTextLengths(snapshot, files.added);
    }
    return this.#log.stage(entryOf(target.actions(snapshot, files, request)));
  }
}

/**
 * Rethrows an error unless it says that a log version is missing. That can happen after a write, because a
 * store may reject both of two simultaneous writers.
 */
function unlessAbsent(error: unknown): void {
  if (!(error instanceof FanfoldError) || error.code !== "INPUT_NOT_FOUND") throw error;
}
