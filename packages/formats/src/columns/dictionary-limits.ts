/**
 * Decides when a column gives up its dictionary. The decision depends only on the values so far, so equal
 * rows give identical files.
 */

/** With more distinct values in a row group, a dictionary saves little. */
export const entriesMax = 16_384;

/**
 * The dictionary size at which a column is checked early for too few repeats. For comparison, a column with
 * `entriesMax` equally likely values has about 140 repeats at this size.
 */
const probeEntries = 2_048;
const probeRepeatsMin = 96;

/**
 * Returns whether a dictionary that has `entries` entries after `values` values should take another entry.
 */
export function isWorthGrowing(entries: number, values: number): boolean {
  return entries === probeEntries ? values - entries >= probeRepeatsMin : entries < entriesMax;
}
