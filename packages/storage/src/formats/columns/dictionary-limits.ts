/** When a column stops looking for repeated values. It depends only on the values so far, so equal rows give equal files. */

/** With more distinct values in a row group, a dictionary saves little. */
export const entriesMax = 16_384;

/** Random draws from `entriesMax` values repeat about 140 times before so many are distinct. */
const probeEntries = 2_048;
const probeRepeatsMin = 96;

/** Returns whether a dictionary with so many entries, after so many values, should get another one. */
export function isWorthGrowing(entries: number, values: number): boolean {
  return entries === probeEntries ? values - entries >= probeRepeatsMin : entries < entriesMax;
}
