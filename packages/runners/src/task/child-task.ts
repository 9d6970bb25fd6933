/**
 * Computes a task in a child process, if it can give up single rows or must name one. The engine sees only the parent,
 * which outlives the rows that crash or block a process.
 */
import { once } from "node:events";
import { type ErrorReport, FanfoldError, type JobLog } from "@fanfold/job";
import { type RowInquiry, reportOf, runInquired } from "@fanfold/worker";
import { type EngineJob, JobFolder } from "../job-folder.js";
import { type Computed, type ComputeLinks, computeTask, type SpooledTask } from "./compute-task.js";

/** The argument of the task program that makes it the child. */
export const childPart = "child";

type Message =
  | { readonly type: "progress"; readonly recordsIn?: number }
  | { readonly type: "warning"; readonly text: string }
  | { readonly type: "computed"; readonly computed: Computed }
  | { readonly type: "failed"; readonly error: ErrorReport };

export async function computeInChild(
  { plan, options }: EngineJob,
  task: SpooledTask,
  inquiry: RowInquiry | undefined,
  links: ComputeLinks,
): Promise<Computed> {
  const { FANFOLD_BLOCKS_FD: _, ...env } = process.env;
  const stallTimeoutMs = inquiry && options.stallTimeoutMs;
  const ends: (Computed | FanfoldError)[] = [];
  const warnings = new Set<string>();
  let recordsIn = 0;
  await runInquired<Message>(inquiry, {
    task: { kind: plan.stages[task.order.stage]!.kind, attempt: task.order },
    program: process.argv[1]!,
    args: [task.order.folder, childPart],
    env,
    dir: task.taskDir,
    stallTimeoutMs,
    orderOf: (own): SpooledTask => ({ ...task, ...own, tracesRecords: inquiry === undefined }),
    onMessage(message) {
      if (message.type === "computed") ends.push(message.computed);
      if (message.type === "failed") ends.push(FanfoldError.fromReport(message.error));
      if (message.type === "warning") warnings.add(message.text);
      if (message.type === "progress") recordsIn = message.recordsIn ?? recordsIn;
      links.onProgress({ recordsIn });
      return ends.length > 0;
    },
    // Hadoop gets the same timeout, and would end the whole task.
    onWaiting: () => stallTimeoutMs === undefined || links.onProgress({ recordsIn }),
  }).finally(() => {
    for (const text of warnings) links.onWarning(text);
  });
  if (ends[0] instanceof FanfoldError) throw ends[0];
  return ends[0]!;
}

/** @param logTo returns the job's log, which calls `onLine` for each line */
export async function serveParent(logTo: (onLine: () => void) => JobLog): Promise<void> {
  const [task] = (await once(process, "message")) as [SpooledTask];
  const send = process.send!.bind(process);
  // Some packages send messages of their own if they can.
  Reflect.deleteProperty(process, "send");
  const tell = (message: Message): Promise<unknown> =>
    new Promise((resolve) => send(message, undefined, undefined, resolve));
  await tell({ type: "progress" });
  await computeTask(new JobFolder(task.order.folder).job, task, {
    log: logTo(() => void tell({ type: "progress" })),
    onProgress: ({ recordsIn }) => void tell({ type: "progress", recordsIn }),
    onWarning: (text) => void tell({ type: "warning", text }),
  }).then(
    (computed) => tell({ type: "computed", computed }),
    (thrown: unknown) => tell({ type: "failed", error: reportOf(thrown) }),
  );
}
