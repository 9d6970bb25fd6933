/** Connects a job that writes a table to the vacuums of that table: its own, and those of other jobs. */
import type { TableKind, Warn } from "@fanfold/job";
import { type AfterStep, type Destination, descriptionIn } from "@fanfold/tables";
import { Catalog } from "../catalog/catalog.js";
import type { Table } from "../format/table.js";
import { announceJob, withdrawJob } from "../upkeep/running-jobs.js";
import { vacuum, vacuumProperty } from "../upkeep/vacuum.js";
import { folderIn } from "./table-layout.js";
import { marksAcross } from "./table-marks.js";

export class TableUpkeep {
  readonly #kind: TableKind;
  readonly #output: string;
  readonly #destination: Destination;
  #isIdle = false;

  constructor(kind: TableKind, output: string, destination: Destination) {
    this.#kind = kind;
    this.#output = output;
    this.#destination = destination;
  }

  /** The properties of a new table. With them, its catalog deletes old metadata files. */
  get properties(): Readonly<Record<string, string>> {
    return this.#kind.vacuumMs === undefined ? {} : { "write.metadata.delete-after-commit.enabled": "true" };
  }

  /** Keeps vacuums from the snapshots that the job may need. Returns the `announcement` for the table's description. */
  async announce(table: Table, isRead: boolean): Promise<string | undefined> {
    const { vacuumMs, upsert } = this.#kind;
    const mayMatter =
      isRead || (vacuumMs ?? upsert ?? table.metadata.properties[vacuumProperty]) !== undefined;
    if (this.#isIdle || !mayMatter) return undefined;
    return await announceJob(folderIn(table, "metadata"), this.#destination.out);
  }

  /** Runs last after a commit, and never fails. @param table a state that the job has loaded */
  async finish(table: Table, warn: Warn | undefined, afterStep: AfterStep): Promise<void> {
    const { announcement, metadataFolder } = JSON.parse(descriptionIn(this.#destination, this.#output)!);
    // A file that stays only delays the expiry.
    if (announcement !== undefined) await withdrawJob(metadataFolder, announcement).catch(() => undefined);
    await this.#vacuum(async () => table, `The rows are committed to ${table.name}`, warn, afterStep);
  }

  /** Vacuums a table to which the job adds no snapshot, because its earlier ones expire all the same. */
  async maintain(): Promise<void> {
    const name = this.#kind.name!;
    this.#isIdle = true;
    const load = (): Promise<Table | undefined> =>
      Catalog.current().load(name, { needsHistory: () => false });
    await this.#vacuum(load, `${name} is up to date`, this.#destination.warn, () => undefined);
  }

  async #vacuum(
    load: () => Promise<Table | undefined>,
    outcome: string,
    warn: Warn = () => undefined,
    afterStep: AfterStep,
  ): Promise<void> {
    const [{ vacuumMs }, { out }] = [this.#kind, this.#destination];
    if (vacuumMs === undefined) return;
    try {
      const table = await load();
      if (table === undefined) return;
      const metadataFolder = folderIn(table, "metadata");
      await vacuum(table, { vacuumMs, metadataFolder, out, warn, afterStep, propertiesAcross: marksAcross });
    } catch (error) {
      warn({
        code: "UPKEEP_INCOMPLETE",
        text: `${outcome}, but its vacuum failed: ${(error as Error).message}`,
      });
    }
  }
}
