/** The files that a job adds to a table and removes from it: those of its tasks, or the result of its merge. */

import type { ManifestFile } from "@fanfold/stores";
import {
  limitsLosses,
  MergeColumns,
  mergeOf,
  type PublishRequest,
  type TableFile,
  type TableMerge,
  writerIn,
} from "@fanfold/tables";
import type { DataFile } from "../format/manifests.js";
import type { Table } from "../format/table.js";
import { dataFileOf, MergedTable, type New, removalOf, type Stored } from "./merged-table.js";
import {
  checkInPartition,
  checkLosses,
  filesReplacedBy,
  type Replacement,
  replacementOf,
} from "./replaced-files.js";
import type { TableTarget } from "./table-target.js";
import { filesOfTasks, removeTaskManifests } from "./task-manifests.js";

export interface FileChange {
  /** If it is the same list as in the last try, its manifests are used again. */
  readonly added: readonly DataFile[];
  readonly replacement: Replacement | undefined;
  /** Whether a merge has found nothing to change. */
  readonly isEmpty: boolean;
}

interface Change {
  /** Fails if the change could not be committed to this state. Returns the files of a merge, for the job's result. */
  check(table: Table, files: readonly TableFile[]): Promise<readonly ManifestFile[]>;
  on(table: Table, files: readonly TableFile[]): Promise<FileChange>;
  /** @param isOwn whether the table has the change that `on` has returned last, and not another worker's */
  cleanUp(files: readonly TableFile[], isOwn: boolean): Promise<void>;
}

export class WrittenChange implements Change {
  readonly #folder: string;
  readonly #request: PublishRequest;
  #added: readonly DataFile[] | undefined;

  constructor(target: TableTarget, request: PublishRequest) {
    this.#folder = target.written.metadataFolder;
    this.#request = request;
  }

  async check(table: Table, files: readonly TableFile[]): Promise<readonly ManifestFile[]> {
    const request = this.#request;
    if (request.partition === undefined && !limitsLosses(request)) return [];
    const { added, replacement } = await this.on(table, files);
    if (request.partition !== undefined) checkInPartition(table, request, added);
    if (limitsLosses(request))
      checkLosses(table, request, { added, removed: await filesReplacedBy(table, replacement!) });
    return [];
  }

  async on(table: Table, files: readonly TableFile[]): Promise<FileChange> {
    this.#added ??= await filesOfTasks(
      this.#folder,
      files.map(({ sha256 }) => sha256),
    );
    return {
      added: this.#added,
      replacement: replacementOf(table, this.#request, this.#added),
      isEmpty: false,
    };
  }

  cleanUp(files: readonly TableFile[]): Promise<void> {
    return removeTaskManifests(
      this.#folder,
      files.map(({ sha256 }) => sha256),
    );
  }
}

export class MergedChange implements Change {
  readonly #target: TableTarget;
  readonly #request: PublishRequest;
  #merge: TableMerge<Stored, New> | undefined;
  #table: MergedTable | undefined;

  constructor(target: TableTarget, request: PublishRequest) {
    this.#target = target;
    this.#request = request;
  }

  async check(table: Table): Promise<readonly ManifestFile[]> {
    const [merge, merged] = await this.#opened(table);
    await merge.check(merged);
    for (const warning of merge.warnings) this.#request.warn?.(warning);
    return merge.added.map(({ data: { file_path: name, file_size_in_bytes: bytes }, records, sha256 }) => ({
      name,
      bytes,
      records,
      sha256,
      stage: "reduce",
      task: 0,
      attempt: 0,
    }));
  }

  async on(table: Table): Promise<FileChange> {
    const [merge, merged] = await this.#opened(table);
    const { added, removed } = await merge.changeOf(merged);
    const replacement = replacementOf(table, this.#target.destination, []) ?? removalOf(removed);
    return { added: added.map(dataFileOf), replacement, isEmpty: merge.isEmpty };
  }

  async cleanUp(_files: readonly TableFile[], isOwn: boolean): Promise<void> {
    if (!isOwn || this.#merge === undefined) return;
    const used = new Set(this.#merge.added.map(({ data }) => data.file_path));
    await this.#table!.remove(this.#merge.written.filter(({ data }) => !used.has(data.file_path)));
  }

  async #opened(table: Table): Promise<readonly [TableMerge<Stored, New>, MergedTable]> {
    const [{ name, table: output, written }, request] = [this.#target, this.#request];
    const layout = written.whole!;
    const columns = new MergeColumns(writerIn(request, output.name, output.writer), {
      fields: layout.fields,
      partitions: [],
    });
    this.#table = new MergedTable({ name, jobId: request.jobId, columns, layout }, async () => [
      table,
      table.current,
    ]);
    this.#merge ??= await mergeOf(request, output, this.#table);
    return [this.#merge, this.#table];
  }
}
