/**
 * Commits a job's files to an Iceberg table as one snapshot.
 *
 * Each try loads the table, writes a manifest list on top of its current snapshot, and asks the catalog to take it only if that
 * snapshot is still the current one. So of all requests that build on one state, at most one lands, however late it arrives. A
 * try first looks whether the table has the job's commit, which makes it safe to repeat on any worker.
 */
import { createHash } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { catalogScheme, FanfoldError, type OutputTable, type TableBasis } from "@fanfold/job";
import { ServiceError } from "@fanfold/stores";
import {
  type CatalogOutput,
  type CommitMeans,
  type Destination,
  limitsLosses,
  type PublishRequest,
  type WinningFile,
} from "@fanfold/tables";
import { Catalog, type Commit, refusal } from "../catalog/catalog.js";
import { contents, type DataFile } from "../format/manifests.js";
import { idOf } from "../format/metadata.js";
import { Table } from "../format/table.js";
import { NewSnapshot } from "./new-snapshot.js";
import { checkInPartition, checkLosses, filesReplacedBy, replacementOf } from "./replaced-files.js";
import { folderIn } from "./table-layout.js";
import { jobNote, latestJobsOf, TableTarget } from "./table-target.js";
import { filesOfTasks, removeTaskManifests } from "./task-manifests.js";

/** Each lost race means that another writer has committed, so only a continuously written table approaches this limit. */
const triesMax = 200;
/** The number of conflicts in a row after which a table that has not changed is given up. */
const stuckTriesMax = 5;
const pauseMsMax = 1_000;

/** Ends a request's retries, because the table must be looked at again. */
class Overtaken extends Error {}

export class IcebergOutput implements CatalogOutput {
  readonly place: string;
  readonly #target: TableTarget;

  constructor(table: OutputTable, destination: Destination) {
    this.#target = new TableTarget(table, destination);
    this.place = this.#target.name;
  }

  check(): Promise<void> {
    return asOutput(async () => {
      const table = await this.#load();
      this.#target.layoutIn(table ?? this.#planned());
      if (table !== undefined) this.#target.checkManifests(table, await table.manifestsOf(table.current));
    });
  }

  state(read: readonly string[]): ReturnType<CatalogOutput["state"]> {
    return asOutput(async () => {
      const table = await this.#load();
      const state = this.#target.stateIn(table);
      const mark = state && { mark: state };
      if (table === undefined) return { ...mark };
      const snapshot = table.current && { snapshot: idOf(table.current) };
      return { ...mark, table: { ...this.#basisOf(folderIn(table, "data"), read), ...snapshot } };
    });
  }

  open(read: readonly string[]): ReturnType<CatalogOutput["open"]> {
    return asOutput(async () => {
      const table = await this.#created();
      const [layout, isVended] = [this.#target.layoutIn(table), await Catalog.current().vends(this.place)];
      const description = JSON.stringify({ ...layout, isVended, lastJob: latestJobsOf(table).at(-1) });
      return { table: this.#basisOf(layout.dataFolder, read), description };
    });
  }

  prepare(request: PublishRequest, files: readonly WinningFile[]): Promise<void> {
    return this.#unlessDone(request, async (table) => {
      this.#target.checkUnchanged(table);
      if (request.partition !== undefined) checkInPartition(table, request, await this.#filesOf(files));
      if (!limitsLosses(request)) return;
      const added = await this.#filesOf(files);
      checkLosses(table, request, {
        added,
        removed: await filesReplacedBy(table, replacementOf(table, request, added)!),
      });
    });
  }

  async commit(request: PublishRequest, files: readonly WinningFile[], means: CommitMeans): Promise<void> {
    const { metadataFolder, uuid } = this.#target.written;
    await this.#unlessDone(request, async (first) => {
      const added = await this.#filesOf(files);
      const id = createHash("sha256").update(`${uuid} ${request.jobId}`).digest().readBigUInt64BE() >> 1n;
      const snapshot = new NewSnapshot(id, added, metadataFolder);
      let [table, stuckTries] = [first, 0];
      for (let tries = 1; !this.#target.isDone(table, request); tries += 1) {
        const commit = await this.#commitFor(table, { snapshot, added, request });
        means.afterStep(`write the manifests of ${this.place}`);
        const conflict = await this.#send(table, commit, means);
        means.afterStep(`commit to ${this.place}`);
        if (conflict === undefined) return;
        await sleep(Math.random() * Math.min(pauseMsMax, 10 * 2 ** tries));
        const next = await this.#existing();
        stuckTries = stateOf(next) === stateOf(table) ? stuckTries + 1 : 0;
        if (tries === triesMax || stuckTries === stuckTriesMax)
          throw refusal(this.place, "changed", conflict);
        table = next;
      }
    });
    // What cannot be removed is left to the catalog's upkeep.
    await removeTaskManifests(
      metadataFolder,
      files.map(({ sha256 }) => sha256),
    ).catch(() => undefined);
  }

  async #commitFor(
    table: Table,
    {
      snapshot,
      added,
      request,
    }: {
      readonly snapshot: NewSnapshot;
      readonly added: readonly DataFile[];
      readonly request: PublishRequest;
    },
  ): Promise<Commit> {
    const { metadata, current } = table;
    this.#target.checkUnchanged(table);
    const parents = await table.manifestsOf(current);
    this.#target.checkManifests(table, parents);
    const notes = {
      [jobNote]: request.jobId,
      "fanfold.job-name": request.jobName,
      "engine-name": "fanfold",
      "engine-version": request.fanfoldVersion,
      ...this.#target.notesOf(table),
    };
    const next = await snapshot.after(table, parents, {
      replacement: replacementOf(table, request, added),
      notes,
    });
    if (limitsLosses(request)) checkLosses(table, request, { added, removed: next.removed });
    const rows = next.removed.map(({ content = contents.data, record_count: count }) =>
      content === contents.data ? count : 0,
    );
    request.onReplaced?.(
      this.place,
      rows.reduce((sum, count) => sum + count, 0),
    );
    const uuid = metadata["table-uuid"];
    return {
      requirements: [
        ...(uuid === undefined ? [] : [{ type: "assert-table-uuid", uuid }]),
        { type: "assert-ref-snapshot-id", ref: "main", "snapshot-id": current?.["snapshot-id"] ?? null },
        { type: "assert-current-schema-id", "current-schema-id": metadata["current-schema-id"] },
        { type: "assert-default-spec-id", "default-spec-id": metadata["default-spec-id"] },
      ],
      updates: [
        { action: "add-snapshot", snapshot: next.snapshot },
        // The branch keeps its own rules for the expiry of snapshots.
        {
          ...metadata.refs?.["main"],
          action: "set-snapshot-ref",
          "ref-name": "main",
          type: "branch",
          "snapshot-id": snapshot.id,
        },
        ...this.#target.updatesOf(table, request.jobId, snapshot.id),
      ],
    };
  }

