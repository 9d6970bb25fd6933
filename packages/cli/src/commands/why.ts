/** `fanfold why`: explains why a job waits. */
import { CoordinatorClient, isPassing } from "fanfold/internal";
import { ask, clusterOf, jobOf } from "../connection/ask-leader.js";
import { targetOf } from "../connection/target.js";
import { printJson } from "../display/json-answer.js";
import { terminalSafe } from "../display/terminal-safe.js";
import { reasonsFor, type WhySources } from "../display/why-text.js";
import type { JobCommandOptions } from "./jobs.js";

/** @throws `JOB_UNKNOWN`; `NO_COORDINATOR` if no coordinator answers */
export async function why(id: string, options: JobCommandOptions): Promise<void> {
  const sources = await sourcesFor(id, options);
  const reasons = reasonsFor(sources);
  if (options.json) printJson({ id, state: sources.job?.state ?? null, reasons });
  else for (const { text } of reasons) process.stdout.write(`${terminalSafe(text)}\n`);
}

async function sourcesFor(id: string, options: JobCommandOptions): Promise<WhySources> {
  const view = await CoordinatorClient.describe(targetOf(options));
  const nowMs = Date.now();
  // Without a leader, the job cannot be looked up, but the missing leader itself explains the wait.
  if (!view.isLeader) return { job: undefined, cluster: view, events: [], nowMs };
  try {
    return await ask(options, async (client) => {
      const listed = await client.request({ type: "listEvents", afterIndex: 0, jobId: id, follow: false });
      const events = listed.type === "events" ? listed.events : [];
      return { job: await jobOf(client, id), cluster: await clusterOf(client), events, nowMs };
    });
  } catch (error) {
    if (!isPassing(error)) throw error;
    return {
      job: undefined,
      cluster: await CoordinatorClient.describe(targetOf(options)),
      events: [],
      nowMs,
    };
  }
}
