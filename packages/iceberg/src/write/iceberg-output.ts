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
  type AfterStep,
  type CommitMeans,
  compact,
  type Destination,
  limitsLosses,
  type PublishRequest,
  type TableCommit,
  type TableOutput,
} from "@fanfold/tables";
import { Catalog, type Commit, refusal } from "../catalog/catalog.js";
import { contents } from "../format/manifests.js";
import { idOf, jsonOf } from "../format/metadata.js";
import { Table } from "../format/table.js";
import { compactedTable } from "./compaction.js";
import { type FileChange, MergedChange, WrittenChange } from "./file-changes.js";
import { commitOf, NewSnapshot } from "./new-snapshot.js";
import { checkLosses } from "./replaced-files.js";
import type { ChangedTable } from "./table-changes.js";
import { folderIn } from "./table-layout.js";
import { jobNote, latestJobsOf, TableTarget } from "./table-target.js";
import { TableUpkeep } from "./table-upkeep.js";

/** The number of conflicts in a row after which a table that has not changed is given up. */
const stuckTriesMax = 5;
const pauseMsMax = 1_000;

/** Ends a request's retries, because the table must be looked at again. */
class Overtaken extends Error {}

export class IcebergOutput implements TableOutput {
  readonly place: string;
  readonly folder: undefined;
  readonly #target: TableTarget;
  readonly #upkeep: TableUpkeep;
  /** Set once the table was seen to have the job's rows. */
  #isDone = false;

  constructor(table: OutputTable, destination: Destination) {
    this.#target = new TableTarget(table, destination);
    this.#upkeep = new TableUpkeep(table.writer.table!, this.#target.output, destination);
    this.place = this.#target.name;
  }

  check(): Promise<void> {
    return asOutput(async () => {
      const table = await this.#load();
      if (table === undefined && this.#target.options.upsert?.mode === "update")
        throw this.#target.refusal(
          "OUTPUT_UNWRITABLE",
          "does not exist, and update never inserts. Check its name, or use upsert",
        );
      this.#target.planFor(table ?? this.#planned());
      if (table !== undefined) this.#target.checkManifests(table, await table.manifestsOf(table.current));
    });
  }

  state(read: readonly string[]): ReturnType<TableOutput["state"]> {
    return asOutput(async () => {
      const table = await this.#load();
      const state = this.#target.stateIn(table);
      const mark = state && { mark: state };
      if (table === undefined) return { ...mark };
      const { current } = table;
      const snapshot = current && {
        version: Number(current["sequence-number"] ?? 0),
        snapshot: idOf(current),
      };
      return { ...mark, table: { ...this.#basisOf(folderIn(table, "data"), read), ...snapshot } };
    });
  }

  open(read: readonly string[]): ReturnType<TableOutput["open"]> {
    return asOutput(async () => {
      const table = await this.#created();
      const [layout, isVended] = [
        this.#target.planFor(table).layout,
        await Catalog.current().vends(this.place),
      ];
      const announcement = await this.#upkeep.announce(table, read.includes(catalogScheme + this.place));
      const lastJob = latestJobsOf(table).at(-1);
      const description = jsonOf({ ...layout, isVended, lastJob, announcement });
      return { table: this.#basisOf(layout.dataFolder, read), description };
    });
  }

  maintain(): Promise<void> {
    return this.#upkeep.maintain();
  }

  async begin(request: PublishRequest): Promise<TableCommit> {
    const [target, { metadataFolder, uuid }] = [this.#target, this.#target.written];
    const id = createHash("sha256").update(`${uuid} ${request.jobId}`).digest().readBigUInt64BE() >> 1n;
    let table = await asOutput(() => this.#existing());
    let [tries, stuckTries] = [0, 0];
    let own: NewSnapshot | undefined;
    /** Undefined if the job changes nothing. */
    let staged: Commit | undefined;
    /** Whether the catalog has confirmed this worker's own request. */
    let hasCommitted = false;
    this.#isDone = target.isDone(table, request);
    const change = target.options.upsert
      ? new MergedChange(target, request)
      : new WrittenChange(target, request);
    const isEmpty = !this.#isDone && (await asOutput(async () => target.needsNoCommit(table, request)));
    return {
      progress: this.#isDone ? "done" : isEmpty ? "empty" : "due",
      prepare: async (files) =>
        (await this.#unlessDone(request, () => {
          target.checkUnchanged(table);
          return change.check(table, files);
        })) ?? [],
      stage: (files) =>
        this.#unlessDone(request, async () => {
          const plan = target.checkUnchanged(table);
          const next = await change.on(table, files);
          if (own?.added !== next.added) own = new NewSnapshot(id, next.added, metadataFolder);
          staged =
            next.isEmpty && target.needsNoCommit(table, request)
              ? undefined
              : await this.#commitFor(table, plan, { ...next, own, request });
        }),
      send: (means) =>
        this.#unlessDone(request, async () => {
          const conflict = staged && (await this.#send(table, staged, means));
          hasCommitted = conflict === undefined;
          this.#isDone = hasCommitted;
          means.afterStep(`commit to ${this.place}`);
          if (conflict === undefined) return;
          await sleep(Math.random() * Math.min(pauseMsMax, 10 * 2 ** ++tries));
          const next = await this.#existing();
          stuckTries = stateOf(next) === stateOf(table) ? stuckTries + 1 : 0;
          if (stuckTries === stuckTriesMax) throw refusal(this.place, "changed", conflict);
          table = next;
          this.#isDone = this.#target.isDone(table, request);
        }).then(() => this.#isDone),
      finish: async (files, afterStep) => {
        // What cannot be removed is left to the catalog's upkeep.
        await change.cleanUp(files, hasCommitted).catch(() => undefined);
        if (hasCommitted && staged && target.options.compacts) await this.#compact(request, afterStep);
        await this.#upkeep.finish(table, request.warn, afterStep);
      },
    };
  }

  async #compact(request: PublishRequest, afterStep: AfterStep): Promise<void> {
    try {
      await compact(await compactedTable(this.place, request), afterStep);
    } catch (error) {
      const text = `The rows are committed to ${this.place}, but its compaction failed: ${(error as Error).message}`;
      request.warn?.({ code: "UPKEEP_INCOMPLETE", text });
    }
  }

