/** Random choices that a seed repeats. */
export class Draws {
  #state: number;

  constructor(seed: number) {
    this.#state = Math.imul(seed + 1, 0x9e3779b1) || 1;
  }

  /** A whole number from 0 to `count - 1`, by xorshift. */
  below(count: number): number {
    this.#state ^= this.#state << 13;
    this.#state ^= this.#state >>> 17;
    this.#state ^= this.#state << 5;
    return Math.floor(((this.#state >>> 0) / 2 ** 32) * count);
  }

  oneIn(count: number): boolean {
    return this.below(count) === 0;
  }

  pick<T>(items: readonly T[]): T {
    return items[this.below(items.length)]!;
  }

  /** Between `least` and `most` different items, in a random order. */
  some<T>(items: readonly T[], least: number, most: number = items.length): T[] {
    const left = [...items];
    const length = Math.min(left.length, least + this.below(most - least + 1));
    return Array.from({ length }, () => left.splice(this.below(left.length), 1)[0]!);
  }
}
