/**
 * A job's commit to one Delta table.
 *
 * Its files are in the table under names with the job's id. The commit creates the next log file, which only one writer can do. A
 * `txn` action with the job's id records it. No file that a commit could list is ever deleted, so a worker that was presumed dead
 * cannot commit files that are gone.
 */

import { FanfoldError } from "@fanfold/job";
import {
  type Files,
  filesAt,
  inParallel,
  type ManifestFile,
  requestsAtATime,
  type StagedFile,
} from "@fanfold/stores";
import {
  type AfterStep,
  type CommitMeans,
  MergeColumns,
  mergeOf,
  type PublishRequest,
  type TableCommit,
  type TableFile,
  type TableMerge,
  writerIn,
} from "@fanfold/tables";
import { type AddAction, decodedPath, entryOf, logFolder, versionName } from "../log/actions.js";
import type { Snapshot } from "../log/snapshot.js";
import { addedFile, partitionValuesOf } from "../merge/added-file.js";
import type { MergedTable, New, Stored } from "../merge/merged-table.js";
import { layoutOf } from "../merge/table-layout.js";
import { checkTextLengths } from "../merge/text-lengths.js";
import { isCheckpointDue, writeCheckpoint } from "../upkeep/checkpoint.js";
import { rowsOf } from "./replaced-rows.js";
import type { TableTarget } from "./table-target.js";
import { checkWrittenForms } from "./upgrade-written-forms.js";

const footersAtATime = 64;

interface Change {
  readonly target: TableTarget;
  readonly snapshot: Snapshot;
  readonly request: PublishRequest;
}

/** @throws `OUTPUT_UNWRITABLE` for a store in which two jobs could both write the same version */
export async function writableLogOf(root: string): Promise<Files> {
  const log = await filesAt(`${root}/${logFolder}`);
  if (await log.canCreate()) return log;
  const message = `${root} cannot be a Delta table: its store has no conditional writes, so concurrent commits could be lost`;
  throw new FanfoldError("OUTPUT_UNWRITABLE", message, { details: { path: root } });
}

export class DeltaCommit implements TableCommit {
  readonly progress: TableCommit["progress"];
  readonly #change: Change;
  #added: readonly AddAction[] | undefined;
  /** Set if the job's rows are merged by key. */
  #merge: TableMerge<Stored, New> | undefined;
  #log: Files | undefined;
  /** The log entry for the version after the snapshot's. */
  #entry: StagedFile | undefined;

  constructor(change: Change, progress: TableCommit["progress"]) {
    this.#change = change;
    this.progress = progress;
  }

