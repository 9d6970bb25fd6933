/** Selects which unmatched keys a join keeps: none, those of one side, or all. */
export type JoinKind = "inner" | "left" | "right" | "full";

/** The values of both sides for one key; `undefined` for the side that does not have it. */
export type Joined<V, W, H extends JoinKind> = readonly [
  H extends "right" | "full" ? V | undefined : V,
  H extends "left" | "full" ? W | undefined : W,
];
