/**
 * Lets a program submit hundreds of jobs at once. Bundling and loading each of them at the same time would keep the process so busy
 * that its connections time out.
 */
import { resolve } from "node:path";
import type { AnyJob, AnyPipeline } from "@fanfold/job";
import PQueue from "p-queue";
import { type BindingOptions, withBoundChains } from "../submission/bind-chains.js";
import { type Bundle, type BundleOptions, bundleCode } from "../submission/bundle-job.js";
import { loadBundle } from "../submission/submission.js";

/**
 * Limits how many bundles are built or loaded at once. The limit is above one, so that a module that awaits
 * something at its top level does not hold up all others.
 */
const queue = new PQueue({ concurrency: 4 });
/** Bundles that are being built. A finished one is not kept, because its files may change. */
const building = new Map<string, Promise<Bundle>>();

/** Bundles a job file, or joins a build of it that is under way. @throws the same errors as `bundleJob` */
export function sharedBundle(file: string, options: BundleOptions & BindingOptions): Promise<Bundle> {
  const jobFile = resolve(file);
  const key = JSON.stringify([jobFile, options.external, options.files]);
  const bundle = building.getOrInsertComputed(key, () =>
    inTurn(() => bundleCode(jobFile, options)).finally(() => building.delete(key)),
  );
  return bundle.then((code) => inTurn(() => withBoundChains(code, options)));
}

const definitions = new WeakMap<Bundle, Promise<AnyJob | AnyPipeline>>();

/** Loads a bundle once for all jobs that share it, because a process never unloads a module. @throws the same errors as `loadBundle` */
export function sharedDefinition(bundle: Bundle, dir: string): Promise<AnyJob | AnyPipeline> {
  return definitions.getOrInsertComputed(bundle, () => inTurn(() => loadBundle(bundle, dir)));
}

/** Runs a CPU-heavy step, with a limit on how many run at once. */
export function inTurn<T>(step: () => Promise<T>): Promise<T> {
  return queue.add(step);
}
