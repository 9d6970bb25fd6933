/**
 * The lines by which an engine's programs talk to the client, such as `fanfold-refusal REASON`. A machine that cannot see
 * the output cannot leave a report there, so they travel through what the engine prints. `fanfold_task.py` writes this form too.
 */

import { unescape as unescapeText } from "node:querystring";

export interface EngineLine {
  /** A `refusal` says why a machine cannot run the job. Only a packed job's driver gets or sends the last four. */
  readonly kind: "refusal" | "note" | "warning" | "run" | "stop" | "done" | "failed";
  readonly text: string;
}

export function formatLine({ kind, text }: EngineLine): string {
  return `fanfold-${kind} ${encodeURIComponent(text)}\n`;
}

/** Returns the message in one line of output, if it has one. Spark may print its progress before it, and Hadoop a tab after it. */
export function parseLine(line: string): EngineLine | undefined {
  const [, kind, text] = /fanfold-(refusal|note|warning|done|failed) (\S*)\s*$/.exec(line) ?? [];
  return kind === undefined ? undefined : { kind: kind as EngineLine["kind"], text: unescapeText(text!) };
}
