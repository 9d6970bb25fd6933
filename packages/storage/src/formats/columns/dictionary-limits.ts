/**
 * Decides when a column gives up its dictionary. The decision depends only on the values so far, so equal
 * rows give identical files.
 */

/** With more distinct values in a row group, a dictionary saves little. */
export const entriesMax = 16_384;

/**
 * An early check for columns that rarely repeat. Random draws from `entriesMax` values repeat about 140 times
 * before this many are distinct.
 */
const probeEntries = 2_048;
const probeRepeatsMin = 96;

/**
 * Returns whether a dictionary that has `entries` entries after `values` values should take another entry.
 */
export function isWorthGrowing(entries: number, values: number): boolean {
  return entries === probeEntries ? values - entries >= probeRepeatsMin : entries < entriesMax;
}
