/** Sums by name. It is a `Map`, because a user may name a counter `__proto__`. */
export type Totals = Map<string, number>;

/** Adds `sign` times each finite value. New names are dropped once there are `namesMax`. */
export function addTotals(
  totals: Totals,
  values: Readonly<Record<string, number>>,
  sign: 1 | -1,
  namesMax: number,
): void {
  for (const [name, value] of Object.entries(values)) {
    if (!Number.isFinite(value)) continue;
    const sum = totals.get(name);
    if (sum === undefined && totals.size >= namesMax) continue;
    totals.set(name, (sum ?? 0) + sign * value);
  }
}
