/** The tables of `pnpm bench large`. */
import { sizeText } from "../byte-sizes.js";
import { spreadOf } from "../statistics.js";
import { markdownTable } from "../table.js";

export interface LargeRun {
  readonly seconds: number;
  readonly cpuSeconds: number;
  /** The peak of the largest executor, or of the only process. */
  readonly processBytes: number;
  readonly memoryBytes: number;
  readonly tempBytes: number;
  readonly verdict: "right" | "WRONG" | "failed";
}

/** The repeats of one work by one contender, at one size. */
export interface LargeResult {
  readonly size: number;
  readonly work: string;
  readonly contender: string;
  readonly csvBytes: number;
  readonly runs: readonly LargeRun[];
}

/** The columns' names, decimals and values. A summary has the geometric mean of a time, and the maximum of a peak. */
const columns: readonly {
  readonly head: string;
  readonly digits: number;
  readonly isPeak: boolean;
  of(run: LargeRun, csvBytes: number): number;
}[] = [
  { head: "s", digits: 1, isPeak: false, of: (run) => run.seconds },
  { head: "CPU s", digits: 1, isPeak: false, of: (run) => run.cpuSeconds },
  { head: "CPU s/GB", digits: 1, isPeak: false, of: (run, csvBytes) => (1e9 * run.cpuSeconds) / csvBytes },
  { head: "process MiB", digits: 0, isPeak: true, of: (run) => run.processBytes / 2 ** 20 },
  { head: "all MiB", digits: 0, isPeak: true, of: (run) => run.memoryBytes / 2 ** 20 },
  { head: "temp MB", digits: 0, isPeak: true, of: (run) => run.tempBytes / 1e6 },
  { head: "temp ÷ CSV", digits: 2, isPeak: true, of: (run, csvBytes) => run.tempBytes / csvBytes },
];

/** Returns the runs at one size, and a summary for each contender. */
export function sizeReport(results: readonly LargeResult[]): string {
  const heads = columns.map(({ head }) => head);
  const rows = results.map((result) => [result.work, result.contender, ...cellsOf([result])]);
  const summaries = distinct(results, "contender").map((contender) => [
    contender,
    ...cellsOf(results.filter((result) => result.contender === contender)),
  ]);
  return [
    markdownTable([sizeText(results[0]!.size), "contender", ...heads, "answer"], rows),
    markdownTable(["geometric means, and largest peaks", ...heads, "answers"], summaries),
  ].join("\n\n");
}

/** Returns a table of the CPU time per GB at each further size, divided by that at the first. */
export function growthReport(results: readonly LargeResult[]): string {
  const [first, ...others] = distinct(results, "size");
  const works = distinct(results, "work");
  const rows = others.flatMap((size) =>
    distinct(results, "contender").map((contender) => {
      const ratios = works.map((work) => {
        const own = results.filter((result) => result.work === work && result.contender === contender);
        const [before, after] = [first, size].map((each) => own.find((result) => result.size === each)!);
        return cpuPerByte(after!) / cpuPerByte(before!);
      });
      const cells = [...ratios, geometricMean(ratios)].map((ratio) => cellOf(ratio, 2));
      return [`${contender}, ${sizeText(size)} ÷ ${sizeText(first!)}`, ...cells];
    }),
  );
  return markdownTable(["growth of CPU per GB", ...works, "geometric mean"], rows);
}

function cellsOf(results: readonly LargeResult[]): string[] {
  const verdict = verdictOf(results);
  const cells = columns.map(({ of, isPeak, digits }) => {
    const values = results.map(({ runs, csvBytes }) => spreadOf(runs.map((run) => of(run, csvBytes))));
    const value = isPeak
      ? Math.max(...values.map(({ max }) => max))
      : geometricMean(values.map(({ median }) => median));
    // The figures of a run that stopped early would flatter it.
    return cellOf(verdict === "failed" ? Number.NaN : value, digits);
  });
  return [...cells, verdict];
}

function verdictOf(results: readonly LargeResult[]): LargeRun["verdict"] {
  const verdicts = results.flatMap(({ runs }) => runs.map(({ verdict }) => verdict));
  return verdicts.includes("failed") ? "failed" : verdicts.includes("WRONG") ? "WRONG" : "right";
}

function cpuPerByte(result: LargeResult): number {
  if (verdictOf([result]) === "failed") return Number.NaN;
  return spreadOf(result.runs.map(({ cpuSeconds }) => cpuSeconds)).median / result.csvBytes;
}

function cellOf(value: number, digits: number): string {
  return Number.isNaN(value) ? "-" : value.toFixed(digits);
}

function geometricMean(values: readonly number[]): number {
  return Math.exp(values.reduce((sum, value) => sum + Math.log(value), 0) / values.length);
}

function distinct<Key extends keyof LargeResult>(
  results: readonly LargeResult[],
  key: Key,
): LargeResult[Key][] {
  return [...new Set(results.map((result) => result[key]))];
}
