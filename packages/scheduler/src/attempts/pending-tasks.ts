/**
 * Holds a stage's tasks that wait for a slot, and chooses the next one for a worker.
 *
 * A worker first takes requeued tasks. Then it takes the tasks in its part of the ring, so that a rerun finds
 * its input in the same worker's cache. Then it takes the next tasks clockwise, for which other workers are
 * too busy. This is consistent hashing with slots as the load bound. Large tasks go first, so that the stage
 * does not end with one long task (Graham 1969: within a third of the optimum). Sizes are grouped into tiers
 * about 25 % wide.
 *
 * Within a tier, tasks are sorted by hash. A worker's share is thus a few ranges, and workers can come and go
 * without a new sort. Union-find over the taken tasks (Tarjan 1975) finds a range's next waiting task in
 * near-constant time.
 */

/** The hashes from `from` to `to`, inclusive. */
export interface HashRange {
  readonly from: number;
  readonly to: number;
}

/** A worker that asks for a task. */
export interface Taker {
  readonly workerId: string;
  /** The worker's ranges of the hash ring. */
  readonly ranges: readonly HashRange[];
  /** Whether some worker is not in `avoided`. If all of them are, the task may run on an avoided worker. */
  hasOtherThan(avoided: ReadonlySet<string>): boolean;
}

/** The maximum number of requeued tasks to search for one that this worker may run. */
const retriesLookedAt = 64;

/** Sizes that differ by less than this factor count as equal, so that ring position decides among them. */
const tierFactor = 1.25;
/**
 * The maximum number of size tiers. The last tier holds all tasks smaller than a thousandth of the largest.
 */
const tiersMax = 32;

/**
 * The upper bound of a task's index. A sort key consists of the task's 32-bit hash followed by 21 bits for
 * its index.
 */
const taskLimit = 2 ** 21;

export interface PendingOptions {
  /** The input bytes of each task, if known. Default: all equal. */
  readonly sizes?: ArrayLike<number> | undefined;
  /** Set if the tasks have no preferred worker, so that the largest goes first to any worker. */
  readonly isPlaceless?: boolean;
}

export class PendingTasks {
  readonly #taskHashes: Uint32Array;
  readonly #isPlaceless: boolean;
  readonly #hashes: Uint32Array;
  readonly #tasks: Uint32Array;
  readonly #positions: Uint32Array;
  /**
   * Union-find pointers for skipping assigned tasks. Each entry is its own position if that task waits, or else a
   * later position. The last entry is a sentinel.
   */
  readonly #next: Uint32Array;
  readonly #isFresh: Uint8Array;
  #freshCount = 0;
  /**
   * The position in the sorted task list at which each non-empty size tier starts, followed by the end of the
   * last tier.
   */
  #tierStarts: readonly number[] = [0];
  /** Requeued tasks, oldest first. */
  readonly #retries: Set<number> = new Set();
  readonly #avoided: Map<number, Set<string>> = new Map();
  /** For each worker and size tier, how many of the worker's hash ranges have no waiting task left. */
  readonly #cursors: Map<string, { readonly ranges: readonly HashRange[]; readonly indexes: Uint32Array }> =
    new Map();

  /** Initially all tasks wait. `hashes[task]` is each task's position on the ring. */
  constructor(hashes: Uint32Array, { sizes, isPlaceless = false }: PendingOptions = {}) {
    const count = hashes.length;
    this.#taskHashes = hashes;
    this.#isPlaceless = isPlaceless;
    this.#hashes = new Uint32Array(count);
    this.#tasks = new Uint32Array(count);
    this.#positions = new Uint32Array(count);
    this.#next = new Uint32Array(count + 1);
    this.#isFresh = new Uint8Array(count).fill(1);
    this.#freshCount = count;
    this.#arrange(sizes);
  }

  get size(): number {
    return this.#freshCount + this.#retries.size;
  }

  /** Reorders the tasks by new size estimates. */
  resize(sizes: ArrayLike<number>): void {
    this.#cursors.clear();
    this.#arrange(sizes);
  }

  #arrange(sizes: ArrayLike<number> | undefined): void {
    const count = this.#taskHashes.length;
    const packed = sortKeys(this.#taskHashes);
    const tiers = tiersOf(count, sizes);
    const ends = new Uint32Array(tiersMax + 1);
    for (let task = 0; task < count; task++) ends[tiers[task]! + 1]! += 1;
    for (let tier = 0; tier < tiersMax; tier++) ends[tier + 1]! += ends[tier]!;
    this.#tierStarts = [...new Set(ends)];
    const places = ends.slice();
    for (let index = 0; index < count; index++) {
      const each = packed[index]!;
      const hash = Math.floor(each / taskLimit);
      const task = each - hash * taskLimit;
      const position = places[tiers[task]!]!++;
      this.#hashes[position] = hash;
      this.#tasks[position] = task;
      this.#positions[task] = position;
      this.#next[position] = this.#isFresh[task] === 1 ? position : position + 1;
    }
    this.#next[count] = count;
  }