  /** The catalog is not asked again, because `#unlessDone` has just done that, and it may be what has failed. */
  async isDone(): Promise<boolean> {
    return this.#isDone;
  }

  async #commitFor(
    table: Table,
    changed: ChangedTable,
    {
      own,
      replacement,
      request,
    }: Pick<FileChange, "replacement"> & { readonly own: NewSnapshot; readonly request: PublishRequest },
  ): Promise<Commit> {
    const parents = await table.manifestsOf(table.current);
    this.#target.checkManifests(table, parents);
    const notes = {
      [jobNote]: request.jobId,
      "fanfold.job-name": request.jobName,
      "engine-name": "fanfold",
      "engine-version": request.fanfoldVersion,
      ...this.#target.notesOf(table),
    };
    const next = await own.after(changed.table, parents, { replacement, notes });
    if (limitsLosses(request)) checkLosses(table, request, { added: own.added, removed: next.removed });
    const rows = next.removed.map(({ content = contents.data, record_count: count }) =>
      content === contents.data ? count : 0,
    );
    request.onReplaced?.(
      this.place,
      rows.reduce((sum, count) => sum + count, 0),
    );
    const { requirements, updates } = commitOf(table, next.snapshot, changed);
    return { requirements, updates: [...updates, ...this.#target.updatesOf(table, request.jobId, own.id)] };
  }

  /** Returns the error if the commit must be built again on a later state. */
  async #send(
    table: Table,
    commit: Commit,
    { checkIsOpen, onDoubt }: CommitMeans,
  ): Promise<Error | undefined> {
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
  async #unlessDone<T>(request: PublishRequest, work: () => Promise<T>): Promise<T | undefined> {
    if (this.#isDone) return undefined;
    return await asOutput(work).catch(async (error: unknown) => {
      const now = await this.#load().catch(() => undefined);
      this.#isDone ||= now !== undefined && this.#target.isDone(now, request);
      if (!this.#isDone) throw error;
      return undefined;
    });
  }

  /** Returns the basis of a table without snapshots. */
  #basisOf(root: string, read: readonly string[]): TableBasis {
    return { root, version: -1, isRead: read.includes(catalogScheme + this.place) };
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
    const { definition } = this.#target;
    const properties = { ...definition.properties, ...this.#upkeep.properties };
    await Catalog.current().create(this.place, { ...definition, properties });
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
