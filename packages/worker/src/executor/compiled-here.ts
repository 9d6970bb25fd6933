/** The compiled code of the job whose tasks this process runs. */
import { type Compiled, compile } from "@fanfold/dataflow";
import type { AnyJob, AnyPipeline } from "@fanfold/job";

/** Tasks of one job come one after the other. */
let latest:
  | { readonly definition: unknown; readonly params: Uint8Array; readonly compiled: Compiled }
  | undefined;

/**
 * Compiles a definition, unless that was done for the task before.
 *
 * @param params as the schema has resolved them, and as they came
 * @throws `JOB_INVALID` for a plan that makes no sense
 */
export function compiledHere(
  definition: AnyJob | AnyPipeline,
  params: { readonly resolved: unknown; readonly encoded: Uint8Array },
): Compiled {
  if (latest?.definition !== definition || Buffer.compare(latest.params, params.encoded) !== 0)
    latest = { definition, params: params.encoded, compiled: compile(definition, params.resolved) };
  return latest.compiled;
}
