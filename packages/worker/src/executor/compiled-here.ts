/** Caches the compiled form of the job that this process is running. */
import { type Compiled, compileAccepted } from "@fanfold/dataflow";
import type { AnyJob, AnyPipeline } from "@fanfold/job";

/** One entry is enough, because the tasks of a job usually run consecutively. */
let latest:
  | { readonly definition: unknown; readonly params: Uint8Array; readonly compiled: Compiled }
  | undefined;

/**
 * Compiles a definition, unless that was done for the task before.
 *
 * @param params The parameters after schema validation, and in their original encoding.
 * @throws `JOB_INVALID` if the plan is invalid
 */
export function compiledHere(
  definition: AnyJob | AnyPipeline,
  params: { readonly resolved: unknown; readonly encoded: Uint8Array },
): Compiled {
  if (latest?.definition !== definition || Buffer.compare(latest.params, params.encoded) !== 0)
    latest = { definition, params: params.encoded, compiled: compileAccepted(definition, params.resolved) };
  return latest.compiled;
}
