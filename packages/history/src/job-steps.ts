/** Presents the stages of a job as the steps that its author wrote, in the same way on the page and in the terminal. */
import type { StageSummary } from "@fanfold/scheduler";

export interface NamedStage {
  readonly kind: string;
  /** The stage's name. Only the stages of pipelines have one. */
  readonly name?: string;
}

/** Returns a stage's title. A step that sorts takes a sample first, in a stage of the same name. */
export function stepName({ name, kind }: NamedStage): string {
  if (name === undefined) return kind;
  return kind === "sample" ? `${name} (sample)` : name;
}

/**
 * Returns a task's name in the form that `fanfold replay` accepts. If several stages share a name, the last
 * is identified by it, and the others by their numbers.
 */
export function taskName(stages: readonly NamedStage[], stage: number, task: number): string {
  const own = stages[stage];
  if (own?.name === undefined) return `${own?.kind ?? stage}.${task}`;
  return `${stages.findLast(({ name }) => name === own.name) === own ? own.name : stage}.${task}`;
}

/** Returns the command that repeats the task which an error's details name; undefined if they name none. */
export function replayCommand(
  jobId: string,
  stages: readonly NamedStage[],
  { step, stage, stageId, task }: Readonly<Record<string, unknown>>,
): string | undefined {
  if (stage === undefined || typeof task !== "number") return undefined;
  const name =
    step === undefined ? `${stage}.${task}` : JSON.stringify(taskName(stages, Number(stageId), task));
  return `fanfold replay ${jobId} ${name} --inspect-brk`;
}

/** Counts each input once, although a pipeline may read it again. */
export function inputTotals(stages: readonly StageSummary[]): { records: number; bytes: number } {
  const totals = { records: 0, bytes: 0 };
  const seen = new Set<string | undefined>();
  for (const { kind, name, recordsIn, bytesIn } of stages) {
    if (kind !== "map" || seen.has(name)) continue;
    seen.add(name);
    totals.records += recordsIn;
    totals.bytes += bytesIn;
  }
  return totals;
}

/** Groups the stages that are rounds of one step of a loop. Any other stage is a group of its own. */
export function groupRounds<S extends NamedStage>(stages: readonly S[]): [S, ...S[]][] {
  // A round's steps are called `loop/step#3`, but an input that each round reads keeps its plain name.
  const hasRound = ({ name = "" }: S): boolean => /\/.*#\d+$/.test(name);
  const [first, last] = [stages.findIndex(hasRound), stages.findLastIndex(hasRound)];
  const groups: [S, ...S[]][] = [];
  const latest = new Map<string, S[]>();
  for (const [index, stage] of stages.entries()) {
    const step = hasRound(stage) ? stepName(stage).replace(/#\d+/g, "#") : stepName(stage);
    const earlier = index > first && index <= last ? latest.get(step) : undefined;
    if (earlier === undefined) {
      const group: [S] = [stage];
      groups.push(group);
      latest.set(step, group);
    } else earlier.push(stage);
  }
  return groups;
}

/** Returns the round of a step that is under way, else the latest that has run, else the first. */
export function currentRound(rounds: readonly StageSummary[]): StageSummary | undefined {
  const needed = rounds.filter(({ isSkipped }) => isSkipped !== true);
  const begun = needed.filter(({ startedMs }) => startedMs !== null);
  return begun.find(({ finishedMs }) => finishedMs === null) ?? begun.at(-1) ?? needed[0];
}

/** Shortens a name in its middle, because its end may have the round. */
export function clippedName(name: string, charsMax: number): string {
  if (name.length <= charsMax) return name;
  const head = Math.floor((charsMax - 1) / 2);
  return `${name.slice(0, head)}…${name.slice(head + 1 - charsMax)}`;
}