  get #tierCount(): number {
    return this.#tierStarts.length - 1;
  }

  has(task: number): boolean {
    return this.#isFresh[task] === 1 || this.#retries.has(task);
  }

  /** Removes a task that has been assigned or is done. */
  remove(task: number): void {
    if (this.#isFresh[task] === 1) this.#takeAt(this.#positions[task]!);
    else this.#retries.delete(task);
  }

  /** Keeps a task away from this worker, as long as another one is available. */
  avoid(task: number, workerId: string): void {
    this.#avoided.getOrInsert(task, new Set()).add(workerId);
  }

  isAvoided(task: number, workerId: string): boolean {
    return this.#avoided.get(task)?.has(workerId) === true;
  }

  /** Makes a task wait for a slot again. */
  requeue(task: number): void {
    if (!this.has(task)) this.#retries.add(task);
  }

  /** Whether any waiting task may run on this worker. */
  hasFor(taker: Taker): boolean {
    return this.#freshCount > 0 || this.#retryFor(taker) !== undefined;
  }

  /** Takes the task that this worker should run next, if there is one for it. */
  take(taker: Taker): number | undefined {
    const task = this.#retryFor(taker) ?? this.#freshFor(taker);
    if (task !== undefined) this.remove(task);
    return task;
  }

  /**
   * Takes a task that has failed on other workers but not on this one, if no other worker can take it.
   *
   * @param hasTaker whether any suitable worker is not in `avoided`
   */
  takeShunned({ workerId }: Taker, hasTaker: (avoided: ReadonlySet<string>) => boolean): number | undefined {
    let looked = 0;
    for (const task of this.#avoided.size === 0 ? [] : this.#retries) {
      const avoided = this.#avoided.get(task);
      if (avoided !== undefined && !avoided.has(workerId) && !hasTaker(avoided)) {
        this.remove(task);
        return task;
      }
      looked += 1;
      if (looked === retriesLookedAt) return undefined;
    }
    return undefined;
  }

  #retryFor(taker: Taker): number | undefined {
    let looked = 0;
    for (const task of this.#retries) {
      const avoided = this.#avoided.get(task);
      if (avoided?.has(taker.workerId) !== true || !taker.hasOtherThan(avoided)) return task;
      looked += 1;
      if (looked === retriesLookedAt) return undefined;
    }
    return undefined;
  }

  #freshFor(taker: Taker): number | undefined {
    if (this.#freshCount === 0) return undefined;
    const tiers = Array.from({ length: this.#tierCount }, (_, tier) => tier);
    const first = this.#isPlaceless
      ? firstOf(tiers, (tier) => this.#ownOf(taker, tier) ?? this.#nearbyOf(taker, tier))
      : firstOf(tiers, (tier) => this.#ownOf(taker, tier));
    return first ?? firstOf(tiers, (tier) => this.#nearbyOf(taker, tier));
  }

  #ownOf({ workerId, ranges }: Taker, tier: number): number | undefined {
    let cursor = this.#cursors.get(workerId);
    if (cursor?.ranges !== ranges) {
      cursor = { ranges, indexes: new Uint32Array(this.#tierCount) };
      this.#cursors.set(workerId, cursor);
    }
    const { indexes } = cursor;
    const end = this.#tierStarts[tier + 1]!;
    // Requeued tasks are kept in a separate set, so a range that has no waiting task left never gets one
    // again.
    for (; indexes[tier]! < ranges.length; indexes[tier]! += 1) {
      const { from, to } = ranges[indexes[tier]!]!;
      const position = this.#waitingFrom(this.#positionOf(from, tier));
      if (position < end && this.#hashes[position]! <= to) return this.#tasks[position];
    }
    return undefined;
  }

  #nearbyOf({ ranges }: Taker, tier: number): number | undefined {
    const [start, end] = [this.#tierStarts[tier]!, this.#tierStarts[tier + 1]!];
    const onward = this.#waitingFrom(this.#positionOf(ranges[0]?.from ?? 0, tier));
    const position = onward < end ? onward : this.#waitingFrom(start);
    return position < end ? this.#tasks[position] : undefined;
  }

  #takeAt(position: number): void {
    this.#isFresh[this.#tasks[position]!] = 0;
    this.#freshCount -= 1;
    this.#next[position] = position + 1;
  }

  /**
   * Returns the first position at or after `start` whose task has never been assigned; the number of tasks if
   * there is none.
   */
  #waitingFrom(start: number): number {
    const next = this.#next;
    let position = start;
    while (next[position] !== position) {
      next[position] = next[next[position]!]!;
      position = next[position]!;
    }
    return position;
  }

  /** Returns the first position in a size tier whose task has a hash of at least `hash`. */
  #positionOf(hash: number, tier: number): number {
    let low = this.#tierStarts[tier]!;
    let high = this.#tierStarts[tier + 1]!;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#hashes[middle]! < hash) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

function sortKeys(hashes: Uint32Array): Float64Array {
  const keys = new Float64Array(hashes.length);
  for (let task = 0; task < hashes.length; task++) keys[task] = hashes[task]! * taskLimit + task;
  return keys.sort();
}

function firstOf(tiers: readonly number[], take: (tier: number) => number | undefined): number | undefined {
  for (const tier of tiers) {
    const task = take(tier);
    if (task !== undefined) return task;
  }
  return undefined;
}

/** Returns the size tier of each task. Tier 0 has the largest. */
function tiersOf(count: number, sizes: ArrayLike<number> | undefined): Uint8Array {
  const tiers = new Uint8Array(count);
  if (sizes === undefined) return tiers;
  let largest = 1;
  for (let task = 0; task < count; task++) largest = Math.max(largest, sizes[task]!);
  for (let task = 0; task < count; task++) {
    const tier = Math.floor(Math.log(largest / Math.max(1, sizes[task]!)) / Math.log(tierFactor));
    tiers[task] = Math.min(tiersMax - 1, tier);
  }
  return tiers;
}
