/**
 * Stores the client's decisions about a job of chains, such as its guessed readers, in a comment of the job's bundle.
 * So they reach every process, engine and later run that gets the code, and the bundle's digest covers them.
 */
import { type AnyJob, type AnyPipeline, checkJob, checkPipeline, isPipeline } from "@fanfold/job";
import { Chain, type ChainBinding, pipelineOfChains } from "@fanfold/planner";
import { decodeValue, encodeValue } from "@fanfold/records";

const mark = "\n//# fanfoldChains=";

export function withChainBinding(code: Uint8Array, binding: ChainBinding): Buffer {
  return Buffer.concat([
    code,
    Buffer.from(`${mark}${Buffer.from(encodeValue(binding)).toString("base64")}\n`),
  ]);
}

export function chainBindingOf(code: Uint8Array): ChainBinding | undefined {
  const bytes = Buffer.from(code.buffer, code.byteOffset, code.length);
  const at = bytes.lastIndexOf(mark);
  if (at < 0) return undefined;
  const text = bytes.toString("latin1", at + mark.length, bytes.indexOf("\n", at + 1));
  return decodeValue(Buffer.from(text, "base64")) as ChainBinding;
}

/** Executors keep what they have compiled for as long as they get the same definition. */
const pipelines = new WeakMap<object, AnyPipeline>();

/** Returns the checked definition for the default export of a bundle. @throws `JOB_INVALID`, `PLAN_DIFFERS` */
export function definitionOf(exported: unknown, readBundle: () => Uint8Array): AnyJob | AnyPipeline {
  const known = pipelines.get(exported as object);
  if (known !== undefined) return known;
  const mayHaveChains =
    typeof exported === "function" ||
    [exported, ...Object.values(exported ?? {})].some((each) => each instanceof Chain);
  const binding = mayHaveChains ? chainBindingOf(readBundle()) : undefined;
  if (binding === undefined)
    return isPipeline(exported) ? checkPipeline(exported) : checkJob(exported as AnyJob);
  const pipeline = pipelineOfChains(exported, binding);
  pipelines.set(exported as object, pipeline);
  return pipeline;
}
