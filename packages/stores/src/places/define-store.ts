/** The definition of an object store, either built in or supplied by the user. */
import { FanfoldError } from "@fanfold/job";
import type { InputStore, ObjectStore } from "./object-store.js";

export interface StoreDefinition {
  /** The URL scheme of the store's paths: `gs` for `gs://bucket/path`. */
  readonly scheme: string;
  /** Opens the bucket that a path names. Only an `ObjectStore` can take the output of jobs. */
  open(bucket: string): InputStore | ObjectStore;
}

/**
 * Defines an object store, as the default export of a module that `FANFOLD_STORES` names.
 *
 * @throws `USAGE` naming what is wrong.
 */
export function defineStore(definition: StoreDefinition): StoreDefinition {
  const { scheme, open } = definition;
  if (typeof scheme !== "string" || !/^[a-z][a-z0-9+.-]+$/.test(scheme))
    throw new FanfoldError("USAGE", 'defineStore: scheme must be lower-case letters and digits, as in "gs"');
  if (typeof open !== "function") throw new FanfoldError("USAGE", "defineStore: open must be a function");
  return definition;
}
