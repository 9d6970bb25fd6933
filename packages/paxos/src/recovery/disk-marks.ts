/**
 * Detects that a peer's disk was rolled back, for example by restoring a backup or a machine image.
 *
 * A replica counts its durable writes, and stores the count on its disk. Every message that counts for a
 * quorum carries a {@link DiskMark}: an id of the sender's current boot, the writes that it found at boot,
 * and the writes that are durable now. A boot must find every write that an earlier boot reported as durable.
 * If it finds fewer, it has lost promises or votes. Marks of the same boot are not compared, because a lower
 * count then only means a delayed message.
 *
 * The count is unaffected by truncation, snapshots, catching up and membership changes. A delayed message
 * from an earlier boot may be rejected too, which is the same as losing it.
 *
 * Two numbers per peer are enough: the highest count that any boot reported, and the highest that any other
 * boot reported.
 */
import type { ReplicaId } from "../protocol/ballot.js";
import type { DiskMark, Message } from "../protocol/messages.js";
import type { Outbox } from "../protocol/outbox.js";
import type { Rules } from "../protocol/rules.js";
import type { Incarnations } from "./incarnations.js";

interface Heard {
  /** The counts start over when the peer rejoins as a new incarnation. */
  readonly incarnation: number;
  boot: number;
  /** The highest count that `boot` reported. No other boot reported more. */
  writes: number;
  /** The highest count that any other boot reported. */
  others: number;
}

export interface DiskMarksDependencies {
  readonly rules: Rules;
  readonly outbox: Outbox;
  readonly incarnations: Incarnations;
}

export class DiskMarks {
  readonly #with: DiskMarksDependencies;
  readonly #heard = new Map<ReplicaId, Heard>();

  constructor(dependencies: DiskMarksDependencies) {
    this.#with = dependencies;
  }

  /**
   * Returns false if the sender's disk has lost writes, and tells the sender. Its message must then be
   * ignored.
   */
  vouchFor(from: ReplicaId, message: Message): boolean {
    const disk = "disk" in message ? message.disk : undefined;
    if (disk === undefined) return true;
    const { incarnations, outbox } = this.#with;
    const named = "incarnation" in message ? message.incarnation : undefined;
    if (named === 0) return true;
    // A message without an incarnation may predate a rejoin, so it is checked but not recorded.
    if (named !== undefined) this.#hear(from, named, disk);
    const heard = this.#heard.get(from);
    const incarnation = named ?? incarnations.of(from);
    if (heard?.incarnation !== incarnation || !this.#isLost(heard, disk)) return true;
    outbox.send(from, { type: "stale", remembered: incarnation, boot: disk.boot });
    return false;
  }

  #isLost({ boot, writes, others }: Heard, disk: DiskMark): boolean {
    const { rules } = this.#with;
    const isSameStart = boot === disk.boot && !rules.judgesWithinStart();
    return rules.isDiskLost(disk.found, isSameStart ? others : writes);
  }

  #hear(from: ReplicaId, incarnation: number, { boot, durable }: DiskMark): void {
    const heard = this.#heard.get(from);
    if (!heard || heard.incarnation < incarnation) {
      this.#heard.set(from, { incarnation, boot, writes: durable, others: 0 });
    } else if (heard.incarnation === incarnation) {
      if (boot === heard.boot) heard.writes = Math.max(heard.writes, durable);
      else if (durable > heard.writes) {
        heard.others = heard.writes;
        heard.writes = durable;
        heard.boot = boot;
      } else heard.others = Math.max(heard.others, durable);
    }
  }
}
