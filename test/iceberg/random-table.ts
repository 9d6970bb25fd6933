/** A table with random columns and partitioning, and a random history that Spark writes. */
import { pathTo } from "../../packages/iceberg/src/format/schema.js";
import type { IcebergCatalog } from "../../scripts/iceberg/iceberg-catalog.js";
import { Draws } from "../../scripts/sweep/draws.js";
import { Spark } from "./oracles.js";
import { RandomTypes, type Row, randomRow, randomValue, sparkLiteral, textOf } from "./random-values.js";
import {
  columnsOf,
  type Field,
  kindOf,
  loadTable,
  type Metadata,
  type Place,
  placesOf,
  quoted,
  sizesOf,
  sparkType,
} from "./table-types.js";

const changeNames = [
  "delete",
  "update",
  "overwrite",
  "equality",
  "add",
  "default",
  "drop",
  "rename",
  "reorder",
  "promote",
  "partition",
  "unpartition",
  "compact",
  "upgrade",
] as const;
type Change = (typeof changeNames)[number];
const featureNames = [
  ...changeNames,
  "nested",
  "oddNames",
  "partitioned",
  "mergeOnRead",
  "fileSettings",
] as const;
type Feature = (typeof featureNames)[number];

/** They change the row groups, the encodings and the statistics of the files. */
const fileSettings: Readonly<Record<string, readonly string[]>> = {
  "write.parquet.compression-codec": ["snappy", "gzip", "uncompressed"],
  "write.metadata.metrics.default": ["none", "counts", "truncate(2)", "full"],
  "write.metadata.compression-codec": ["gzip"],
  "write.avro.compression-codec": ["uncompressed"],
  "write.delete.granularity": ["file", "partition"],
  "write.object-storage.enabled": ["true"],
  "commit.manifest.min-count-to-merge": ["2"],
};
const smallRowGroups = {
  "write.parquet.row-group-size-bytes": "1",
  "write.parquet.row-group-check-min-record-count": "3",
  "write.parquet.row-group-check-max-record-count": "3",
};

export class RandomTable {
  readonly name: string;
  readonly draws: Draws;
  /** All that was done to the table, for the message of a failure. */
  readonly history: string[] = [];

  metadata!: Metadata;
  /** The current metadata file. */
  location = "";
  readonly #catalog: IcebergCatalog;
  readonly #spark: Spark;
  readonly #features: ReadonlySet<Feature>;
  readonly #types: RandomTypes;
  /** Names that a column has had, and that a new one may take. */
  readonly #oldNames: string[] = [];
  /** The ids of the fields that equality deletes compare. */
  readonly #keyIds: number[] = [];
  #ids = 0;

  private constructor(catalog: IcebergCatalog, name: string, seed: number) {
    this.name = name;
    this.draws = new Draws(seed);
    this.#catalog = catalog;
    this.#spark = new Spark(catalog);
    // One feature can hide the fault of another, as a compaction does, so many tables have few.
    const share = this.draws.one([0.15, 0.4, 0.7, 1]);
    const usual = this.draws.some(["partitioned", "mergeOnRead", "delete"] as const, 0.5);
    this.#features = new Set([...this.draws.some(featureNames, share), ...usual]);
    this.#types = new RandomTypes(this.draws, this.#features.has("nested"), this.#features.has("oddNames"));
  }

  static async create(catalog: IcebergCatalog, name: string, seed: number): Promise<RandomTable> {
    const table = new RandomTable(catalog, name, seed);
    await table.#create();
    return table;
  }

  get columns(): readonly Field[] {
    return columnsOf(this.metadata);
  }

  get hasEqualityDeletes(): boolean {
    return this.#keyIds.length > 0;
  }

