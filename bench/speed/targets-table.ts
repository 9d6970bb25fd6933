/** How contests stand to the targets. */
import type { ContestResult, RunUse, Standing } from "./contest.js";
import { ratioOf, type Spread, spreadOf } from "./statistics.js";
import type { Table } from "./table.js";
import { type Target, targets } from "./targets.js";
import { works } from "./works.js";

/** A row a target whose work was run, with the ratios between runs of one repeat. */
export function targetsTable(results: readonly ContestResult[]): Table {
  const rows = targets.flatMap((target) => {
    const result = results.find(({ title }) => title === works[target.work].title);
    return result === undefined ? [] : [rowOf(target, result)];
  });
  return { head: ["target", "figure", "goal", "median", "min", "max", ""], rows };
}

/** A row per goal whose contenders were run, with their median times. */
export function headlineTable(results: readonly ContestResult[]): Table {
  const rows = targets.flatMap((target) => {
    const { work, of, against, goal } = target;
    const result = results.find(({ title }) => title === works[work].title);
    if (goal === undefined || result === undefined) return [];
    const [own = "", other = ""] = [of, against].map((name) =>
      result.standings.find((standing) => standing.name === name)?.wallSeconds.median.toFixed(2),
    );
    const [, , , median = "", min, max] = rowOf(target, result);
    return [
      [`${work}: ${of.replace("fanfold, ", "")}`, own, against ?? "", other, median, `${min} to ${max}`],
    ];
  });
  return { head: ["work", "s", "against", "s", "speed", "range"], rows };
}

function rowOf(target: Target, result: ContestResult): string[] {
  const { work, of, against, measure, figure, goal } = target;
  const what = { speed: "speed", cpu: "CPU time", seconds: "time" }[measure];
  const unit = measure === "seconds" ? " s" : "×";
  const text = (value: number): string => `${value.toFixed(2)}${unit}`;
  const measured = measuredOf(target, result);
  return [
    `${work}: ${what} of ${of.replace("fanfold, ", "")}${against === undefined ? "" : ` against ${against}`}`,
    `${measure === "speed" ? "≥" : "≤"} ${text(figure)}`,
    goal === undefined ? "" : text(goal),
    ...(measured === undefined ? ["", "", ""] : [measured.median, measured.min, measured.max].map(text)),
    measured === undefined ? "not measured" : verdictOf(target, measured.median),
  ];
}

function verdictOf({ measure, figure, goal }: Target, median: number): string {
  if (measure === "speed" ? median < figure : median > figure) return "NOT MET";
  return goal !== undefined && (measure === "speed" ? median >= goal : median <= goal)
    ? "met, and the goal"
    : "met";
}

function measuredOf({ of, against, measure }: Target, { standings }: ContestResult): Spread | undefined {
  const [own, other] = [of, against].map((name) => standings.find((standing) => standing.name === name));
  if (own === undefined) return undefined;
  if (measure === "seconds") return spreadOf(valuesOf(own, "wallSeconds"));
  if (other === undefined) return undefined;
  if (measure === "speed") return ratioOf(valuesOf(other, "wallSeconds"), valuesOf(own, "wallSeconds"));
  const ratio = ratioOf(valuesOf(own, "cpuSeconds"), valuesOf(other, "cpuSeconds"));
  return Number.isNaN(ratio.median) ? undefined : ratio;
}

/** By repeat; `NaN` where it could not be measured. */
export function valuesOf({ runs }: Standing, name: keyof RunUse): number[] {
  return runs.map((run) => run[name] ?? Number.NaN);
}
