/**
 * The marks of loads and keys in an Iceberg table. A mark is a property, because the summary of a snapshot expires. But a rollback leaves
 * properties as they are, so the property also names its snapshot, whose summary has the marks before and after it.
 */
import { currentSnapshot, idOf, type Metadata, type Snapshot } from "../format/metadata.js";

/** In the summary of a snapshot that has replaced all rows, and so has removed all keys. */
export const forgetsNote = "fanfold.forgets-keys";

/** Returns the value of a mark's property. */
export function markText(mark: number, snapshot: { readonly id: bigint; readonly sequence: number }): string {
  return `${mark} ${snapshot.id} ${snapshot.sequence}`;
}

/** Returns the value that a snapshot's summary has under the name of the property. */
export function markNote(before: number, after: number): string {
  return `${before} ${after}`;
}

/** Whether the property tells the mark without any earlier snapshot. */
export function isCurrentMark(metadata: Metadata, property: string): boolean {
  const [[stored, id], current] = [
    metadata.properties[property]?.split(" ") ?? [],
    currentSnapshot(metadata),
  ];
  return stored !== undefined && (id === undefined || id === (current && idOf(current)));
}

/** Returns the mark that matches the table's rows: 0 for none, and undefined if the snapshots that would tell have expired. */
export function markIn(metadata: Metadata, property: string, isKey: boolean): number | undefined {
  const [stored, id, sequence] = metadata.properties[property]?.split(" ") ?? [];
  if (isCurrentMark(metadata, property)) return Number(stored);
  const byId = new Map(metadata.snapshots.map((each) => [idOf(each), each]));
  const lineage = lineageOf(currentSnapshot(metadata), byId);
  const ids = new Set(
    lineage.flatMap((each) => [idOf(each), String(each["parent-snapshot-id"] ?? idOf(each))]),
  );
  const ownLineage = lineageOf(byId.get(id ?? ""), byId);
  const undone = ownLineage.filter((each) => !ids.has(idOf(each)));
  const hasCommonParent = undone.length > 0 && ids.has(String(undone.at(-1)!["parent-snapshot-id"]));
  // A table that was replaced as a whole has neither of these signs, and keeps its marks like one whose rows were deleted.
  const isOlder = ({ "sequence-number": own = 0 }: Snapshot): boolean => own > 0 && own < Number(sequence);
  if (stored !== undefined && (ids.has(id!) || !(hasCommonParent || lineage.some(isOlder))))
    return Number(stored);
  for (const { summary = {} } of lineage) {
    if (summary[property] !== undefined) return Number(summary[property].split(" ")[1]);
    if (isKey && summary[forgetsNote] !== undefined) break;
  }
  if (stored === undefined || isKey) return 0;
  const first = undone.findLast(({ summary }) => summary?.[property] !== undefined);
  return hasCommonParent && first ? Number(first.summary![property]!.split(" ")[0]) : undefined;
}

/** Returns a snapshot and those of its ancestors that have not expired, newest first. */
function lineageOf(last: Snapshot | undefined, byId: ReadonlyMap<string, Snapshot>): Snapshot[] {
  const lineage = new Set<Snapshot>();
  for (let each = last; each && !lineage.has(each); each = byId.get(String(each["parent-snapshot-id"])))
    lineage.add(each);
  return [...lineage];
}
