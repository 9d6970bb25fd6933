/**
 * Decides which snapshots and refs expire ("Snapshot Retention Policy" in the Iceberg Table Spec). It keeps more than the specification
 * asks: a snapshot's age counts from the moment at which it was replaced, because a reader may have begun just before that.
 */
import {
  currentSnapshot,
  idOf,
  lineageOf,
  type Metadata,
  type Ref,
  type Snapshot,
} from "../format/metadata.js";

export interface Expiry {
  readonly snapshots: readonly Snapshot[];
  /** The names of branches and tags. */
  readonly refs: readonly string[];
}

export interface Times {
  readonly nowMs: number;
  /** Whatever was current after this time stays. A table's or a branch's own rules can only keep more. */
  readonly cutoffMs: number;
}

type Rule = "min-snapshots-to-keep" | "max-snapshot-age-ms" | "max-ref-age-ms";

/** Returns the table's default for a rule. @throws `Error` if it is not understood */
export function ruleOf({ properties }: Metadata, rule: Rule): number | undefined {
  const text = properties[`history.expire.${rule}`];
  if (text === undefined) return undefined;
  if (/^\+?\d+$/.test(text)) return Number(text);
  throw new Error(`its property history.expire.${rule} is ${JSON.stringify(text)}. Set it to a whole number`);
}

/** Returns the branches and tags. Old tables have only a current snapshot. */
export function refsOf(metadata: Metadata): Readonly<Record<string, Ref>> {
  const id = currentSnapshot(metadata)?.["snapshot-id"];
  return { ...(id !== undefined && { main: { type: "branch", "snapshot-id": id } }), ...metadata.refs };
}

export function expiryOf(metadata: Metadata, { nowMs, cutoffMs }: Times): Expiry {
  const [all, byId] = [refsOf(metadata), new Map(metadata.snapshots.map((each) => [idOf(each), each]))];
  const rule = (ref: Ref | undefined, name: Rule, otherwise: number): number =>
    Number(ref?.[name] ?? ruleOf(metadata, name) ?? otherwise);
  const cutoffOf = (ref: Ref | undefined): number =>
    Math.min(cutoffMs, nowMs - rule(ref, "max-snapshot-age-ms", 0));
  const [kept, inBranch, refs]: [Set<string>, Set<string>, string[]] = [new Set(), new Set(), []];
  for (const [name, ref] of Object.entries(all)) {
    const head = byId.get(String(ref["snapshot-id"]));
    if (head === undefined) throw new Error(`it lacks the snapshot of ${name}`);
    if (
      name !== "main" &&
      nowMs - head["timestamp-ms"] > rule(ref, "max-ref-age-ms", Number.POSITIVE_INFINITY)
    ) {
      refs.push(name);
      continue;
    }
    kept.add(idOf(head));
    if (ref.type !== "branch") continue;
    const [lineage, sinceMs] = [lineageOf(head, byId), cutoffOf(ref)];
    // The clocks of writers differ, so the times may be out of order.
    const recent = lineage.findLastIndex((each) => each["timestamp-ms"] > sinceMs) + 1;
    const count = Math.max(recent + 1, rule(ref, "min-snapshots-to-keep", 1));
    for (const [at, each] of lineage.entries()) (at < count ? kept : inBranch).add(idOf(each));
  }
  // Only the log tells when a rollback has replaced a snapshot.
  const [log, mainMs, othersMs] = [
    metadata["snapshot-log"] ?? [],
    cutoffOf(all["main"]),
    cutoffOf(undefined),
  ];
  for (const [at, entry] of log.entries())
    if (at > 0 && entry["timestamp-ms"] > mainMs) kept.add(String(log[at - 1]!["snapshot-id"]));
  const isKept = (each: Snapshot): boolean =>
    kept.has(idOf(each)) || (!inBranch.has(idOf(each)) && each["timestamp-ms"] > othersMs);
  return { snapshots: metadata.snapshots.filter((each) => !isKept(each)), refs };
}