  /** Whether a merge changes no row, so that the table gets no new version. */
  get #isSkipped(): boolean {
    const { target, snapshot, request } = this.#change;
    return this.#merge?.isEmpty === true && target.needsNoCommit(snapshot, request);
  }

  async prepare(files: readonly TableFile[]): Promise<readonly ManifestFile[]> {
    const { target, snapshot, request } = this.#change;
    target.checkPartition(files.map(({ name }) => name));
    await target.checkLosses(
      snapshot,
      files.map(({ name, records }) => ({
        partitionValues: partitionValuesOf(name, target.partitions, target.forms),
        rows: records,
      })),
    );
    if (!target.isMerged) return [];
    const table = await mergedTable(this.#change);
    const merge = await mergeOf(request, target.table, table);
    await merge.check(table);
    for (const warning of merge.warnings) request.warn?.(warning);
    return merge.added.map(({ add, records, sha256 }) => {
      const name = `${target.table.name}/${decodedPath(add.path)}`;
      return { name, bytes: add.size, records, sha256, stage: "reduce", task: 0, attempt: 0 };
    });
  }

  async stage(files: readonly TableFile[]): Promise<void> {
    const { target, snapshot, request } = this.#change;
    this.#added ??= await this.#checked(
      await inParallel(files, footersAtATime, ({ name }) =>
        addedFile(target.root, name.slice(target.prefix.length), target.partitions, target.forms),
      ),
    );
    this.#log ??= await writableLogOf(target.root);
    await target.check(snapshot);
    target.checkForms(snapshot);
    await target.checkLosses(
      snapshot,
      this.#added.map((file) => ({ ...file, rows: rowsOf(file) })),
    );
    const change = target.isMerged ? await this.#merged() : { added: this.#added, removed: [] };
    const actions = target.actions(snapshot, change, request);
    this.#entry = await this.#log.stage(entryOf(actions));
  }

  async send({ onDoubt, afterStep }: CommitMeans): Promise<boolean> {
    const { target, snapshot, request } = this.#change;
    if (this.#isSkipped) return true;
    const version = snapshot.version + 1;
    await this.#entry!.create(`${versionName(version)}.json`, onDoubt);
    await this.discard();
    afterStep(`write version ${version} of ${snapshot.root}`);
    // Read only up to the version that was just written, so that its checkpoint is written even if other
    // writers have committed since.
    await snapshot.update(version).catch(unlessAbsent);
    if (await target.isDone(snapshot, request)) return true;
    await snapshot.update();
    return target.isDone(snapshot, request);
  }

  async discard(): Promise<void> {
    await this.#entry?.discard();
    this.#entry = undefined;
  }

  /** Removes the unused files of a merge, writes a checkpoint if one is due, and compacts and vacuums if the job asks for that. */
  async finish(_files: readonly TableFile[], afterStep: AfterStep): Promise<void> {
    if (this.progress === "done") return;
    const [{ target, snapshot, request }, isSkipped] = [this.#change, this.#isSkipped];
    const options = target.table.writer.table!;
    // What cannot be removed is left to a vacuum.
    if (isSkipped || target.hasCommit(snapshot, request.jobId))
      await this.#removeUnused().catch(() => undefined);
    if (!isSkipped && isCheckpointDue(snapshot)) {
      await writeCheckpoint(snapshot, this.#log!, options.vacuumMs).catch((error: Error) =>
        request.warn?.({
          code: "UPKEEP_INCOMPLETE",
          text: `version ${snapshot.version} of ${snapshot.root} is committed, but its checkpoint could not be written: ${error.message}`,
        }),
      );
      afterStep(`write a checkpoint of ${snapshot.root}`);
    }
    if (!options.compacts && options.vacuumMs === undefined) return;
    const { keepUp, vacuumIdle } = await import("../upkeep/upkeep.js");
    if (!isSkipped) await keepUp(snapshot, options, request, afterStep);
    else if (options.vacuumMs !== undefined) await vacuumIdle(target.root, options.vacuumMs, request.warn);
  }

  async #merged(): Promise<Record<"added" | "removed", readonly AddAction[]>> {
    const [{ target, request }, table] = [this.#change, await mergedTable(this.#change)];
    this.#merge ??= await mergeOf(request, target.table, table);
    const { added, removed } = await this.#merge.changeOf(table);
    // A vacuum with a short retention deletes files that no commit lists yet.
    const files = await filesAt(target.root);
    await inParallel(added, requestsAtATime, ({ add }) => files.stat(decodedPath(add.path)));
    return {
      added: await this.#checked(added.map(({ add }) => add)),
      removed: removed.map(({ add }) => add),
    };
  }

  /** The snapshot must have the job's commit, or the merge must be empty, because only then no worker can commit its other files. */
  async #removeUnused(): Promise<void> {
    if (this.#merge === undefined) return;
    const { snapshot } = this.#change;
    const unused = this.#merge.written.filter(({ add }) => !snapshot.hasListed(add.path));
    await (await filesAt(snapshot.root)).remove(unused.map(({ add }) => decodedPath(add.path)));
  }

  async #checked(added: readonly AddAction[]): Promise<readonly AddAction[]> {
    const { target, snapshot } = this.#change;
    await checkWrittenForms(target.root, target.forms, added);
    if (!target.replacesColumns(snapshot)) await checkTextLengths(snapshot, added);
    return added;
  }
}

async function mergedTable({ target: { root, table }, snapshot, request }: Change): Promise<MergedTable> {
  const writer = writerIn(request, table.name, table.writer);
  const columns = new MergeColumns(writer, layoutOf(writer, snapshot));
  const { MergedTable } = await import("../merge/merged-table.js");
  return new MergedTable({ root, jobId: request.jobId, columns }, async () =>
    snapshot.version < 0 ? undefined : snapshot,
  );
}

/**
 * Rethrows an error unless it says that a log version is missing. That can happen after a write, because a
 * store may reject both of two simultaneous writers.
 */
function unlessAbsent(error: unknown): void {
  if (!(error instanceof FanfoldError) || error.code !== "INPUT_NOT_FOUND") throw error;
}
