/**
 * Expires a table's old snapshots through its catalog, and then deletes the files that only they need.
 *
 * The table is loaded again between the two, so its remaining snapshots decide, whatever other writers have done meanwhile. The expiry
 * also names a note with the expired manifest lists, from which the next vacuum finishes one that has failed.
 */
import { randomUUID } from "node:crypto";
import type { Warn } from "@fanfold/job";
import { filesAt, ServiceError } from "@fanfold/stores";
import { type AfterStep, isVacuumDue, warnIfShort } from "@fanfold/tables";
import { Catalog, type Commit, hasStatus } from "../catalog/catalog.js";
import { idOf, isInNessie, type Metadata, type Snapshot } from "../format/metadata.js";
import { pathOf, Table } from "../format/table.js";
import { type Expiry, expiryOf, refsOf, ruleOf, type Times } from "./expiry.js";
import { timesFor } from "./running-jobs.js";
import { isMissing, type Remains, removeOwnFiles, statisticsOf, unusedFiles } from "./unused-files.js";

/** Holds the time of the last vacuum, and the id of its note. */
export const vacuumProperty = "fanfold.vacuum";
/** Each further try means that another writer has changed the table. */
const triesMax = 10;

export interface VacuumRun {
  readonly vacuumMs: number;
  readonly metadataFolder: string;
  /** The job's own folder. */
  readonly out: string;
  readonly warn: Warn;
  readonly afterStep: AfterStep;
  /** Returns the properties that must change if the table loses these snapshots. */
  propertiesAcross(before: Metadata, after: Metadata): Readonly<Record<string, string>>;
}

interface Expired {
  /** The state on which the expiry was decided. */
  readonly before: Table;
  readonly remains: Remains;
  readonly notes: readonly string[];
}

/** Vacuums a table, unless that was done recently, which takes no request to see. @param known a recent state of it */
export async function vacuum(known: Table, run: VacuumRun): Promise<void> {
  const [{ name, metadata }, { vacuumMs, warn }] = [known, run];
  const ownMs = ruleOf(metadata, "max-snapshot-age-ms");
  const lastMs = metadata.properties[vacuumProperty]?.split(" ")[0];
  if (!isVacuumDue(lastMs === undefined ? undefined : Number(lastMs), Math.max(vacuumMs, ownMs ?? 0))) return;
  checkMayDelete(known, known);
  if (ownMs === undefined) warnIfShort(vacuumMs, name, "history.expire.max-snapshot-age-ms", warn);
  // A job that begins after this moment sees only snapshots that are current after it.
  const times = await timesFor({ ...run, name }, vacuumMs, warn);
  const expired = await expire(known, times, run);
  if (expired === undefined) return;
  run.afterStep(`expire the snapshots of ${name}`);
  await removeRemains(expired, run);
  run.afterStep(`vacuum the files of ${name}`);
}

function checkMayDelete({ metadata }: Table, known: Table): void {
  if (metadata["table-uuid"] !== known.metadata["table-uuid"])
    throw new Error("it was dropped and made anew");
  if (isInNessie(metadata))
    throw new Error(
      "it is in Nessie, whose other commits may need its files. Leave out vacuum, and use Nessie's GC",
    );
  if ((metadata.properties["gc.enabled"] ?? "true").toLowerCase() !== "true")
    throw new Error(
      "its property gc.enabled forbids deleting its files. Leave out vacuum, or set that to true",
    );
}

async function loadedAgain(known: Table): Promise<Table> {
  const table = await Catalog.current().load(known.name, { purpose: "expiry" });
  if (table === undefined) throw new Error("it was dropped");
  checkMayDelete(table, known);
  return table;
}

/** Returns undefined if there is nothing to delete. */
async function expire(known: Table, times: Times, run: VacuumRun): Promise<Expired | undefined> {
  const files = await filesAt(pathOf(run.metadataFolder));
  const id = randomUUID();
  let [before, mayHaveLanded] = [await loadedAgain(known), false];
  for (let tries = 1; ; tries += 1) {
    const expiry = expiryOf(before.metadata, times);
    const [, earlierId] = / ([\w-]+)$/.exec(before.metadata.properties[vacuumProperty] ?? "") ?? [];
    const earlier = earlierId === undefined ? undefined : await files.note(noteName(earlierId));
    const remains = remainsOf(before.metadata, expiry, earlier && JSON.parse(earlier.text));
    const hasWork = remains.lists.length > 0;
    const retentionMs = Math.max(run.vacuumMs, ruleOf(before.metadata, "max-snapshot-age-ms") ?? 0);
    // Without a retention, there is no pause to record.
    if (!hasWork && expiry.refs.length === 0 && retentionMs === 0) return undefined;
    if (hasWork) await files.write(noteName(id), Buffer.from(JSON.stringify(remains)));
    try {
      const commit = commitOf(before.metadata, expiry, `${Date.now()} ${id}`, run);
      await Catalog.current().commit(known.name, commit, async () => {
        // A request cannot require that no tag was added, so it must not be sent again later.
        throw new Unanswered("the catalog has not answered");
      });
      return hasWork
        ? { before, remains, notes: [id, ...(earlier ? [earlierId!] : [])].map(noteName) }
        : undefined;
    } catch (error) {
      mayHaveLanded ||= !(error instanceof ServiceError && error.status >= 400 && error.status < 500);
      if (hasWork && !mayHaveLanded) await files.remove([noteName(id)]);
      if (!(error instanceof Unanswered || hasStatus(error, 409)) || tries === triesMax) throw error;
      before = await loadedAgain(known);
    }
  }
}

