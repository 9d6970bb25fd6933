/**
 * A Delta table that a job writes: checks that the job's rows fit it, and builds the actions that add them.
 */

import { randomUUID } from "node:crypto";
import type { StoredForm } from "@fanfold/formats";
import {
  type ColumnSpec,
  columnTypeText,
  FanfoldError,
  leavesOf,
  type MarkStep,
  type MergeMode,
  markAfter,
  markConflict,
  markOutcome,
  markStepOf,
  nestingOf,
  type OutputMark,
  type OutputTable,
  type TableKind,
  withFlags,
} from "@fanfold/job";
import { visibleFilesBelow } from "@fanfold/stores";
import {
  changesNoRow,
  type Destination,
  formsIn,
  limitsLosses,
  outsideError,
  type PublishRequest,
  tableRoot,
} from "@fanfold/tables";
import { type Action, type AddAction, removalOf } from "../log/actions.js";
import { lacksToWrite, mappingOf } from "../log/features.js";
import { checkTableOwner, hasChangedSince } from "../log/own-table.js";
import type { Snapshot } from "../log/snapshot.js";
import { transactionOf } from "../log/table-jobs.js";
import { canCopy } from "../merge/table-layout.js";
import { withAddedFields } from "../schema/added-columns.js";
import { fitsType, formsOf } from "../schema/column-fit.js";
import {
  columnsOf,
  type LoggedField,
  loggedFieldOf,
  nullableParts,
  typeText,
} from "../schema/delta-schema.js";
import { inUtc } from "../schema/partition-zones.js";
import { PartitionFilter } from "./partition-filter.js";
import { ReplacedPartitions, rowsOf, type WrittenFile } from "./replaced-rows.js";
import { markIn } from "./restored-marks.js";

/** Matches the files that a job leaves if it is killed during a table's first commit. No log lists them. */
const leftFile = /(^|\/)part-[\w-]+-\d{5,}\.parquet$/;

const oncePrefix = "fanfold-once-";
const loadPrefix = "fanfold-load-";

export class TableTarget {
  /** The prefix of the table's files, relative to the output folder. */
  readonly prefix: string;
  readonly root: string;
  readonly table: OutputTable;
  readonly partitions: readonly ColumnSpec[];
  /** The columns that the job's tasks were told to write; undefined if those are the declared ones. */
  readonly forms: readonly StoredForm[] | undefined;
  readonly #declared: readonly ColumnSpec[];
  readonly #fields: readonly LoggedField[];
  readonly #destination: Destination;
  readonly #options: TableKind;
  readonly #stated: PartitionFilter | undefined;
  readonly #step: MarkStep | undefined;
  /** The job's mark in the version that was last asked about. */
  #mark: { readonly version: number; readonly mark: number | undefined } | undefined;

  /** @throws `JOB_INVALID` for columns that a Delta table cannot have */
  constructor(table: OutputTable, destination: Destination) {
    const { name, writer } = table;
    this.table = table;
    const fields = (writer.kind === "parquet" && writer.fields) || [];
    this.prefix = name === undefined ? "" : `${name}/`;
    this.root = tableRoot(destination.out, name);
    this.partitions = (writer.folders?.names ?? []).map(
      (column) => fields.find((field) => field.name === column)!,
    );
    this.#options = writer.table!;
    // An update or a sync itself says which rows stay.
    this.#destination =
      this.#options.upsert?.mode === undefined
        ? destination
        : { ...destination, force: false, mode: "append" };
    const problem = problemOf(fields, this.partitions);
    if (problem !== undefined) throw new FanfoldError("JOB_INVALID", `delta(): ${problem}`);
    this.forms = formsIn(destination, name);
    this.#declared = fields;
    this.#step = markStepOf(destination, name);
    this.#fields = fields.map((field) => loggedFieldOf(field)!);
    this.#stated = destination.partition && new PartitionFilter(destination.partition, this.#fields);
  }

  get isMerged(): boolean {
    return this.#options.upsert !== undefined;
  }

