/** The four outputs of `week.ts`, as pyarrow, deltalake, pyiceberg and psql read and change them. */
import { existsSync, readdirSync, utimesSync } from "node:fs";
import { join } from "node:path";
import { pythonAnswers } from "../../packages/formats/test/python.js";
import { tempFolder } from "../harness/fanfold-process.js";
import type { Pyiceberg } from "../iceberg/oracles.js";
import { type PostgresServer, psql } from "../postgres/postgres-server.js";

export const kinds = ["files", "delta", "iceberg", "postgres"] as const;
export type Kind = (typeof kinds)[number];

const inLake = pythonAnswers<[action: string, out: string, env: object, steps?: number], number[]>(`
import json, deltalake, pyarrow.fs, pyarrow.json
def answer(asked):
    action, out, env, *steps = asked
    remote = out.startswith("s3:")
    store = pyarrow.fs.LocalFileSystem() if not remote else pyarrow.fs.S3FileSystem(
        endpoint_override=env["AWS_ENDPOINT_URL"], access_key=env["AWS_ACCESS_KEY_ID"], secret_key=env["AWS_SECRET_ACCESS_KEY"], region="us-east-1")
    root, url, options = out.removeprefix("s3://"), f"{out}/delta", env if remote else None
    exists = lambda name: store.get_file_info(f"{root}/{name}").is_file
    if action == "files":
        if not exists("_SUCCESS"): return []
        read = lambda name: store.open_input_stream(f"{root}/{name}")
        names = [each["name"] for each in json.load(read("_SUCCESS"))["files"] if each["records"]]
        return [id for name in names for id in pyarrow.json.read_json(read(name))["id"].to_pylist()]
    if not exists(f"delta/_delta_log/{0:020}.json"): return []
    table = deltalake.DeltaTable(url, storage_options=options)
    rows = table.to_pyarrow_table()
    if action == "swap":
        store.delete_dir(f"{root}/delta")
        deltalake.write_deltalake(url, rows, storage_options=options)
    if action == "restore" and table.version() > 0: table.restore(max(0, table.version() - steps[0]))
    return rows["id"].to_pylist()`);

let tables = 0;

export class Outputs {
  dir: string = tempFolder();
  readonly table: string = `week${++tables}`;
  readonly #pyiceberg: Pyiceberg;
  readonly #server: PostgresServer;
  readonly #s3: { readonly bucket: string; readonly env: object } | undefined;

  constructor(
    pyiceberg: Pyiceberg,
    server: PostgresServer,
    s3?: { readonly bucket: string; readonly env: object },
  ) {
    [this.#pyiceberg, this.#server, this.#s3] = [pyiceberg, server, s3];
  }

  get out(): string {
    return this.#s3 ? `s3://${this.#s3.bucket}/${this.table}` : join(this.dir, "lake");
  }

  /** Returns the name by which messages call an output. */
  nameOf(kind: Kind): string {
    return (
      { iceberg: `shop.${this.table}`, postgres: `public.${this.table}` }[kind as string] ??
      `${this.out}/${kind}`
    );
  }

  async read(wanted: readonly Kind[]): Promise<Record<string, number[]>> {
    const ids: Record<string, number[]> = {};
    for (const kind of wanted) ids[kind] = (await this.#idsIn(kind)).sort((one, other) => one - other);
    return ids;
  }

  async #idsIn(kind: Kind): Promise<number[]> {
    if (kind === "postgres") {
      const { stdout, stderr } = psql(this.#server.url, `SELECT id FROM ${this.table}`);
      if (!/^$|does not exist/.test(stderr)) throw new Error(stderr);
      return stdout.split("\n").filter(Boolean).map(Number);
    }
    if (kind !== "iceberg") return await this.#inLake(kind);
    return await this.#inCatalog(
      'result = catalog.load_table(name).scan().to_arrow()["id"].to_pylist() if catalog.table_exists(name) else []',
    );
  }

  /** Puts a copy with the same rows in the table's place. */
  async swap(kind: Kind): Promise<void> {
    const { table } = this;
    if (kind === "delta") await this.#inLake("swap");
    else if (kind === "postgres")
      psql(
        this.#server.url,
        `CREATE TABLE copy AS TABLE ${table}; DROP TABLE ${table}; ALTER TABLE copy RENAME TO ${table}`,
      );
    else
      await this.#inCatalog(`rows = catalog.load_table(name).scan().to_arrow()
catalog.create_table(name + "_copy", rows.schema).append(rows)
catalog.drop_table(name)
catalog.rename_table(name + "_copy", name)`);
  }

  async rollBack(kind: Kind, steps: number): Promise<void> {
    if (kind === "delta") await this.#inLake("restore", steps);
    else
      await this.#inCatalog(`table = catalog.load_table(name)
target = table.current_snapshot()
for _ in range(${steps}): target = table.snapshot_by_id(target.parent_snapshot_id) or target
table.manage_snapshots().rollback_to_snapshot(target.snapshot_id).commit()`);
  }

  /** Makes the lock of a killed run old. In a store, the next run waits for a minute instead. */
  letTimePass(): void {
    for (const name of existsSync(this.out) ? readdirSync(this.out) : [])
      if (/lock/i.test(name)) utimesSync(join(this.out, name), 1_000_000, 1_000_000);
  }

  #inLake(action: string, steps = 0): Promise<number[]> {
    return inLake([action, this.out, this.#s3?.env ?? {}, steps]);
  }

  #inCatalog(code: string): Promise<number[]> {
    return this.#pyiceberg.python<number[]>(code, { name: `shop.${this.table}` });
  }
}