class Unanswered extends Error {}

function noteName(id: string): string {
  return `fanfold-vacuum-${id}.json`;
}

function remainsOf(metadata: Metadata, { snapshots }: Expiry, earlier: Remains | undefined): Remains {
  const ids = new Set(snapshots.map(idOf));
  const lists = snapshots.flatMap((each) => each["manifest-list"] ?? []);
  const statistics = statisticsOf(metadata).flatMap((each) =>
    ids.has(String(each["snapshot-id"])) ? each["statistics-path"] : [],
  );
  return {
    lists: [...new Set([...(earlier?.lists ?? []), ...lists])],
    statistics: [...new Set([...(earlier?.statistics ?? []), ...statistics])],
  };
}

/** A catalog drops the refs of a snapshot with it, so no ref may have moved. */
function commitOf(metadata: Metadata, { snapshots, refs }: Expiry, note: string, run: VacuumRun): Commit {
  const [uuid, expired] = [metadata["table-uuid"], new Set(snapshots)];
  const after = { ...metadata, snapshots: metadata.snapshots.filter((each) => !expired.has(each)) };
  const changes = [
    ...refs.map((name) => ({ action: "remove-snapshot-ref", "ref-name": name })),
    ...(expired.size === 0
      ? []
      : [{ action: "remove-snapshots", "snapshot-ids": snapshots.map((each) => each["snapshot-id"]) }]),
  ];
  const unmoved = Object.entries(refsOf(metadata)).map(([ref, { "snapshot-id": id }]) => ({
    type: "assert-ref-snapshot-id",
    ref,
    "snapshot-id": id,
  }));
  const updates = {
    ...(changes.length > 0 && run.propertiesAcross(metadata, after)),
    [vacuumProperty]: note,
  };
  return {
    requirements: [
      ...(uuid === undefined ? [] : [{ type: "assert-table-uuid", uuid }]),
      ...(changes.length > 0 ? unmoved : []),
    ],
    updates: [...changes, { action: "set-properties", updates }],
  };
}

async function removeRemains({ before, remains, notes }: Expired, run: VacuumRun): Promise<void> {
  let table = await loadedAgain(before);
  const tagged = await taggedMeanwhile(before, table, run.warn);
  for (let tries = 1; ; tries += 1) {
    const { snapshots } = table.metadata;
    try {
      for (const group of await unusedFiles(table, [...snapshots, ...tagged], remains))
        await removeOwnFiles(table, group);
      break;
    } catch (error) {
      if (!isMissing(error) || tries === triesMax) throw error;
      // Another writer may have expired a retained snapshot, whose files are then in later ones.
      table = await loadedAgain(before);
      const left = new Set(table.metadata.snapshots.map(idOf));
      if (snapshots.every((each) => left.has(idOf(each)))) throw error;
    }
  }
  await (await filesAt(pathOf(run.metadataFolder))).remove(notes);
}

/** Returns the expired snapshots that have got a new ref just before the expiry. No requirement can rule that out, but the metadata files show it. */
async function taggedMeanwhile(before: Table, after: Table, warn: Warn): Promise<Snapshot[]> {
  const filesOf = ({ metadata }: Table): string[] =>
    metadata["metadata-log"]?.map((each) => each["metadata-file"]) ?? [];
  const [known, refs] = [new Set(filesOf(before)), refsOf(before.metadata)];
  const [left, tagged] = [new Set(after.metadata.snapshots.map(idOf)), new Map<string, Snapshot>()];
  const lost = new Map(
    before.metadata.snapshots.flatMap((each) => (left.has(idOf(each)) ? [] : [[idOf(each), each] as const])),
  );
  // The first new entry is the state on which the expiry was decided.
  for (const file of filesOf(after)
    .filter((each) => !known.has(each))
    .slice(1))
    for (const [name, ref] of Object.entries(refsOf((await Table.at(after.pathOf(file))).metadata))) {
      const snapshot = lost.get(String(ref["snapshot-id"]));
      if (snapshot === undefined || name in refs || tagged.has(name)) continue;
      tagged.set(name, snapshot);
      warn({
        code: "UPKEEP_INCOMPLETE",
        text: `The ${ref.type} ${name} of ${after.name} was made just as its snapshot expired, so the catalog has dropped it. Until the next vacuum, its rows can be read from ${file}.`,
      });
    }
  return [...tagged.values()];
}
