/**
 * A job is bundled with its project's copy of Fanfold, and is loaded by a command or worker that has its own: the engine. An engine
 * ignores the parts of a definition that it does not know, so a bundle refuses to load in an engine with a lower number.
 */
import { FanfoldError } from "./errors/fanfold-error.js";

/** Raise it once in each release that adds a reader, a writer or an option to the definitions. */
export const bundleFormat: number = 1;

/** @throws `JOB_LOAD_FAILED`. A process that announces no engine runs no job, as when it loads a configuration. */
export function checkEngine(engine: { readonly bundleFormat?: number } | undefined): void {
  if (engine !== undefined && (engine.bundleFormat ?? 0) < bundleFormat)
    throw new FanfoldError(
      "JOB_LOAD_FAILED",
      "The job's project has a newer Fanfold than this command or worker. Install the project's version here, or use its own command: npx fanfold",
    );
}
