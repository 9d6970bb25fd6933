/** User code runs in a process group of its own, so that the programs that it starts end with it. */
import type { ChildProcess } from "node:child_process";
import type { Clock } from "@fanfold/transport";

/** The option of `spawn`. Windows has no process groups, and would open a console. */
export const inOwnGroup: { readonly detached: boolean } = { detached: process.platform !== "win32" };

/** How long output may still arrive after an exit. A program that has left the group can hold the pipes for ever. */
const lastOutputMs = 250;

/** Kills a process and its group with SIGKILL. User code gets no chance to react, since it may be what hangs. */
export function killGroup(child: ChildProcess): void {
  // The id of a process that has been reaped may belong to another one.
  if (child.exitCode !== null || child.signalCode !== null) return;
  killMembers(child);
  child.kill("SIGKILL");
}

function killMembers({ pid }: ChildProcess): void {
  try {
    if (pid !== undefined && inOwnGroup.detached) process.kill(-pid, "SIGKILL");
  } catch {
    // The group is empty.
  }
}

interface GroupEnd {
  readonly clock: Clock;
  /** Returns whether the rest of the group may run on. It is called when all messages of the process have arrived. */
  readonly keepsRest?: () => boolean;
}

/**
 * Kills the rest of the group when the process exits, and calls `then` once its last output has arrived.
 * `how` reads like "exited with code 1".
 */
export function whenGroupEnded(
  child: ChildProcess,
  { clock, keepsRest }: GroupEnd,
  then: (how: string) => void,
): void {
  child.once("exit", () => {
    if (keepsRest === undefined) killMembers(child);
    const giveUp = (): void => {
      for (const stream of child.stdio) stream?.destroy();
    };
    // The second timer lets the event loop read the pipes once more, in case it was this process that was slow.
    const cancel = clock.after(lastOutputMs, () => clock.after(1, giveUp));
    child.once("close", () => cancel());
  });
  child.once("close", (code, signal) => {
    if (keepsRest?.() === false) killMembers(child);
    then(signal === null ? `exited with code ${code}` : endedBy(signal));
  });
}

/** Describes death by a signal. The sender of a SIGKILL is unknown, so the text names the likely one. */
function endedBy(signal: NodeJS.Signals): string {
  const why = signal === "SIGKILL" ? " (possibly by the system's out-of-memory killer)" : "";
  return `was killed by ${signal}${why}`;
}
