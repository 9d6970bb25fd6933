/**
 * Runs an engine's commands under a supervisor process. Neither Spark nor YARN ends a job when the client is killed, so a process that
 * outlives the client has to.
 */
import { fork } from "node:child_process";
import { fileURLToPath } from "node:url";
import type { EngineEnd, EngineRun } from "../engine.js";
import type { EngineLine } from "../engine-lines.js";
import type { Submission } from "./submission-run.js";

/**
 * A message from the client to the supervisor. The submission comes first. The supervisor passes on the
 * engine's notes and warnings, and ends with an `EngineEnd`.
 */
export type SupervisorMessage = Submission | "stop";

export function supervise(submission: Submission, onLine?: (line: EngineLine) => void): EngineRun {
  const program = fileURLToPath(import.meta.resolve("@fanfold/runners/supervisor"));
  // Detached, because Ctrl-C and `timeout` signal the client's whole process group.
  const child = fork(program, { detached: true, execArgv: [], stdio: "ignore" });
  const ended = new Promise<EngineEnd>((resolve) => {
    const fail = (why: unknown): void => resolve({ isDone: false, how: `${program} has ended: ${why}` });
    child.on("message", (told: EngineEnd | EngineLine) => ("kind" in told ? onLine?.(told) : resolve(told)));
    child.once("error", fail);
    child.once("close", (code, signal) => fail(signal ?? `exit code ${code}`));
  });
  // Sending fails only if the supervisor is gone, which `ended` reports.
  const send = (message: SupervisorMessage): void => void child.send(message, () => undefined);
  send(submission);
  return {
    ended,
    stop: async () => {
      send("stop");
      await ended;
    },
  };
}