  /** Returns the job's mark in this version, and those of other jobs. */
  async stateIn(snapshot: Snapshot): Promise<OutputMark> {
    const [mark, [prefix, suffix]] = [await this.#markIn(snapshot), this.#affixes];
    const others: (readonly [string, number])[] = [];
    for (const { appId } of mark ? [] : snapshot.transactions()) {
      const name = appId.slice(prefix.length, appId.length - suffix.length);
      if (appId !== prefix + name + suffix || name.includes(" ") || appId === this.#loadTransaction) continue;
      const other = await markIn(snapshot, appId);
      if (other) others.push([name, other]);
    }
    const unmarked = !mark && snapshot.files.size > 0 && { unmarked: snapshot.metadata!.id };
    return {
      place: this.root,
      mark: mark ?? 0,
      others,
      ...unmarked,
      ...(mark === undefined && { isUnknown: true }),
    };
  }

  hasCommit(snapshot: Snapshot, jobId: string): boolean {
    return snapshot.hasTransaction(transactionOf(jobId));
  }

  /** Whether the table has the job's rows, or those that another run has made of the same new files, which it reports. */
  async isDone(snapshot: Snapshot, { jobId, onAlreadyLoaded }: PublishRequest): Promise<boolean> {
    if (this.hasCommit(snapshot, jobId)) return true;
    const isLoaded = (await this.#outcomeIn(snapshot)) === "skip";
    if (isLoaded) onAlreadyLoaded?.(this.table.name ?? "part");
    return isLoaded;
  }

  /** Whether an update or a sync has nothing to record. */
  needsNoCommit(snapshot: Snapshot, request: PublishRequest): boolean {
    return (
      changesNoRow(this.table, request) &&
      this.#step === undefined &&
      snapshot.version >= 0 &&
      this.#schemaChange(snapshot).length === 0
    );
  }

  /**
   * @throws `OUTPUT_EXISTS` if the job may not write to this version of the table, `OUTPUT_UNWRITABLE` if Fanfold cannot,
   * `OUTPUT_CONFLICT` if the job's rows depend on an earlier version
   */
  async check(snapshot: Snapshot): Promise<void> {
    const { basis, owner } = this.#destination;
    const isMapped = snapshot.version >= 0 && mappingOf(snapshot) !== "none";
    const problem = problemOfNames(
      this.#declared.map((field) => [field.name, field]),
      isMapped,
    );
    if (problem !== undefined) throw new FanfoldError("JOB_INVALID", `delta(): ${problem}`);
    await checkTableOwner(snapshot, owner);
    if (basis !== undefined && (await this.#outcomeIn(snapshot)) === "conflict")
      throw markConflict(this.#step!, this.root);
    const read = this.#readVersion;
    if (read !== undefined && (await hasChangedSince(read, snapshot)))
      throw this.#refusal(
        "OUTPUT_CONFLICT",
        `has changed since the job read its version ${read}, so the job's rows may be out of date, and were not written. Run the job again`,
      );
    if (snapshot.version >= 0) this.#checkVersion(snapshot);
    else if (this.#mergeMode === "update")
      throw this.#refusal(
        "OUTPUT_UNWRITABLE",
        "does not exist, and update never inserts. Check the path, or use upsert",
      );
  }

  /** Whether the job replaces all rows by ones that do not fit this version, which therefore gets the job's columns and partitioning. */
  replacesColumns(snapshot: Snapshot): boolean {
    return (
      this.#destination.force &&
      snapshot.version >= 0 &&
      mappingOf(snapshot) === "none" &&
      this.#differenceFrom(snapshot) !== undefined
    );
  }

  /** Returns the columns that tasks must write for this version; undefined if those are the declared ones. */
  formsIn(snapshot: Snapshot): readonly StoredForm[] | undefined {
    return this.replacesColumns(snapshot) ? undefined : formsOf(snapshot, this.table.writer);
  }

  /** @throws `OUTPUT_CONFLICT` if this version stores the columns in another way than the job's tasks have written them */
  checkForms(snapshot: Snapshot): void {
    if (JSON.stringify(this.formsIn(snapshot)) === JSON.stringify(this.forms)) return;
    throw this.#refusal(
      "OUTPUT_CONFLICT",
      "has other columns than when the job began, so the job's rows were not written. Run the job again",
    );
  }

  get #mergeMode(): MergeMode {
    return this.#options.upsert?.mode ?? "upsert";
  }

  /** The texts before and after a job's name in the id of its mark's transaction. */
  get #affixes(): readonly [string, string] {
    const { once } = this.#destination;
    return once ? [oncePrefix, ` ${once.key}`] : [loadPrefix, ""];
  }

  get #loadTransaction(): string {
    const { once, loading } = this.#destination;
    return this.#affixes.join((once ?? loading)?.name);
  }

  async #markIn(snapshot: Snapshot): Promise<number | undefined> {
    const { version } = snapshot;
    if (this.#mark?.version !== version)
      this.#mark = { version, mark: await markIn(snapshot, this.#loadTransaction) };
    return this.#mark.mark;
  }

  async #outcomeIn(snapshot: Snapshot): Promise<ReturnType<typeof markOutcome> | undefined> {
    return this.#step && markOutcome(this.#step, (await this.#markIn(snapshot)) ?? 0);
  }

