/** Finds the store of a location. The code of a store is loaded when the first of its locations is used. */

import { resolve } from "node:path";
import { env } from "node:process";
import { pathToFileURL } from "node:url";
import { FanfoldError } from "@fanfold/job";
import { defineStore, type StoreDefinition } from "../places/define-store.js";
import {
  adviceOn,
  type BuiltInScheme,
  isBuiltIn,
  isInStore,
  isWebScheme,
  objectPlaceOf,
  storesVariable,
} from "../places/object-place.js";
import type { InputStore, ObjectStore } from "../places/object-store.js";
import { accessText, type BuiltInStore } from "../places/store-access.js";
import { catalogAccess, catalogVariables } from "../services/catalog-access.js";
import { watchedStore } from "./watched-store.js";

const loadS3 = async (): Promise<BuiltInStore> => (await import("../services/s3-store.js")).s3;
const loadAzure = async (): Promise<BuiltInStore> => (await import("../services/azure-store.js")).azure;
const builtIn: Readonly<Record<BuiltInScheme, () => Promise<BuiltInStore>>> = {
  s3: loadS3,
  s3a: loadS3,
  webhdfs: async () => (await import("../services/hdfs-store.js")).webhdfs,
  az: loadAzure,
  abfss: loadAzure,
  gs: async () => (await import("../services/google-store.js")).google,
};

/** A user's own store for any other scheme may predate the built-in one, and takes precedence. */
const reserved: readonly string[] = ["s3", "webhdfs"];

async function builtInStore(scheme: string): Promise<BuiltInStore | undefined> {
  if (!isBuiltIn(scheme) || (!reserved.includes(scheme) && (await ownStore(scheme)) !== undefined))
    return undefined;
  return builtIn[scheme]();
}

/** Returns the schemes of these locations that have a built-in store. */
export function builtInSchemes(locations: Iterable<string>): readonly string[] {
  const schemes = new Set<string>();
  for (const location of locations)
    if (isInStore(location)) schemes.add(location.slice(0, location.indexOf(":")));
  return [...schemes].filter(isBuiltIn).sort();
}

async function builtInStores(schemes: readonly string[]): Promise<readonly BuiltInStore[]> {
  return [...new Set(await Promise.all(schemes.map(builtInStore)))].filter((store) => store !== undefined);
}

/** Returns the current settings and credentials of some stores, for `acceptAccess` in an executor. @throws `USAGE` */
export async function lentAccess(schemes: readonly string[]): Promise<string> {
  const stores = (await builtInStores(schemes)).filter((store) => store.access !== undefined);
  // A task may have to ask a catalog for the credentials of its table.
  const hasCatalog =
    schemes.includes("s3") && Object.keys(catalogVariables()).some((name) => !/proxy$/i.test(name));
  return accessText(hasCatalog ? [...stores, catalogAccess] : stores);
}

/** Returns the environment variables that lead another machine to the same services. They hold no credentials. @throws `USAGE` */
export async function storeVariables(schemes: readonly string[]): Promise<Readonly<Record<string, string>>> {
  const all = await Promise.all((await builtInStores(schemes)).map((store) => store.variables()));
  return Object.fromEntries(all.flatMap(Object.entries).filter(([, value]) => value));
}

/** The user's stores, by the value of `FANFOLD_STORES`. */
const own = new Map<string, Promise<readonly StoreDefinition[]>>();

/** Returns the store of a location, and the key within it. @throws `USAGE` for an unknown scheme */
export async function storeOf(
  location: string,
): Promise<{ readonly store: InputStore; readonly key: string }> {
  const { scheme, bucket, key } = objectPlaceOf(location);
  const definition = (await builtInStore(scheme)) ?? (await ownStore(scheme));
  if (definition !== undefined) return { store: definition.open(bucket), key: key.replace(/\/+$/, "") };
  // Use the built-in web store only as a last resort. A user's own store for http or https may predate it,
  // and takes precedence.
  if (isWebScheme(scheme))
    return { store: new (await import("../services/web-store.js")).WebStore(`${scheme}://${bucket}`), key };
  const message = `No store is registered for ${scheme}:// paths: set ${storesVariable} to its module on every machine that reads or writes the data.${adviceOn(scheme)}`;
  throw new FanfoldError("USAGE", message);
}

/** Like `storeOf`, for an output. @throws `USAGE` also for a read-only store */
export async function outputStoreOf(
  location: string,
): Promise<{ readonly store: ObjectStore; readonly key: string }> {
  const { store, key } = await storeOf(location);
  if (isWritable(store)) return { store, key };
  throw new FanfoldError("USAGE", `${location} cannot be written: its store is read-only.`);
}

function isWritable(store: InputStore | ObjectStore): store is ObjectStore {
  return "beginUpload" in store;
}

async function ownStore(scheme: string): Promise<StoreDefinition | undefined> {
  const modules = env[storesVariable] ?? "";
  const loading = own.getOrInsertComputed(modules, () =>
    Promise.all(modules.split(",").filter(Boolean).map(loaded)),
  );
  return (await loading).find((definition) => definition.scheme === scheme);
}

async function loaded(path: string): Promise<StoreDefinition> {
  try {
    const module = (await import(pathToFileURL(resolve(path)).href)) as { readonly default: StoreDefinition };
    const definition = defineStore(module.default ?? {});
    return {
      scheme: definition.scheme,
      open: (bucket) => watchedStore(definition.open(bucket), definition.scheme),
    };
  } catch (cause) {
    const message = `${storesVariable}: ${path} is not a store module: ${(cause as Error).message}`;
    throw new FanfoldError("USAGE", message, { cause });
  }
}
