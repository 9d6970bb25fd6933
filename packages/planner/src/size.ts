/** An estimated size, in bytes of input files. */
export interface Size {
  /** The size that the rows would have if no step dropped any. */
  readonly most: number;
  /** The estimated fraction of that size that remains after rows are dropped. */
  readonly share: number;
}

/** The sizes of a step's inputs. */
export type Sizes = readonly [Size, ...Size[]];

/** The assumed ratio of output rows to input rows, for filters and groupings. */
export const keptShare: number = 1 / 4;

export function bytesOf({ most, share }: Size): number {
  return most * share;
}

export function sameSize(_step: unknown, [size]: Sizes): Size {
  return size;
}

/** Estimates the size of one row per group. */
export function groupedSize(_step: unknown, [{ most, share }]: Sizes): Size {
  return { most: most * keptShare, share };
}