  get #readVersion(): number | undefined {
    return this.#destination.basis?.tables.find(({ root, isRead }) => isRead && root === this.root)?.version;
  }

  #checkVersion(snapshot: Snapshot): void {
    const { force, mode, loading, once } = this.#destination;
    const setting = (name: string): string | undefined =>
      snapshot.metadata!.configuration?.[name]?.toLowerCase();
    if (!force && mode === undefined)
      throw this.#refusal(
        "OUTPUT_EXISTS",
        this.isMerged
          ? withFlags`already exists. To merge into it, use --mode append. To replace its rows, use --force`
          : withFlags`already exists. To add to it, use --mode append or --mode replace-partitions. To replace its rows, use --force`,
      );
    const lacking = lacksToWrite(snapshot);
    if (lacking !== undefined)
      throw this.#refusal("OUTPUT_UNWRITABLE", `has ${lacking}, which Fanfold cannot write`);
    if (this.isMerged && setting("delta.enableChangeDataFeed") === "true")
      throw this.#refusal(
        "OUTPUT_UNWRITABLE",
        `has the feature changeDataFeed, whose change files Fanfold cannot write, so it takes no ${this.#mergeMode}`,
      );
    if ((loading ?? once) !== undefined && setting("delta.setTransactionRetentionDuration") !== undefined)
      throw this.#refusal(
        "OUTPUT_UNWRITABLE",
        `has the property delta.setTransactionRetentionDuration, so it may forget which ${once ? "keys it has" : "files newFiles() has loaded"}. Unset that property`,
      );
    if ((mode !== "append" || this.isMerged) && setting("delta.appendOnly") === "true")
      throw this.#refusal(
        "OUTPUT_UNWRITABLE",
        withFlags`has the feature appendOnly, so it can only be written with --mode append, and without ${this.#mergeMode}`,
      );
    const unfit = this.#mergeMode === "update" && columnsOf(snapshot).find((column) => !canCopy(column));
    if (unfit)
      throw this.#refusal(
        "OUTPUT_UNWRITABLE",
        `has "${unfit.name}" as ${typeText(unfit.type)}, which Fanfold cannot write, so it takes no update`,
      );
    if (mappingOf(snapshot) !== "none" && this.#schemaChange(snapshot).length > 0)
      throw this.#refusal(
        "OUTPUT_UNWRITABLE",
        "has the feature columnMapping, with which addColumns cannot add a column. Add it with the program that made the table",
      );
    const difference = this.#differenceFrom(snapshot);
    if (difference !== undefined && !this.replacesColumns(snapshot))
      throw this.#refusal(
        "OUTPUT_EXISTS",
        `${difference}. Declare the same columns, or write another table${this.#options.addColumns ? "" : ". addColumns: true adds optional columns"}`,
      );
  }

  /**
   * Fails if a new table's folder holds other files, because a vacuum would delete them. @throws
   * `OUTPUT_EXISTS`
   */
  async checkIsEmpty(): Promise<void> {
    for await (const name of visibleFilesBelow(this.root))
      if (!leftFile.test(name))
        throw new FanfoldError(
          "OUTPUT_EXISTS",
          `${this.root} is not a Delta table, and holds files such as ${name}. Choose another folder.`,
          { details: { path: this.root } },
        );
  }

  /** Returns the commit that adds the job's files to this version. `removed` are the files that a merge has rewritten. */
  actions(
    snapshot: Snapshot,
    { added, removed: rewritten }: Record<"added" | "removed", readonly AddAction[]>,
    { jobId, jobName, fanfoldVersion, onReplaced }: PublishRequest,
  ): readonly Action[] {
    const [timestamp, partitionColumns] = [Date.now(), this.partitions.map(({ name }) => name)];
    const isNew = snapshot.version < 0;
    const mode = this.#destination.mode === "append" ? "Append" : isNew ? "ErrorIfExists" : "Overwrite";
    const operationParameters = { mode, partitionBy: JSON.stringify(partitionColumns) };
    const schemaString = JSON.stringify({ type: "struct", fields: this.#fields });
    const metaData = {
      id: randomUUID(),
      format: { provider: "parquet", options: {} },
      schemaString,
      partitionColumns,
      configuration: {},
      createdTime: timestamp,
    };
    const removed = isNew ? [] : [...rewritten, ...this.#replaced(snapshot, added)];
    onReplaced?.(
      this.root,
      removed.reduce((sum, file) => sum + rowsOf(file), 0),
    );
    const [{ force }, mark] = [this.#destination, markAfter(this.#step)];
    // A transaction cannot be removed, so version 0 stands for a forgotten key.
    const forgotten = snapshot
      .transactions()
      .filter(({ appId, version }) => force && appId.startsWith(oncePrefix) && Number(version) !== 0);
    return [
      {
        commitInfo: {
          timestamp,
          operation: this.isMerged ? "MERGE" : "WRITE",
          operationParameters,
          isBlindAppend: mode === "Append" && !this.isMerged && this.#readVersion === undefined,
          engineInfo: `Fanfold/${fanfoldVersion}`,
          userMetadata: jobName,
        },
      },
      ...(isNew
        ? [{ protocol: { minReaderVersion: 1, minWriterVersion: 2 } }, { metaData }]
        : this.#schemaChange(snapshot)),
      { txn: { appId: transactionOf(jobId), version: 0, lastUpdated: timestamp } },
      ...(mark === undefined
        ? []
        : [{ txn: { appId: this.#loadTransaction, version: mark, lastUpdated: timestamp } }]),
      ...forgotten.map(({ appId }) => ({ txn: { appId, version: 0, lastUpdated: timestamp } })),
      ...removed.map((file) => removalOf(file, timestamp, true)),
      ...added.map((add) => ({ add })),
    ];
  }

  /** Returns the action that adds or replaces columns, if the job does that. */
  #schemaChange(snapshot: Snapshot): readonly Action[] {
    const [metadata, isReplaced] = [snapshot.metadata!, this.replacesColumns(snapshot)];
    if (this.#options.addColumns !== true && !isReplaced) return [];
    const schema = JSON.parse(metadata.schemaString);
    const fields = isReplaced ? this.#fields : withAddedFields(schema.fields, this.#fields);
    const schemaString = JSON.stringify({ ...schema, fields });
    if (schemaString === JSON.stringify(schema) && !isReplaced) return [];
    const partitionColumns = isReplaced ? this.partitions.map(({ name }) => name) : metadata.partitionColumns;
    return [
      {
        metaData: {
          ...metadata,
          configuration: metadata.configuration ?? {},
          schemaString,
          partitionColumns,
        },
      },
    ];
  }

  #replaced(snapshot: Snapshot, added: readonly AddAction[]): readonly AddAction[] {
    const { force, mode, warn } = this.#destination;
    if (mode === "append") return [];
    if (force) return [...snapshot.files.values()];
    const reading = { timeZone: this.#options.timeZone, warn };
    if (this.#stated === undefined) return new ReplacedPartitions(snapshot, reading).filesFor(added);
    const columns = columnsOf(snapshot).filter(({ isPartition }) => isPartition);
    const adjust = inUtc(snapshot, columns, reading);
    return [...snapshot.files.values()].filter((file) => this.#stated!.hasFile(adjust(file), columns));
  }

  /** @throws `OUTPUT_EXISTS` if the job's files would replace far more rows than they have */
  async checkLosses(snapshot: Snapshot, written: readonly WrittenFile[]): Promise<void> {
    if (snapshot.version < 0 || this.#destination.force || !limitsLosses(this.#destination)) return;
    const partitions = new ReplacedPartitions(snapshot, {
      timeZone: this.#options.timeZone,
      warn: undefined,
    });
    await partitions.checkLosses(written, this.#destination);
  }

  /** @throws `VALUE_UNSUPPORTED` if one of the job's files is outside the partition that it has stated */
  checkPartition(names: readonly string[]): void {
    const outside = names.find((name) => this.#stated?.hasName(name) === false);
    if (outside === undefined) return;
    const folder = outside.slice(this.prefix.length, outside.lastIndexOf("/"));
    throw outsideError(this.root, folder, this.#destination.partition!);
  }

  #differenceFrom(snapshot: Snapshot): string | undefined {
    const logged = columnsOf(snapshot);
    const columns = this.#options.addColumns ? withAddedFields(logged, this.#fields) : logged;
    const lacking = columns.find(({ name }) => !this.#fields.some((field) => field.name === name));
    if (lacking !== undefined && this.#mergeMode !== "update")
      return `has the column "${lacking.name}", which the job does not write`;
    for (const field of this.#fields) {
      const column = columns.find(({ name }) => name === field.name);
      if (column === undefined)
        return `has no column "${field.name}"${this.#options.addColumns ? ', and only a column with "?" can be added' : ""}`;
      const [stored, own] = [typeText(column.type), typeText(field.type)];
      // A value that picks rows or folders must be stored exactly.
      const isRounded = stored === "float" && own === "double" && this.#isIdentifying(field.name);
      if (isRounded || !fitsType(field.type, column.type))
        return `has "${field.name}" as ${stored}, but the job writes ${own}`;
      const allowed = nullableParts(column);
      if (nullableParts(field).some((isNullable, part) => isNullable && !allowed[part]))
        return `allows no nulls in "${field.name}", but the job declares it with "?"`;
    }
    if (this.#mergeMode === "update" && this.partitions.length === 0) return undefined;
    const [stored, own] = [snapshot.metadata!.partitionColumns, this.partitions.map(({ name }) => name)].map(
      (names) => JSON.stringify(names),
    );
    return stored === own ? undefined : `is partitioned by ${stored}, but the job's partitionBy is ${own}`;
  }

  #isIdentifying(name: string): boolean {
    const { key = [], within = [] } = this.#options.upsert ?? {};
    return [...key, ...within, ...this.partitions.map((column) => column.name)].includes(name);
  }

  #refusal(code: "OUTPUT_EXISTS" | "OUTPUT_UNWRITABLE" | "OUTPUT_CONFLICT", reason: string): FanfoldError {
    return new FanfoldError(code, `The Delta table ${this.root} ${reason}.`, {
      details: { path: this.root },
    });
  }
}

function problemOf(fields: readonly ColumnSpec[], partitions: readonly ColumnSpec[]): string | undefined {
  if (fields.length === 0) return "declare the columns to write, as in delta({ fields })";
  if (fields.length === partitions.length) return "at least one column must not be in partitionBy";
  const parts = fields.flatMap((field) => (field.nested === undefined ? field : leavesOf(field)));
  const unfit = parts.find((part) => loggedFieldOf(part) === undefined);
  if (unfit?.nested !== undefined)
    return `the column "${unfit.name}" cannot be written as "json", which Delta Lake lacks; declare it as "string", and write the result of JSON.stringify`;
  if (unfit?.type === "timestamp_ns")
    return `the column "${unfit.name}" cannot be written as "${columnTypeText(unfit)}", because Delta Lake stores microseconds; declare it as "${columnTypeText({ ...unfit, type: "timestamp_us" })}" in the writer, which converts the times that a reader declares as "timestamp_ns"`;
  if (unfit !== undefined)
    return `the column "${unfit.name}" cannot be written as "${columnTypeText(unfit)}"`;
  const partition = partitions.find((field) => field.type === "bytes" || nestingOf(field) !== undefined);
  return partition && `the column "${partition.name}" cannot be in partitionBy, because of its type`;
}

/** With column mapping, the names never reach a file, and so may have any character. */
function problemOfNames(
  fields: readonly (readonly [key: string, field: ColumnSpec])[],
  isMapped: boolean,
): string | undefined {
  const keys = new Set<string>();
  for (const [key, { name, nested }] of fields) {
    if (!isMapped && /[ ,;{}()\n\t=]/.test(key))
      return `the column "${name}" cannot be written: Spark allows no blank and none of ,;{}()= in a name`;
    if (keys.has(key.toLowerCase())) return `the column "${name}" differs from another one only in case`;
    keys.add(key.toLowerCase());
    if (nested === undefined || nested.kind === "json") continue;
    const problem = problemOfNames(nested.kind === "list" ? [["", nested.item]] : nested.fields, isMapped);
    if (problem !== undefined) return problem;
  }
  return undefined;
}
