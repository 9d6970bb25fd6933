/** Runs the commands that submit a job to an engine, and leaves no job running there. */
import { once } from "node:events";
import { setTimeout } from "node:timers/promises";
import type { EngineEnd, EngineRun } from "../engine.js";
import type { EngineLine } from "../engine-lines.js";
import { startProcess } from "./start-process.js";

/** A program and its arguments. */
type Command = readonly string[];

export interface Submission {
  /** The commands run in order, until one fails or prints that a machine cannot run the job. */
  readonly commands: readonly Command[];
  /** For an engine whose jobs outlive their command: `command` gets the job's id, which `idPattern` finds in what was printed. */
  readonly cancel?: { readonly command: Command; readonly idPattern: string };
  /** Commands that run at the end, whatever the outcome. */
  readonly cleanUp?: readonly Command[];
}

/** How long the tasks of a cancelled job may take to end. */
const cancelGraceMs = 30_000;

export class SubmissionRun implements EngineRun {
  readonly ended: Promise<EngineEnd>;
  readonly #submission: Submission;
  readonly #onLine: (line: EngineLine) => void;
  readonly #abort = new AbortController();
  readonly #stopped = once(this.#abort.signal, "abort").then(() => undefined);

  constructor(submission: Submission, onLine: (line: EngineLine) => void) {
    this.#onLine = onLine;
    this.#submission = submission;
    this.ended = this.#runAll();
  }

  async stop(): Promise<void> {
    this.#abort.abort();
    await this.ended;
  }

  async #runAll(): Promise<EngineEnd> {
    const { commands, cleanUp = [] } = this.#submission;
    let end: EngineEnd = { isDone: true, how: "done" };
    for (const command of commands) {
      end = this.#abort.signal.aborted ? { isDone: false, how: "stopped" } : await this.#run(command);
      if (!end.isDone) break;
    }
    for (const command of cleanUp) await startProcess(command).ended;
    return end;
  }

  async #run(command: Command): Promise<EngineEnd> {
    const { cancel } = this.#submission;
    let id: string | undefined;
    let refusal: string | undefined;
    const run = startProcess(command, {
      onPrinted(printed) {
        if (cancel !== undefined) id ??= printed.match(cancel.idPattern)?.[0];
      },
      onLine: (line) => {
        if (line.kind === "refusal") refusal ??= line.text;
        else this.#onLine(line);
      },
    });
    const end = await Promise.race([run.ended, this.#stopped]);
    if (end?.isDone) return refusal === undefined ? end : { ...end, isDone: false, refusal };
    // Cancel after a failure too, because the command may have crashed while its job goes on.
    const isCancelled = await this.#cancel(id);
    // The command ends after the job's last tasks, which may still be writing.
    if (isCancelled) await Promise.race([run.ended, setTimeout(cancelGraceMs, undefined, { ref: false })]);
    await run.stop();
    // The command may have submitted the job just before it was stopped.
    if (!isCancelled && end === undefined) await this.#cancel(id);
    return run.ended;
  }

  async #cancel(id: string | undefined): Promise<boolean> {
    const { cancel } = this.#submission;
    if (cancel === undefined || id === undefined) return false;
    return (await startProcess([...cancel.command, id]).ended).isDone;
  }
}
