/** `stepRows`: previews the rows of a step of a submitted pipeline. */
import { FanfoldError } from "@fanfold/job";
import { type JobSummary, stageLabel } from "@fanfold/scheduler";
import { type ClientOptions, CoordinatorClient, whileLeadersChange } from "./coordinator-client.js";

/** The maximum number of step names in a message. */
const stepsShown = 20;

/**
 * Returns the first rows of a step as lines of JSON, while the job runs or after it has failed. A worker recomputes part of the step
 * to get them. Rows of a join have only the fields that later steps use, and in a loop only the latest rounds are available.
 *
 * @param step the name of a step or an input
 * @throws `USAGE` if the step has not started, or its input was already deleted; `JOB_UNKNOWN`; any error from
 * the step's code.
 */
export async function* stepRows(
  jobId: string,
  step: string,
  { rows, ...target }: ClientOptions & { readonly rows: number },
): AsyncGenerator<string, void, undefined> {
  const found = await whileLeadersChange(() => stageOf(jobId, step, target));
  let left = rows;
  for (let task = 0; task < found.tasks && left > 0; task += 1) {
    const request = { type: "showRows", jobId, stage: found.id, task, rows: left, step } as const;
    const lines = await whileLeadersChange(() => linesOf(request, target));
    left -= lines.length;
    yield* lines;
  }
}

type Request = Parameters<CoordinatorClient["request"]>[0];

async function linesOf(request: Request, target: ClientOptions): Promise<readonly string[]> {
  using client = await CoordinatorClient.connect(target);
  const answer = await client.request(request);
  if (answer.type !== "rows")
    throw new FanfoldError("INTERNAL", `Unexpected reply from the coordinator: ${answer.type}.`);
  return Buffer.from(answer.lines).toString("utf8").split("\n").slice(0, -1);
}

async function stageOf(
  jobId: string,
  step: string,
  target: ClientOptions,
): Promise<JobSummary["stages"][number]> {
  using client = await CoordinatorClient.connect(target);
  const answer = await client.request({ type: "getJob", jobId });
  if (answer.type !== "job")
    throw new FanfoldError("INTERNAL", `Unexpected reply from the coordinator: ${answer.type}.`);
  const stages = answer.job.stages.filter(({ kind, name }) => kind !== "sample" && name !== undefined);
  const found = stages.find(({ name, within }) => name === step || within?.includes(step));
  if (found !== undefined) return found;
  if (stages.length === 0)
    throw new FanfoldError(
      "USAGE",
      `Job ${jobId} has no steps to show: it is not a pipeline, or its input has not been listed yet.`,
    );
  const names = [
    ...new Set(
      stages.flatMap((stage) => [stageLabel(stage), ...(stage.within ?? []).map((name) => `"${name}"`)]),
    ),
  ];
  const more = names.length > stepsShown ? `, and ${names.length - stepsShown} more` : "";
  throw new FanfoldError(
    "USAGE",
    `Job ${jobId} has no step "${step}". Available steps: ${names.slice(0, stepsShown).join(", ")}${more}.`,
  );
}
