/** Signal handling for commands that only watch a job: a signal ends the command, but not the job. */
import { ExitError, signalExitCodes } from "../exit-codes.js";

type Signal = keyof typeof signalExitCodes;

/** Runs `watch`; a signal meanwhile prints what `farewell` returns, and ends the command with the signal's exit code. */
export async function watching<T>(farewell: () => string, watch: () => Promise<T>): Promise<T> {
  const signals = Object.keys(signalExitCodes) as Signal[];
  const onSignal = (signal: Signal): void => {
    process.stderr.write(`\n${farewell()}\n`);
    throw new ExitError(signalExitCodes[signal], "stopped watching", { isTold: true });
  };
  for (const signal of signals) process.once(signal, onSignal);
  try {
    return await watch();
  } finally {
    for (const signal of signals) process.off(signal, onSignal);
  }
}

/** Returns the message for a user who has stopped watching a job that is still running. */
export function stillRunningText(id: string): string {
  return `Stopped watching; the job is still running. Watch it again: fanfold status ${id} --follow; cancel it: fanfold cancel ${id}`;
}
