/** A Delta log on the disk, written by hand. Its data files do not exist. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { temporaryFolder } from "../../formats/test/files.js";
import { type Action, type AddAction, entryOf, removalOf, versionName } from "../src/log/actions.js";
import { Snapshot } from "../src/log/snapshot.js";

const folder = temporaryFolder();

/** The file `mon/1` is in the partition `day=mon`. */
export function fileOf(path: string, rows = 10): AddAction {
  const [partitionValues, stats] = [{ day: path.split("/")[0]! }, JSON.stringify({ numRecords: rows })];
  return { path, partitionValues, size: 1, modificationTime: 0, dataChange: true, stats };
}

export const add = (path: string): Action => ({ add: fileOf(path) });
export const remove = (path: string): Action => removalOf(fileOf(path), 0, true);
export const txn = (appId: string, version: number): Action => ({ txn: { appId, version } });
export const restore: Action = { commitInfo: { operation: "RESTORE" } };

export class LocalLog {
  readonly root: string = mkdtempSync(join(folder, "table-"));
  readonly #configuration: Record<string, string>;
  #versions = 0;

  constructor(configuration: Record<string, string> = {}) {
    this.#configuration = configuration;
  }

  /** Writes one version for each list. The first version also creates the table. */
  commit(...versions: readonly (readonly Action[])[]): this {
    mkdirSync(join(this.root, "_delta_log"), { recursive: true });
    for (const actions of versions) {
      const all = this.#versions === 0 ? [...this.#creation(), ...actions] : actions;
      writeFileSync(this.#pathOf(this.#versions++), entryOf(all));
    }
    return this;
  }

  /** Writes a checkpoint of a version, and removes the commits before it. */
  async cleanBefore(version: number): Promise<void> {
    const actions = [...(await Snapshot.of(this.root, version)).actions()];
    writeFileSync(this.#pathOf(version, `.checkpoint.${crypto.randomUUID()}`), entryOf(actions));
    for (let earlier = 0; earlier < version; earlier += 1) rmSync(this.#pathOf(earlier));
  }

  snapshot(): Promise<Snapshot> {
    return Snapshot.of(this.root);
  }

  #pathOf(version: number, infix = ""): string {
    return join(this.root, "_delta_log", `${versionName(version)}${infix}.json`);
  }

  #creation(): Action[] {
    const fields = Object.entries({ id: "integer", day: "string" }).map(([name, type]) => ({
      name,
      type,
      nullable: false,
      metadata: {},
    }));
    const metaData = {
      id: "the-id",
      format: { provider: "parquet", options: {} },
      schemaString: JSON.stringify({ type: "struct", fields }),
      partitionColumns: ["day"],
      configuration: this.#configuration,
    };
    return [{ protocol: { minReaderVersion: 1, minWriterVersion: 2 } }, { metaData }];
  }
}