  /** Returns the error if the commit must be built again on a later state. */
  async #send(table: Table, commit: Commit, { isJobOpen, onDoubt }: CommitMeans): Promise<Error | undefined> {
    const checkIsOpen = async (): Promise<void> => {
      if (!(await isJobOpen())) throw new Error("the job was discarded before its commit");
    };
    await checkIsOpen();
    try {
      await Catalog.current().commit(this.place, commit, async () => {
        onDoubt();
        if (stateOf(await this.#existing()) !== stateOf(table))
          throw new Overtaken("other writers commit first");
        await checkIsOpen();
      });
      return undefined;
    } catch (error) {
      if (error instanceof Overtaken) return error;
      if (!(error instanceof ServiceError)) throw error;
      // Some catalogs answer 400 if a commit to another branch has taken the sequence number.
      if (
        error.status === 409 ||
        (error.status === 400 && stateOf(await this.#existing()) !== stateOf(table))
      )
        return error;
      if (error.status < 400 || error.status >= 500) onDoubt();
      throw refusal(this.place, "changed", error);
    }
  }

  /** Ignores a failure if the table has the job's rows afterwards: an answer was lost, or another worker was faster. */
  #unlessDone(request: PublishRequest, work: (table: Table) => Promise<void>): Promise<void> {
    return asOutput(async () => {
      const table = await this.#existing();
      if (this.#target.isDone(table, request)) return;
      await work(table).catch(async (error: unknown) => {
        const now = await this.#load().catch(() => undefined);
        if (now === undefined || !this.#target.isDone(now, request)) throw error;
      });
    });
  }

  #basisOf(root: string, read: readonly string[]): TableBasis {
    return { root, version: -1, isRead: read.includes(catalogScheme + this.place) };
  }

  #filesOf(files: readonly WinningFile[]): Promise<DataFile[]> {
    return filesOfTasks(
      this.#target.written.metadataFolder,
      files.map(({ sha256 }) => sha256),
    );
  }

  #load(): Promise<Table | undefined> {
    return Catalog.current().load(this.place, { needsHistory: (table) => this.#target.needsHistory(table) });
  }

  async #existing(): Promise<Table> {
    const table = await this.#load();
    if (table === undefined) throw this.#target.conflict("was dropped while the job ran");
    return table;
  }

  /** Returns the table as the job would create it. */
  #planned(): Table {
    const { schema, "partition-spec": spec } = this.#target.definition;
    return new Table(this.place, {
      "format-version": 2,
      location: "/",
      schemas: [schema],
      "partition-specs": [spec],
    });
  }

  /** Tasks need the table's location and field ids, which the catalog chooses. Not all catalogs can stage a new table. */
  async #created(): Promise<Table> {
    const known = await this.#load();
    if (known !== undefined) return known;
    await this.check();
    await Catalog.current().create(this.place, this.#target.definition);
    return await this.#existing();
  }
}

/** Returns a text that changes with each change of the table that a commit depends on. */
function stateOf({ metadata, current }: Table): string {
  const {
    "table-uuid": uuid,
    "last-sequence-number": sequence,
    "current-schema-id": schema,
    "default-spec-id": spec,
  } = metadata;
  return [uuid, sequence, schema, spec, metadata["format-version"], current && idOf(current)].join();
}

/** The code that reads a table does not know that it is an output. */
async function asOutput<T>(work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    if (!(error instanceof FanfoldError) || !error.code.startsWith("INPUT_")) throw error;
    throw new FanfoldError("OUTPUT_UNWRITABLE", error.message, {
      details: error.details,
      cause: error.cause,
    });
  }
}
