/** Tasks of 0.6.0 and earlier logged `hashes` in place of `digest`. Those cover a sample of the rows, which depends on pieces and skips. */
export type DigestType = "digest" | "hashes";

export function digestTypes(hasSkips: boolean): readonly DigestType[] {
  return hasSkips ? ["digest"] : ["digest", "hashes"];
}

/** Whether two stages' sums of this type must be equal. After an upgrade, a stage may have tasks of both types. */
export function areComparable<S extends { readonly pieces?: unknown }>(
  type: DigestType,
  stages: readonly [S, S],
  countedOf: (stage: S, type: DigestType) => readonly unknown[],
): boolean {
  if (type === "hashes" && String(stages[0].pieces) !== String(stages[1].pieces)) return false;
  return stages.every((each) => countedOf(each, type === "digest" ? "hashes" : "digest").length === 0);
}