  async reload(): Promise<void> {
    ({ metadata: this.metadata, location: this.location } = await loadTable(this.#catalog, this.name));
  }

  /** Returns rows with new ids. Some columns have only one value, so that files have narrow bounds and partitions several rows. */
  newRows(): Row[] {
    const { draws, columns } = this;
    const shared = randomRow(draws, draws.some(columns, draws.one([0, 0.5, 0.9])));
    const length = 1 + draws.below(draws.one([3, 12, 25]));
    return Array.from({ length }, () => ({
      ...randomRow(draws, columns),
      ...shared,
      id: BigInt(++this.#ids),
    }));
  }

  /** Makes about so many changes, with inserts between them. */
  async change(count: number): Promise<void> {
    const changes = changeNames.filter((name) => this.#features.has(name));
    await this.insert(this.newRows());
    for (const name of this.draws.shuffled([...changes, ...changes]).slice(0, count)) {
      await this.#changes[name]();
      if (this.draws.chance(0.4)) await this.insert(this.newRows());
    }
    if (changes.length < 2) await this.insert(this.newRows());
  }

  readonly #changes: Readonly<Record<Change, () => Promise<void>>> = {
    delete: () => this.#delete(),
    update: () => this.#update(),
    overwrite: () => this.insert(this.newRows(), "OVERWRITE"),
    equality: () => this.#deleteEqual(),
    add: () => this.#addColumn(),
    default: () => this.#addWithDefault(),
    drop: () => this.#dropColumn(),
    rename: () => this.#renameColumn(),
    reorder: () => this.#alter(this.#members(), ({ path }) => `ALTER COLUMN ${quoted(...path)} FIRST`),
    promote: () => this.#promote(),
    partition: () => this.#addPartitionField(),
    unpartition: () =>
      this.#alter(this.#partitionFields(), ({ name }) => `DROP PARTITION FIELD ${quoted(name)}`),
    compact: () => this.#compact(),
    upgrade: () =>
      this.#alter(
        [2, 3].filter((each) => each > this.#version),
        (version) => `SET TBLPROPERTIES ('format-version' = '${version}')`,
      ),
  };

  get #version(): number {
    return this.metadata["format-version"];
  }

  /** It asks the catalog, because Spark's SQL has no UUIDs, fixed bytes or required elements. */
  async #create(): Promise<void> {
    const { draws } = this;
    const others = Array.from({ length: 2 + draws.below(6) }, () => this.#types.field());
    const fields = [{ id: 1, name: "id", required: true, type: "long" }, ...others];
    const settings = this.#features.has("fileSettings") ? draws.some(Object.entries(fileSettings), 0.4) : [];
    const properties = {
      "format-version": draws.one(["1", "2", "2", "3", "3"]),
      ...Object.fromEntries(settings.map(([name, values]) => [name, draws.one(values)])),
      ...(draws.chance(0.4) && smallRowGroups),
    };
    const [namespace, name] = this.name.split(".");
    const body = JSON.stringify({ name, schema: { type: "struct", fields }, properties });
    this.history.push(`POST ${body}`);
    const request = { method: "POST", headers: { "content-type": "application/json" }, body };
    const answer = await fetch(`${this.#catalog.url}/v1/namespaces/${namespace}/tables`, request);
    if (!answer.ok) throw new Error(await answer.text());
    await this.reload();
    for (let left = this.#features.has("partitioned") ? 1 + draws.below(3) : 0; left > 0; left--)
      await this.#addPartitionField();
  }

  async #sql(statement: string): Promise<void> {
    this.history.push(statement);
    await this.#spark.sql(statement);
    await this.reload();
  }

  async #java(method: string, ...args: unknown[]): Promise<void> {
    this.history.push(`TableChanges.${method} ${JSON.stringify(args)}`);
    await this.#spark.python(`jvm.TableChanges.${method}(java_table(name), *args)`, {
      name: this.name,
      args,
    });
    await this.reload();
  }

  /** Alters the table for one of the choices, if there are any. */
  async #alter<T>(choices: readonly T[], clause: (choice: T) => string): Promise<void> {
    if (choices.length > 0) await this.#sql(`ALTER TABLE ${this.name} ${clause(this.draws.one(choices))}`);
  }

  /** Returns the fields of the table and of its structs, except `id`. */
  #members(): Place[] {
    return placesOf(this.columns).filter(({ id, siblings }) => id !== 1 && siblings.length > 0);
  }

  /** Returns the primitive fields outside lists and maps. */
  singleValues(): Place[] {
    return placesOf(this.columns).filter(({ type, isRepeated }) => typeof type === "string" && !isRepeated);
  }

  #partitionFields() {
    const spec = this.metadata["partition-specs"].find(
      (each) => each["spec-id"] === this.metadata["default-spec-id"],
    )!;
    return spec.fields.filter(({ transform }) => transform !== "void");
  }

  async insert(rows: readonly Row[], how: "INTO" | "OVERWRITE" = "INTO"): Promise<void> {
    const values = rows.map((row) => this.columns.map(({ name, type }) => sparkLiteral(row[name], type)));
    await this.#sql(
      `INSERT ${how} ${this.name} VALUES ${values.map((row) => `(${row.join(", ")})`).join(", ")}`,
    );
  }

  #someRows(): string {
    const [divisor, first] = [2 + this.draws.below(4), this.draws.below(this.#ids)];
    return this.draws.one([
      `id % ${divisor} = ${first % divisor}`,
      `id BETWEEN ${first} AND ${first + divisor}`,
    ]);
  }

  async #chooseMode(operation: string): Promise<void> {
    const isOnRead = this.#version > 1 && this.#features.has("mergeOnRead") && this.draws.chance(0.85);
    await this.#sql(
      `ALTER TABLE ${this.name} SET TBLPROPERTIES ('write.${operation}.mode' = '${isOnRead ? "merge-on-read" : "copy-on-write"}')`,
    );
  }

  async #delete(): Promise<void> {
    await this.#chooseMode("delete");
    // A second delete in the same file must replace its deletion vector.
    do await this.#sql(`DELETE FROM ${this.name} WHERE ${this.#someRows()}`);
    while (this.draws.chance(0.3));
  }

  async #update(): Promise<void> {
    const column = this.draws.one(this.columns.filter(({ id }) => id !== 1));
    await this.#chooseMode("update");
    const value = sparkLiteral(randomValue(this.draws, column), column.type);
    await this.#sql(`UPDATE ${this.name} SET ${quoted(column.name)} = ${value} WHERE ${this.#someRows()}`);
  }

  async #deleteEqual(): Promise<void> {
    if (this.#version === 1) return;
    const { draws } = this;
    // The specification allows no floating-point keys, and Spark misses some deletes by a `fixed`.
    // Against the specification, Spark also tells a null struct from a null within it.
    const hasOneNull = (id: number): boolean =>
      pathTo(this.columns as never, id)!.filter(({ required }) => !required).length < 2;
    const keys = this.singleValues().filter(
      ({ id, type }) => !["float", "double", "fixed"].includes(kindOf(type)) && hasOneNull(id),
    );
    const fieldIds = draws
      .shuffled(keys)
      .slice(0, 1 + draws.below(2))
      .map(({ id }) => id);
    const ids = Array.from({ length: 1 + draws.below(4) }, () => 1 + draws.below(this.#ids));
    this.#keyIds.push(...fieldIds);
    await this.#java("deleteEqual", fieldIds, ids, draws.chance(0.4), draws.chance(0.4));
  }

  /** Often returns a name that another field has had, whose values the new one must not get. */
  #newName(): string {
    const taken = new Set(placesOf(this.columns).map(({ name }) => name));
    for (const spec of this.metadata["partition-specs"]) for (const { name } of spec.fields) taken.add(name);
    const free = this.#oldNames.filter((name) => !taken.has(name));
    return free.length > 0 && this.draws.chance(0.7) ? this.draws.one(free) : this.#types.name();
  }

  #addColumn(): Promise<void> {
    return this.#alter(
      placesOf(this.columns).filter(({ siblings }) => siblings.length > 0),
      ({ path }) => {
        const position = this.draws.one(["", "FIRST"]);
        return `ADD COLUMN ${quoted(...path.slice(0, -1), this.#newName())} ${sparkType(this.#types.type(path.length))} ${position}`;
      },
    );
  }

  async #addWithDefault(): Promise<void> {
    if (this.#version < 3) return;
    const type = this.#types.primitive();
    const value = randomValue(this.draws, { type, required: true });
    // JSON has no NaN and no infinities.
    if (typeof value === "number" && !Number.isFinite(value)) return;
    const text = textOf(value, type);
    const isBare = ["boolean", "int", "long"].includes(type);
    const json =
      typeof value === "number" && !isBare ? value.toExponential() : isBare ? text : JSON.stringify(text);
    await this.#java("addWithDefault", this.#newName(), type, json);
  }

  async #dropColumn(): Promise<void> {
    // Spark cannot use a table that lacks the source of an earlier partitioning, or the key of an equality delete.
    const sources = this.metadata["partition-specs"].flatMap(({ fields }) =>
      fields.map((field) => field["source-id"]),
    );
    const isFree = (place: Place): boolean =>
      placesOf([place]).every(({ id }) => ![...sources, ...this.#keyIds].includes(id));
    const choices = this.#members().filter(
      (place) => place.siblings.length > (place.path.length > 1 ? 1 : 2) && isFree(place),
    );
    if (choices.length === 0) return;
    const { path, name, type } = this.draws.one(choices);
    this.#oldNames.push(name);
    await this.#sql(`ALTER TABLE ${this.name} DROP COLUMN ${quoted(...path)}`);
    if (this.draws.chance(0.5))
      await this.#sql(`ALTER TABLE ${this.name} ADD COLUMN ${quoted(...path)} ${sparkType(type)}`);
  }

  #renameColumn(): Promise<void> {
    return this.#alter(this.#members(), ({ path, name }) => {
      this.#oldNames.push(name);
      return `RENAME COLUMN ${quoted(...path)} TO ${quoted(this.#newName())}`;
    });
  }

  #promote(): Promise<void> {
    const clauses = placesOf(this.columns).flatMap(({ id, path, type, required, siblings }) => {
      const [precision, scale] = kindOf(type) === "decimal" ? sizesOf(type as string) : [38, 0];
      const wider =
        precision < 38
          ? `decimal(${precision + 1 + this.draws.below(38 - precision)}, ${scale})`
          : { int: "long", float: "double" }[kindOf(type)];
      const ends = wider ? [`TYPE ${wider}`, `TYPE ${wider}`] : [];
      if (required && id !== 1 && siblings.length > 0) ends.push("DROP NOT NULL");
      return ends.map((end) => `ALTER COLUMN ${quoted(...path)} ${end}`);
    });
    return this.#alter(clauses, (clause) => clause);
  }

  #addPartitionField(): Promise<void> {
    const used = this.#partitionFields().map((field) => field["source-id"]);
    const choices = this.singleValues()
      .filter(({ id }) => !used.includes(id))
      .map((place) => transformsOf(this.draws, place));
    return this.#alter(
      choices.filter(({ length }) => length > 0),
      (transforms) => `ADD PARTITION FIELD ${this.draws.one(transforms)}`,
    );
  }

  #compact(): Promise<void> {
    const [table, all] = [`table => '${this.name}'`, "options => map('rewrite-all', 'true')"];
    // Spark cannot rewrite the deletes of a partition whose value is a UUID.
    const hasUuid = this.columns.some(({ type }) => type === "uuid");
    const calls = [
      `rewrite_data_files(${table}, ${all})`,
      `rewrite_data_files(${table}, ${all}, where => 'id > ${this.draws.below(this.#ids)}')`,
      `rewrite_manifests(${table})`,
      ...(this.#version > 1 && !hasUuid ? [`rewrite_position_delete_files(${table}, ${all})`] : []),
    ];
    return this.#sql(`CALL system.${this.draws.one(calls)}`);
  }
}

function transformsOf(draws: Draws, { path, type }: Place): string[] {
  const [column, kind] = [quoted(...path), kindOf(type)];
  const canTruncate =
    kind === "decimal" ? sizesOf(type as string)[0] > 2 : ["int", "long", "string", "binary"].includes(kind);
  const isTime = kind.startsWith("timestamp");
  return [
    // Spark fills in the value of an identity partition even if the struct around it is null. Fanfold refuses one of a `fixed`.
    path.length === 1 && kind !== "fixed" && column,
    !["boolean", "float", "double"].includes(kind) && `bucket(${draws.one([2, 3, 16, 1000])}, ${column})`,
    canTruncate && `truncate(${draws.one([1, 2, 10, 16])}, ${column})`,
    ...["years", "months", "days"].map((unit) => (isTime || kind === "date") && `${unit}(${column})`),
    isTime && `hours(${column})`,
  ].filter((each) => each !== false);
}
