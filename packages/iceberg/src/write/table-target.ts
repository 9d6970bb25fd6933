/**
 * An Iceberg table that a job writes: checks that the job may write a state of it, and keeps the job's records in its properties.
 * Those change only together with a snapshot, and unlike a snapshot's summary, they never expire.
 */
import {
  type ColumnSpec,
  FanfoldError,
  type MarkStep,
  markAfter,
  markConflict,
  markOutcome,
  markStepOf,
  type OutputMark,
  type OutputTable,
  type TableKind,
  withFlags,
} from "@fanfold/job";
import { changesNoRow, type Destination, descriptionIn, type PublishRequest } from "@fanfold/tables";
import { hasLiveFiles, type Manifest } from "../format/manifests.js";
import { idOf, jsonOf, schemaOf, snapshotsAfter } from "../format/metadata.js";
import type { Table } from "../format/table.js";
import { Misfit } from "./column-fit.js";
import { invalid, type NewTable, newTableOf, partitionFieldsOf } from "./new-table.js";
import { checkOneSpec, statedPartition } from "./replaced-files.js";
import { type ChangedTable, unchanged, withAddedColumns, withOwnColumns } from "./table-changes.js";
import { layoutIn, layoutOf, type TableLayout } from "./table-layout.js";
import { forgetsNote, isCurrentMark, markIn, markNote, markText } from "./table-marks.js";

const jobsProperty = "fanfold.jobs";
const oncePrefix = "fanfold.once.";
/** The latest jobs are known even if their snapshots have expired. An earlier one has ended, or its snapshot is still there. */
const jobsKept = 100;
export const jobNote = "fanfold.job-id";

type Plan = ChangedTable & { readonly layout: TableLayout };

export class TableTarget {
  readonly name: string;
  readonly output: string;
  readonly destination: Destination;
  readonly table: OutputTable;
  readonly options: TableKind;
  readonly #fields: readonly ColumnSpec[];
  readonly #partitionBy: readonly string[] | undefined;
  readonly #step: MarkStep | undefined;

