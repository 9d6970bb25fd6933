/**
 * Decides which member an item belongs to, such that nearly everything stays where it is when members come and go.
 *
 * Each member has many points on a circle of 32-bit hashes. An item belongs to the first member clockwise
 * from its hash (Karger et al., "Consistent Hashing and Random Trees", STOC 1997). A new member takes only
 * the items just before its points, which is a fair share from every other member.
 */
import {
  buildPoints,
  insertPoints,
  type PointTable,
  pointAtOrAfter,
  pointsOfMember,
  removePoints,
  ringMembersMax,
} from "./ring-points.js";

export interface RingMember {
  readonly id: string;
  /** The member's relative share, above 0. For a worker, this is its number of slots. */
  readonly weight: number;
}

export interface RingOptions {
  /**
   * The number of points per unit of weight. The relative standard deviation of a member's load is about 1 /
   * √points, so 1,024 keep the fullest of 100 members within about 10 % of the mean.
   */
  readonly pointsPerWeight?: number;
}

/** The hashes `(after, upTo]` clockwise; `after === upTo` is the whole circle. */
export interface RingArc {
  readonly after: number;
  readonly upTo: number;
}

const defaultPointsPerWeight = 1024;

/** An immutable consistent-hash ring. The order in which members are added does not matter. */
export class HashRing {
  /** Ordered by id. */
  readonly members: readonly RingMember[];
  readonly #pointsPerWeight: number;
  readonly #table: PointTable;

  private constructor(members: readonly RingMember[], pointsPerWeight: number, table: PointTable) {
    this.members = members;
    this.#pointsPerWeight = pointsPerWeight;
    this.#table = table;
  }

  /**
   * Builds a ring. If several members have the same id, the last one is used.
   *
   * @throws `RangeError` for a weight that is not a positive number or more than 2,097,152 members.
   */
  static of(members: Iterable<RingMember> = [], options: RingOptions = {}): HashRing {
    const pointsPerWeight = options.pointsPerWeight ?? defaultPointsPerWeight;
    const byId = new Map<string, RingMember>();
    for (const member of members) byId.set(member.id, checkMember(member));
    if (byId.size > ringMembersMax) throw new RangeError(`a ring holds at most ${ringMembersMax} members`);
    const sorted = [...byId.values()].sort((a, b) => (a.id < b.id ? -1 : 1));
    const counts = sorted.map((member) => pointCount(member.weight, pointsPerWeight));
    const ids = sorted.map((member) => member.id);
    return new HashRing(sorted, pointsPerWeight, buildPoints(ids, counts));
  }

  get size(): number {
    return this.members.length;
  }

  has(id: string): boolean {
    return this.members[this.#rankOf(id)]?.id === id;
  }

  /**
   * Returns a ring with this member, which replaces any member with the same id. It takes time linear in the
   * number of points.
   */
  withMember(id: string, weight = 1): HashRing {
    const member = checkMember({ id, weight });
    if (this.has(id)) return this.withoutMember(id).withMember(id, weight);
    const rank = this.#rankOf(id);
    const members = this.members.toSpliced(rank, 0, member);
    const added = pointsOfMember(id, pointCount(weight, this.#pointsPerWeight));
    return new HashRing(members, this.#pointsPerWeight, insertPoints(this.#table, rank, added));
  }

  /** Returns a ring without this member, or the same ring if the id is unknown. */
  withoutMember(id: string): HashRing {
    if (!this.has(id)) return this;
    const rank = this.#rankOf(id);
    return new HashRing(
      this.members.toSpliced(rank, 1),
      this.#pointsPerWeight,
      removePoints(this.#table, rank),
    );
  }

  /** Id of the member that an item with this hash (unsigned, 32 bits) belongs to; `undefined` on an empty ring. */
  ownerOf(hash: number): string | undefined {
    if (this.members.length === 0) return undefined;
    return this.#memberAt(pointAtOrAfter(this.#table, hash)).id;
  }

  /** The first `count` different members clockwise from a hash, its owner first; fewer if there are no more. */
  successors(hash: number, count: number): string[] {
    const found = new Set<string>();
    const wanted = Math.min(count, this.members.length);
    if (wanted <= 0) return [];
    let point = pointAtOrAfter(this.#table, hash);
    while (found.size < wanted) {
      found.add(this.#memberAt(point).id);
      point = this.#nextPoint(point);
    }
    return [...found];
  }

  /** Returns the arcs of the circle that belong to a member; none for an unknown id. */
  arcsOf(id: string): RingArc[] {
    const rank = this.#rankOf(id);
    const member = this.members[rank];
    if (member?.id !== id) return [];
    const { positions, ranks } = this.#table;
    const arcs: RingArc[] = [];
    for (const upTo of pointsOfMember(id, pointCount(member.weight, this.#pointsPerWeight)).sort()) {
      const point = pointAtOrAfter(this.#table, upTo);
      if (ranks[point] !== rank) continue;
      arcs.push({ after: positions[point === 0 ? positions.length - 1 : point - 1]!, upTo });
    }
    return arcs;
  }

  #memberAt(point: number): RingMember {
    return this.members[this.#table.ranks[point]!]!;
  }

  #nextPoint(point: number): number {
    return point + 1 === this.#table.positions.length ? 0 : point + 1;
  }

  /** Returns the index at which `id` is, or would be inserted, in `members`. */
  #rankOf(id: string): number {
    let low = 0;
    let high = this.members.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.members[middle]!.id < id) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

function checkMember(member: RingMember): RingMember {
  if (!(member.weight > 0) || !Number.isFinite(member.weight)) {
    throw new RangeError(`weight of ${member.id} must be a positive number, not ${member.weight}`);
  }
  return { id: member.id, weight: member.weight };
}

function pointCount(weight: number, pointsPerWeight: number): number {
  return Math.max(1, Math.round(weight * pointsPerWeight));
}
