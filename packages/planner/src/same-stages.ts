/**
 * Finds the stages that are unchanged between two versions of a pipeline, so that a resumed job can keep
 * their results.
 */
import type { Plan, Stage } from "@fanfold/job";
import { fingerprintsOf, plainText } from "./fingerprint.js";
import type { PipelineSteps } from "./pipeline-steps.js";
import { shufflesRows } from "./row-order.js";

export interface PlannedSteps {
  readonly steps: PipelineSteps;
  readonly plan: Plan;
}

/** Returns the ids of the stages that are unchanged, and whose inputs are unchanged too. */
export function sameStages(before: PlannedSteps, after: PlannedSteps): ReadonlySet<number> {
  const texts = [before, after].map(({ steps, plan }) => {
    const hashes = fingerprintsOf(steps).map(({ hash }) => hash);
    return plan.stages.map((stage) => stageText(stage, steps, hashes));
  });
  const same = new Set<number>();
  for (const { id, after: sources } of after.plan.stages) {
    if (texts[0]![id] === texts[1]![id] && sources.every((source) => same.has(source))) same.add(id);
  }
  return same;
}

/**
 * Returns the stages whose shuffle for a join has other fields in the new plan, because a changed function uses
 * others, or whose shuffle holds unparsed lines that the new plan does not expect. These stages have the same steps as before, but later stages cannot use their stored results.
 */
export function stagesWithOtherShuffles(
  before: Plan,
  after: Plan,
  pipeline?: PipelineSteps,
): readonly number[] {
  const joinsOf = ({ steps }: Stage): string =>
    plainText(
      steps?.exchanges.map(
        ({ by, side = 0 }) => steps.joins?.find(({ step }) => step === by)?.fields[side],
      ) ?? [],
    );
  const linesOf = ({ steps }: Stage): string => plainText([steps?.early, steps?.parses]);
  return after.stages.flatMap((stage) => {
    const earlier = before.stages[stage.id];
    if (earlier === undefined) return [];
    const sendsRows = stage.steps?.exchanges.some(
      ({ by }) => by !== undefined && shufflesRows(pipeline!.steps[by]!),
    );
    const sentLines = sendsRows === true && earlier.steps?.early !== undefined;
    return (sentLines && linesOf(earlier) !== linesOf(stage)) || joinsOf(earlier) !== joinsOf(stage)
      ? [stage.id]
      : [];
  });
}

/**
 * Returns a text that is equal for two versions of a stage if they write the same data. It omits `needs`, `round`, `cutIntoFiles`, `combines`,
 * `coalesces`, `within`, `reads`, `paths`, `early`, `parses`, `where`, `compares`, `shares`, `lends`, `repeats`, `keepsRows` and `sparesCalls`, which do not affect that data.
 * It also omits the limit of a sample, and the fields in shuffles, which
 * `stagesWithOtherShuffles` compares.
 */
function stageText(
  {
    steps,
    round: _round,
    within: _within,
    needs: _needs,
    cutIntoFiles: _files,
    combines: _combines,
    coalesces: _coalesces,
    input,
    ...own
  }: Stage,
  { outputs }: PipelineSteps,
  hashes: readonly string[],
): string {
  const rest = { ...own, input: input.type === "splitSample" ? { ...input, tasksMax: 0 } : input };
  if (steps === undefined) return plainText(rest);
  const written = outputs.filter(({ name }) => steps.outputs.includes(name));
  return plainText([
    rest,
    hashes[steps.head],
    steps.isStored,
    steps.exchanges.map((exchange) => ({
      ...exchange,
      of: hashes[exchange.of],
      by: hashes[exchange.by ?? -1],
    })),
    written.map(({ name, of, writer }) => [name, hashes[of], writer]),
    [steps.values, steps.folds, steps.merges].map((ids) => ids?.map((id) => hashes[id])),
    steps.broadcasts?.map(({ step, side }) => [hashes[step], side]),
    steps.inPlace?.map((id) => hashes[id]),
  ]);
}
