/**
 * The marks of loads and keys in an Iceberg table. A mark is a property, because the summary of a snapshot expires. But a rollback leaves
 * properties as they are, so the property also names its snapshot, whose summary has the marks before and after it.
 */
import { currentSnapshot, idOf, lineageOf, type Metadata, type Snapshot } from "../format/metadata.js";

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

/**
 * Returns the properties to set together with an expiry, so that each mark stays what it is. Only a mark that was rolled back needs
 * that, because earlier snapshots tell its value.
 */
export function marksAcross(before: Metadata, after: Metadata): Record<string, string> {
  const [current, byId] = [
    currentSnapshot(before),
    new Map(before.snapshots.map((each) => [idOf(each), each])),
  ];
  if (current === undefined) return {};
  const lineage = lineageOf(current, byId);
  const [ids, firstSequence] = [new Set(lineage.map(idOf)), lineage.at(-1)!["sequence-number"] ?? 0];
  const head = { id: BigInt(idOf(current)), sequence: current["sequence-number"] ?? 0 };
  const entries = Object.entries(before.properties).flatMap(([property, text]) => {
    const [, kind] = /^fanfold\.(load|once)\./.exec(property) ?? [];
    const [stored, id, sequence] = text.split(" ");
    if (kind === undefined || id === undefined || ids.has(id)) return [];
    if (!byId.has(id) && Number(sequence) <= firstSequence) return [];
    const mark = markIn(before, property, kind === "once");
    if (mark === markIn(after, property, kind === "once")) return [];
    // A mark that is later than all snapshots stays unknown.
    if (mark === undefined) return [[property, `${stored} ${id} ${Number.MAX_SAFE_INTEGER}`]];
    return [[property, markText(mark, head)]];
  });
  // A key that `--force` has removed is back after a rollback, and only a summary has it.
  for (const { summary = {} } of lineage) {
    for (const property of Object.keys(summary).filter((name) => /^fanfold\.once\./.test(name)))
      if (!(property in before.properties))
        entries.push([property, markText(Number(summary[property]!.split(" ")[1]), head)]);
    if (summary[forgetsNote] !== undefined) break;
  }
  return Object.fromEntries(entries.toReversed());
}
