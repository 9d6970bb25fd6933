/** Reads the results of a job's `check` steps from its counters. */

/** The result of one `check` step. */
export interface CheckResult {
  readonly name: string;
  readonly rows: number;
  /** Above 0 if the check has warned. If it has failed, the job's error names the rules. */
  readonly brokenRules: number;
  /** The number of rows that fail each rule. A rule of `most` tolerates some. */
  readonly rules: readonly { readonly rule: string; readonly failedRows: number }[];
}

export function checkResults(counters: ReadonlyMap<string, number>): CheckResult[] {
  const names = [
    ...new Set(
      [...counters.keys()].flatMap((key) => /^check (.*): (?:rows|broken rules)$/s.exec(key)?.[1] ?? []),
    ),
  ];
  const counts = new Map(names.map((name) => [name, new Map<string, number>()]));
  // A name may contain ": ", so a counter belongs to the longest name that fits.
  names.sort((a, b) => b.length - a.length);
  for (const [key, count] of counters) {
    const name = names.find((each) => key.startsWith(`check ${each}: `));
    if (name !== undefined) counts.get(name)!.set(key.slice(`check ${name}: `.length), count);
  }
  return [...counts].map(([name, own]) => ({
    name,
    rows: own.get("rows") ?? 0,
    brokenRules: own.get("broken rules") ?? 0,
    rules: [...own]
      .filter(([rule]) => rule !== "rows" && rule !== "broken rules")
      .map(([rule, failedRows]) => ({ rule, failedRows })),
  }));
}
