/** The log that an attempt's user code writes to. Its lines go to the daemon. */
import type { JobLog } from "@fanfold/job";
import type { ExecutorToDaemon } from "@fanfold/protocol";
import type { AttemptId } from "@fanfold/scheduler";
import type { Link } from "@fanfold/transport";

/** Longer log lines are truncated. */
const logCharsMax = 16 * 1024;

export function attemptLog(link: Link<ExecutorToDaemon>, attempt: AttemptId): JobLog {
  const write =
    (level: "debug" | "info" | "warn" | "error") =>
    (message: string, fields?: Readonly<Record<string, unknown>>): void => {
      const line = { type: "log" as const, attempt, level, message: String(message).slice(0, logCharsMax) };
      link.send(fields === undefined ? line : { ...line, fields: fieldsText(fields) });
    };
  return { debug: write("debug"), info: write("info"), warn: write("warn"), error: write("error") };
}

function fieldsText(fields: Readonly<Record<string, unknown>>): string {
  try {
    return JSON.stringify(fields, (_key, value: unknown) =>
      typeof value === "bigint" ? value.toString() : value,
    ).slice(0, logCharsMax);
  } catch {
    return '"fields that JSON cannot carry"';
  }
}