  /** @throws `JOB_INVALID` */
  constructor(output: OutputTable, destination: Destination) {
    const { name = "part", writer } = output;
    const { name: table, partitionBy, snapshot } = writer.table!;
    this.#fields = (writer.kind === "parquet" && writer.fields) || [];
    if (table === undefined || this.#fields.length === 0)
      throw invalid("name the table and declare the columns to write, as in iceberg({ table, fields })");
    if (snapshot !== undefined) throw invalid("snapshot is only for reading");
    if (writer.folders !== undefined) throw invalid("it takes partitionBy in place of inFolders()");
    this.name = table;
    this.output = name;
    this.table = output;
    this.options = writer.table!;
    // An update or a sync itself says which rows stay.
    this.destination =
      this.options.upsert?.mode === undefined
        ? destination
        : { ...destination, force: false, mode: "append" };
    this.#partitionBy = partitionBy;
    this.#step = markStepOf(destination, name);
  }

  /** @throws `JOB_INVALID` */
  get definition(): NewTable {
    return newTableOf(this.#fields, this.#partitionBy);
  }

  /** The layout with which the job's tasks were told to write. */
  get written(): TableLayout {
    const { isVended: _, ...layout } = layoutIn(descriptionIn(this.destination, this.output)!);
    return layout;
  }

  /** Whether the job's checks need more snapshots than the table's current one. */
  needsHistory(table: Table): boolean {
    const { once, loading } = this.destination;
    if ((once ?? loading) !== undefined && !isCurrentMark(table.metadata, this.#markProperty)) return true;
    const description = descriptionIn(this.destination, this.output);
    if (description === undefined) return false;
    // While the list has the job that was its last before this one began, it has all later ones.
    if (!latestJobsOf(table).includes(JSON.parse(description).lastJob)) return true;
    const read = this.destination.basis?.tables.find(
      ({ root, isRead }) => isRead && root === this.written.dataFolder,
    );
    return read !== undefined && read.snapshot !== (table.current && idOf(table.current));
  }

  get replacesPartitions(): boolean {
    return this.destination.mode === "replace-partitions" && !this.destination.force;
  }

  /** Returns the job's mark and those of other jobs, if it has a load or a key. */
  stateIn(table: Table | undefined): OutputMark | undefined {
    if ((this.destination.once ?? this.destination.loading) === undefined) return undefined;
    if (table === undefined) return { place: this.name, mark: 0 };
    const [mark, [prefix, suffix], { metadata, current }] = [this.#markIn(table), this.#affixes, table];
    const others = (mark ? [] : Object.keys(metadata.properties)).flatMap((property) => {
      const name = property.slice(prefix.length, property.length - suffix.length);
      const isOther =
        property === prefix + name + suffix && !name.includes(" ") && property !== this.#markProperty;
      const other = isOther && this.#markIn(table, property);
      return other ? [[name, other] as const] : [];
    });
    const hasRows = current !== undefined && current.summary?.["total-records"] !== "0";
    const unmarked = !mark && hasRows && { unmarked: metadata["table-uuid"] ?? "" };
    return {
      place: this.name,
      mark: mark ?? 0,
      others,
      ...unmarked,
      ...(mark === undefined && { isUnknown: true }),
    };
  }

  /** Whether the table has the job's rows, or those that another run has made of the same new files or key, which it reports. */
  isDone(table: Table, { jobId, onAlreadyLoaded }: PublishRequest): boolean {
    if (hasCommit(table, jobId)) return true;
    const isLoaded = this.#outcomeIn(table) === "skip";
    if (isLoaded) onAlreadyLoaded?.(this.output);
    return isLoaded;
  }

  /** Returns the entries of the snapshot's summary by which a mark is found after a rollback. */
  notesOf(table: Table): Record<string, string> {
    const mark = markAfter(this.#step);
    return {
      ...(mark !== undefined && {
        [this.#markProperty]: markNote(this.#markIn(table) || (this.#step!.adopted ?? 0), mark),
      }),
      ...(this.destination.force && { [forgetsNote]: "true" }),
    };
  }

  /** Returns the updates of the properties that belong to the job's snapshot. */
  updatesOf({ metadata }: Table, jobId: string, snapshotId: bigint): object[] {
    const [{ properties }, { force }, mark] = [metadata, this.destination, markAfter(this.#step)];
    const jobs = [...(properties[jobsProperty]?.split(",") ?? []), jobId].slice(-jobsKept);
    const sequence = metadata["format-version"] === 1 ? 0 : (metadata["last-sequence-number"] ?? 0) + 1;
    const updates = {
      [jobsProperty]: jobs.join(),
      ...(mark !== undefined && { [this.#markProperty]: markText(mark, { id: snapshotId, sequence }) }),
    };
    const removals = Object.keys(properties).filter(
      (name) => force && name.startsWith(oncePrefix) && !(name in updates),
    );
    return [
      { action: "set-properties", updates },
      ...(removals.length === 0 ? [] : [{ action: "remove-properties", removals }]),
    ];
  }

  /** Whether an update or a sync has nothing to record. */
  needsNoCommit(table: Table, request: PublishRequest): boolean {
    return (
      changesNoRow(this.table, request) &&
      this.#step === undefined &&
      this.planFor(table, "OUTPUT_CONFLICT").updates.length === 0
    );
  }

  /**
   * Returns the table with the columns and partitions that the job's commit gives it, and how the job must write them.
   *
   * @throws `OUTPUT_EXISTS` if the job may not write to the table, `INPUT_UNSUPPORTED` if Fanfold cannot, `USAGE`
   */
  planFor(table: Table, ifMisfit: "OUTPUT_EXISTS" | "OUTPUT_CONFLICT" = "OUTPUT_EXISTS"): Plan {
    const [{ force, mode }, { addColumns, upsert }] = [this.destination, this.options];
    if (!force && mode === undefined && table.current !== undefined)
      throw this.refusal(
        "OUTPUT_EXISTS",
        upsert
          ? withFlags`already exists. To merge into it, use --mode append. To replace its rows, use --force`
          : withFlags`already exists. To add to it, use --mode append or --mode replace-partitions. To replace its rows, use --force`,
      );
    const changes = [
      () => (addColumns ? withAddedColumns(table, this.#fields) : unchanged(table)),
      ...(force ? [() => withOwnColumns(table, this.#fields, this.#partitionBy)] : []),
    ];
    let problem = "";
    for (const change of changes)
      try {
        const changed = change();
        const layout = layoutOf(changed.table, this.#fields, upsert);
        this.#checkPartitioning(changed.table);
        statedPartition(changed.table, this.destination);
        return { ...changed, layout };
      } catch (error) {
        if (!(error instanceof Misfit)) throw error;
        problem = error.message;
      }
    const adding =
      problem.startsWith("has no column") &&
      (addColumns ? '. Only a column with "?" can be added' : ". addColumns: true adds optional columns");
    throw this.refusal(
      ifMisfit,
      `${problem}. Change the job, alter the table, or write another one${adding || ""}`,
    );
  }

  /** @throws `INPUT_UNSUPPORTED` if the job's snapshot could not follow the one with these manifests */
  checkManifests(table: Table, manifests: readonly Manifest[]): void {
    if (this.replacesPartitions) checkOneSpec(table, manifests);
    const lacksCounts = (each: Manifest): boolean =>
      typeof each.added_rows_count !== "number" || typeof each.deleted_files_count !== "number";
    if (table.metadata["format-version"] > 1 && manifests.filter(hasLiveFiles).some(lacksCounts))
      throw table.unsupported("a manifest list of version 1 without counts", "Rewrite its manifests first.");
  }

  /** Like `planFor`. @throws also `OUTPUT_CONFLICT` if the job's rows depend on an earlier state */
  checkUnchanged(table: Table): Plan {
    const { basis } = this.destination;
    const { written } = this;
    if (table.metadata["table-uuid"] !== written.uuid)
      throw this.conflict("was dropped and made anew since the job began");
    if (this.#outcomeIn(table) === "conflict") throw markConflict(this.#step!, this.name);
    const read = basis?.tables.find(({ root, isRead }) => isRead && root === written.dataFolder);
    const later = read
      ? snapshotsAfter(
          table.metadata,
          read.snapshot === undefined ? undefined : { id: read.snapshot },
          table.current,
        )
      : [];
    // A compaction changes no rows.
    if (later?.every(({ summary }) => summary?.["operation"] === "replace") !== true)
      throw this.conflict("has changed since the job read it");
    const partsOf = ({ fields, forms, specId, partitions, defaults, whole }: TableLayout): string =>
      jsonOf([fields, forms, specId, partitions, defaults ?? [], whole ? partsOf(whole) : ""]);
    const plan = this.planFor(table, "OUTPUT_CONFLICT");
    if (partsOf(plan.layout) !== partsOf(written))
      throw this.conflict("has other columns or partitions than when the job began");
    return plan;
  }

  refusal(code: "OUTPUT_UNWRITABLE" | "OUTPUT_EXISTS" | "OUTPUT_CONFLICT", reason: string): FanfoldError {
    return new FanfoldError(code, `The Iceberg table ${this.name} ${reason}.`, {
      details: { path: this.name },
    });
  }

  conflict(reason: string): FanfoldError {
    return this.refusal(
      "OUTPUT_CONFLICT",
      `${reason}, so the job's rows were not written. Run the job again`,
    );
  }

  /** The texts before and after a job's name in the name of its mark's property. */
  get #affixes(): readonly [string, string] {
    const { once } = this.destination;
    return once ? [oncePrefix, ` ${once.key}`] : ["fanfold.load.", ""];
  }

  get #markProperty(): string {
    const { once, loading } = this.destination;
    return this.#affixes.join((once ?? loading)?.name);
  }

  #markIn({ metadata }: Table, property: string = this.#markProperty): number | undefined {
    return markIn(metadata, property, this.destination.once !== undefined);
  }

  #outcomeIn(table: Table): ReturnType<typeof markOutcome> | undefined {
    return this.#step && markOutcome(this.#step, this.#markIn(table) ?? 0);
  }

  #checkPartitioning(table: Table): void {
    if (this.#partitionBy === undefined) return;
    const stored = table.partitioning().spec.fields.filter(({ transform }) => transform !== "void");
    const own = partitionFieldsOf(this.#partitionBy, schemaOf(table.metadata).fields);
    const textOf = (fields: typeof own): string =>
      String(fields.map((each) => `${each.transform} ${each["source-id"]}`));
    if (textOf(stored) === textOf(own)) return;
    const names = stored.map(({ name, transform }) =>
      transform === "identity" ? name : `${name} (${transform})`,
    );
    throw new Misfit(
      `is partitioned by ${names.join(", ") || "nothing"}, but the job's partitionBy is ${JSON.stringify(this.#partitionBy)}`,
    );
  }
}

export function latestJobsOf({ metadata }: Table): readonly string[] {
  return metadata.properties[jobsProperty]?.split(",") ?? [];
}

export function hasCommit({ metadata }: Table, jobId: string): boolean {
  return (
    metadata.properties[jobsProperty]?.split(",").includes(jobId) === true ||
    metadata.snapshots.some(({ summary }) => summary?.[jobNote] === jobId)
  );
}
