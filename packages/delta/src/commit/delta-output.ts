/** A Delta table as an output of a job. */
import type { OutputTable } from "@fanfold/job";
import { currentStoreRun } from "@fanfold/stores";
import type { Destination, PublishRequest, TableCommit, TableOutput } from "@fanfold/tables";
import { Snapshot } from "../log/snapshot.js";
import { snapshotFor } from "../log/table-jobs.js";
import { isTableAmong } from "./same-table.js";
import { DeltaCommit, writableLogOf } from "./table-commit.js";
import { TableTarget } from "./table-target.js";

/** The forms that the check of a run has seen, by table and as JSON, so that `open` needs no further request. */
const checkedForms = (): Map<string, string | undefined> => new Map();

export class DeltaOutput implements TableOutput {
  readonly place: string;
  readonly folder: string;
  readonly #target: TableTarget;
  readonly #destination: Destination;

  constructor(table: OutputTable, destination: Destination) {
    this.#target = new TableTarget(table, destination);
    this.#destination = destination;
    this.place = this.#target.root;
    this.folder = this.#target.prefix;
  }

  async check(): Promise<void> {
    const [target, snapshot] = [this.#target, await Snapshot.of(this.place)];
    await target.check(snapshot);
    if (snapshot.version < 0)
      await target.checkIsEmpty().catch(async (error: unknown) => {
        // Another program may have created the table meanwhile.
        await snapshot.update();
        if (snapshot.version < 0) throw error;
        await target.check(snapshot);
      });
    await writableLogOf(this.place);
    currentStoreRun()?.state(checkedForms).set(this.place, this.#descriptionOf(snapshot));
  }

  async state(read: readonly string[]): ReturnType<TableOutput["state"]> {
    const [{ root, isMerged }, { loading, once }] = [this.#target, this.#destination];
    const [isLoad, isRead] = [(loading ?? once) !== undefined, await isTableAmong(root, read)];
    if (!isLoad && !isRead && !isMerged) return {};
    const snapshot = await Snapshot.of(root);
    return {
      ...((isRead || isMerged) && { table: { root, version: snapshot.version, isRead } }),
      ...(isLoad && { mark: await this.#target.stateIn(snapshot) }),
    };
  }

  async open(): ReturnType<TableOutput["open"]> {
    const checked = currentStoreRun()?.state(checkedForms);
    if (checked?.has(this.place)) return { description: checked.get(this.place) };
    return { description: this.#descriptionOf(await Snapshot.of(this.place)) };
  }

  async maintain(): Promise<void> {
    const { vacuumMs } = this.#target.table.writer.table!;
    if (vacuumMs !== undefined)
      await (await import("../upkeep/upkeep.js")).vacuumIdle(this.place, vacuumMs, this.#destination.warn);
  }

  async begin(request: PublishRequest): Promise<TableCommit> {
    const [target, snapshot] = [this.#target, await snapshotFor(this.place, request)];
    if (await target.isDone(snapshot, request)) return new DeltaCommit({ target, snapshot, request }, "done");
    await target.check(snapshot);
    target.checkForms(snapshot);
    return new DeltaCommit(
      { target, snapshot, request },
      target.needsNoCommit(snapshot, request) ? "empty" : "due",
    );
  }

  async isDone(request: PublishRequest): Promise<boolean> {
    return this.#target.isDone(await snapshotFor(this.place, request), request);
  }

  #descriptionOf(snapshot: Snapshot): string | undefined {
    const forms = this.#target.formsIn(snapshot);
    return forms && JSON.stringify(forms);
  }
}
