/**
 * Adds to a message about a step the line that added the step. A message needs no code for that if it is given while the step
 * is added (`StepList`), or if it begins with the step, as `"by shop"`, `The step "by shop"` or `rename()` do.
 */

import { atSite, type CallSite, type Warning } from "@fanfold/job";
import { nameOf, type PipelineSteps, type Step } from "./pipeline-steps.js";
import { hoistedIn } from "./traced-rows.js";

type Steps = Pick<PipelineSteps, "steps" | "sites">;

const beforeName = /^(?:The (?:step|function of|broadcast side of) )?(?=")/;

const numbered = /^(\w+)\(\) number (\d+)/;

function stepsOfType(steps: Steps["steps"], type: string): readonly number[] {
  return steps.flatMap((step, id) => (step.type === type && (step.round?.number ?? 1) === 1 ? id : []));
}

/** Returns the words with which a message about a step begins. The functions of aggregators may be in a step of their own. */
export function subjectOf(step: Step): string {
  if (hoistedIn(step) !== undefined) return "A function";
  return "name" in step ? `The step "${String(step.name).replace(/#\d+/g, "")}"` : `${step.type}()`;
}

/** Puts the step and its line before a text. A worker knows no lines, so it names the step such that its client finds the line. */
export function aboutStep({ steps, sites }: Steps, id: number, text: string): string {
  const step = steps[id]!;
  if (sites?.[id]?.line !== undefined) return atSite(sites[id], `${subjectOf(step)} ${text}`);
  const isHoisted = hoistedIn(step) !== undefined;
  if (isHoisted || "name" in step) return `${subjectOf(isHoisted ? steps[id + 1]! : step)} ${text}`;
  const same = stepsOfType(steps, step.type);
  return `${subjectOf(step)} ${same.length > 1 && same.includes(id) ? `number ${same.indexOf(id) + 1} ` : ""}${text}`;
}

/** Returns the call that added the step with which a message begins; undefined if that could be one of several. */
export function siteOfStepIn({ steps, sites = [] }: Steps, message: string): CallSite | undefined {
  const [, type, number] = numbered.exec(message) ?? [];
  if (type !== undefined) return sites[stepsOfType(steps, type)[Number(number) - 1] ?? -1];
  const lead = beforeName.exec(message)?.[0];
  const isMeant = (step: Step): boolean => {
    const name = nameOf(step);
    if (name === undefined) return message.startsWith(`${step.type === "mapped" ? "map" : step.type}()`);
    // Some messages leave out the number of a round.
    const forms = lead === undefined ? [] : [name, name.replace(/#\d+/g, "")];
    return forms.some((form) => message.startsWith(`"${form}"`, lead!.length));
  };
  const meant = steps.flatMap((step, id) => (isMeant(step) ? id : []));
  // The later rounds of a loop repeat the lines of the first, and formatting a line takes time.
  const firsts = meant.filter((id) => (steps[id]!.round?.number ?? 1) === 1);
  const [site, ...others] = (firsts.length > 0 ? firsts : meant).map((id) => sites[id]);
  return others.every((other) => other?.line === site?.line) ? site : undefined;
}

/** Returns a message with the line of the step that it begins with. */
export function withStepLine(pipeline: Steps, message: string): string {
  return atSite(siteOfStepIn(pipeline, message), message);
}

/** Returns the warning with the line of `step`, or by default of the step that its text begins with. */
export function warningWithLine(pipeline: Steps, warning: Warning, step?: number): Warning {
  const text =
    step === undefined ? withStepLine(pipeline, warning.text) : atSite(pipeline.sites?.[step], warning.text);
  return { ...warning, text };
}
