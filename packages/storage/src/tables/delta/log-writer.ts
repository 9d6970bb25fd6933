/** Writes the files of a Delta log, on a disk or in a store. A file appears whole or not at all. */
import { randomUUID } from "node:crypto";
import { link, mkdir, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { FanfoldError } from "@fanfold/job";
import { osCodeOf } from "../../os-error.js";
import { syncFolderIfAny } from "../../output/disk/sync-folder.js";
import { obeysConditions } from "../../output/objects/conditional-write.js";
import { outputStoreOf } from "../../stores/known-stores.js";
import { isInStore } from "../../stores/object-place.js";
import { logFolder } from "./actions.js";

export interface LogWriter {
  /**
   * Creates a log file, or does nothing if it exists. The caller must read the file to learn who wrote it.
   */
  create(name: string, bytes: Buffer): Promise<void>;
  replace(name: string, bytes: Buffer): Promise<void>;
}

/** @throws `OUTPUT_UNWRITABLE` for a store in which two jobs could both write the same version */
export async function logWriterOf(root: string): Promise<LogWriter> {
  if (!isInStore(root)) return onDisk(root);
  const { store, key } = await outputStoreOf(`${root}/${logFolder}`);
  if (!(await obeysConditions(store, `${key}/.fanfold-${randomUUID()}`))) {
    const message = `${root} cannot be a Delta table: its store has no conditional writes, so concurrent commits could be lost`;
    throw new FanfoldError("OUTPUT_UNWRITABLE", message, { details: { path: root } });
  }
  return {
    create: (name, bytes) => store.writeIf!(`${key}/${name}`, bytes, undefined),
    replace: (name, bytes) => store.write(`${key}/${name}`, bytes),
  };
}

function onDisk(root: string): LogWriter {
  const folder = join(root, logFolder);
  const write = async (name: string, bytes: Buffer, place: typeof link): Promise<void> => {
    const partial = join(folder, `.${randomUUID()}.tmp`);
    if ((await mkdir(folder, { recursive: true })) !== undefined) await syncFolderIfAny(root);
    try {
      await writeFile(partial, bytes, { flush: true });
      await place(partial, join(folder, name));
    } catch (error) {
      if (osCodeOf(error) !== "EEXIST") throw error;
    } finally {
      await rm(partial, { force: true });
    }
    await syncFolderIfAny(folder);
  };
  // Create files with a hard link, because unlike a rename it never replaces an existing file.
  return {
    create: (name, bytes) => write(name, bytes, link),
    replace: (name, bytes) => write(name, bytes, rename),
  };
}
