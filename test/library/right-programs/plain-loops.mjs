/** What the expected answers use in place of Fanfold's steps. */

/** Calls `summarize` with the rows of each key, and the first of them. */
export function perGroup(rows, keyOf, summarize) {
  const groups = new Map();
  for (const row of rows) {
    const key = JSON.stringify([keyOf(row)]);
    if (!groups.has(key)) groups.set(key, []);
    groups.get(key).push(row);
  }
  return [...groups.values()].flatMap((group) => summarize(group, group[0]));
}

export function addUp(rows, numberOf) {
  let total = 0;
  for (const row of rows) total += numberOf(row) ?? 0;
  return total;
}

export const ascending = (rows, numberOf) => rows.toSorted((a, b) => numberOf(a) - numberOf(b));
export const descending = (rows, numberOf) => rows.toSorted((a, b) => numberOf(b) - numberOf(a));
export const unique = (values) => [...new Set(values)];
