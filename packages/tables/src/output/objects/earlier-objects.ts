/**
 * Determines which objects at an output location Fanfold wrote. As on a disk, only files that a manifest
 * lists may be replaced.
 */
import { FanfoldError } from "@fanfold/job";
import {
  filesInStore,
  isMissing,
  manifestChunkBytes,
  manifestName,
  type ObjectStore,
  objectOutputError,
  outputStoreOf,
  paced,
  pendingName,
  together,
} from "@fanfold/stores";
import { insidePrefix, namedMax } from "../disk/earlier-output.js";
import { holdsForeignFiles, outputExists, type TargetOptions } from "../disk/output-target.js";
import { checkOwner } from "../disk/own-output.js";
import { NameDifference } from "../name-difference.js";
import { below } from "./object-staging.js";

/**
 * Fails if the location holds objects that the job may not replace. @throws `OUTPUT_EXISTS`,
 * `OUTPUT_UNWRITABLE`
 */
export async function checkObjects(out: string, options: TargetOptions): Promise<void> {
  const { store, key } = await outputStoreOf(out);
  const checkKey = async (): Promise<void> => {
    // Refuse an object with the output's own key, because a later job would read that object instead of the
    // output. An empty object is only a folder marker.
    if (key === "" || !((await store.find(key))?.bytes ?? 0)) return;
    const message = `${out} is an object, but the output must be a folder; remove it, or choose another name`;
    throw new FanfoldError("OUTPUT_UNWRITABLE", message, { details: { path: out } });
  };
  try {
    await together([checkKey(), checkReplaceableObjects(store, key, { ...options, out })]);
  } catch (error) {
    throw objectOutputError(out, error);
  }
}

/** Returns whether there is an earlier output. @throws `OUTPUT_EXISTS` */
export async function checkReplaceableObjects(
  store: ObjectStore,
  key: string,
  { out, force, owner }: TargetOptions & { readonly out: string },
): Promise<boolean> {
  const found = namesAt(store, key);
  const first = await found.next();
  if (first.done === true) return false;
  const { head } = filesInStore(store, key);
  if (owner !== undefined) checkOwner(out, owner, (await head(manifestName)) ?? (await head(pendingName)));
  if (!force && ((await store.find(below(key, manifestName)))?.bytes ?? 0) > manifestChunkBytes)
    throw outputExists(out);
  using names = new NameDifference();
  const foreign: string[] = [];
  for await (const name of earlierNames(store, key)) names.addKnown(name);
  names.addFound(first.value);
  for await (const name of found) {
    if (names.surplus >= namedMax) break;
    names.addFound(name);
  }
  for await (const name of paced(names.unknown())) if (foreign.push(name) === namedMax) break;
  if (foreign.length > 0) throw holdsForeignFiles(out, foreign);
  if (!force) throw outputExists(out);
  return true;
}

/** Yields the files of earlier outputs that none of `files` will overwrite. */
export async function* replacedNames(
  store: ObjectStore,
  key: string,
  files: AsyncIterable<{ readonly name: string }>,
): AsyncGenerator<string> {
  using names = new NameDifference();
  for (const name of [manifestName, pendingName]) names.addKnown(name);
  for await (const { name } of files) names.addKnown(name);
  // Skip names with `..`, because a manifest may have been edited, and a store may resolve them to keys
  // outside the output.
  for await (const name of earlierNames(store, key)) if (!/(^|\/)\.\.(\/|$)/.test(name)) names.addFound(name);
  yield* paced(names.unknown());
}

async function* namesAt(store: ObjectStore, key: string): AsyncGenerator<string> {
  const prefix = below(key, "");
  for await (const page of store.list(prefix)) {
    const names = page.map((object) => object.key.slice(prefix.length));
    yield* names.filter((name) => name !== "" && !name.startsWith(insidePrefix));
  }
}

/** Yields the files that the manifests list, and the name of each valid manifest. */
async function* earlierNames(store: ObjectStore, key: string): AsyncGenerator<string> {
  for (const manifest of [manifestName, pendingName]) {
    try {
      for await (const { files = [], replaces = [] } of filesInStore(store, key).parts(manifest))
        yield* [...files.map(({ name }) => name), ...replaces];
      yield manifest;
    } catch (error) {
      if (!(error instanceof SyntaxError) && !isMissing(error)) throw error;
    }
  }
}
