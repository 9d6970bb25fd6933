/** Writes the files of a Delta log, on a disk or in a store. A file appears whole or not at all. */
import { randomUUID } from "node:crypto";
import { existsSync } from "node:fs";
import { link, mkdir, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { FanfoldError } from "@fanfold/job";
import { isInStore, osCodeOf, outputStoreOf, syncFolderIfAny } from "@fanfold/stores";
import { obeysConditions } from "../../output/objects/conditional-write.js";
import { logFolder } from "./actions.js";

export interface LogWriter {
  /** Prepares the content of a log file. On a disk, this takes the space that the file needs. */
  stage(bytes: Buffer): Promise<StagedFile>;
}

export interface StagedFile {
  /** Creates a log file, or does nothing if it exists. The caller must read the file to learn who wrote it. */
  create(name: string): Promise<void>;
  replace(name: string): Promise<void>;
  /** Must be called in the end, also after `create` or `replace`. */
  discard(): Promise<void>;
}

/** @throws `OUTPUT_UNWRITABLE` for a store in which two jobs could both write the same version */
export async function logWriterOf(root: string): Promise<LogWriter> {
  if (!isInStore(root)) return { stage: (bytes) => stageOnDisk(root, bytes) };
  const { store, key } = await outputStoreOf(`${root}/${logFolder}`);
  if (!(await obeysConditions(store, `${key}/.fanfold-${randomUUID()}`))) {
    const message = `${root} cannot be a Delta table: its store has no conditional writes, so concurrent commits could be lost`;
    throw new FanfoldError("OUTPUT_UNWRITABLE", message, { details: { path: root } });
  }
  return {
    stage: async (bytes) => ({
      create: (name) => store.writeIf!(`${key}/${name}`, bytes, undefined),
      replace: (name) => store.write(`${key}/${name}`, bytes),
      discard: async () => undefined,
    }),
  };
}

async function stageOnDisk(root: string, bytes: Buffer): Promise<StagedFile> {
  const folder = join(root, logFolder);
  const partial = join(folder, `.${randomUUID()}.tmp`);
  const discard = (): Promise<void> => rm(partial, { force: true });
  const place = async (name: string, move: typeof link): Promise<void> => {
    // Hadoop checks a local file against this checksum, which an earlier file of that name may have left.
    if (move === rename || !existsSync(join(folder, name)))
      await rm(join(folder, `.${name}.crc`), { force: true });
    await move(partial, join(folder, name)).catch((error: unknown) => {
      if (osCodeOf(error) !== "EEXIST") throw error;
    });
    await syncFolderIfAny(folder);
  };
  if ((await mkdir(folder, { recursive: true })) !== undefined) await syncFolderIfAny(root);
  await writeFile(partial, bytes, { flush: true }).catch(async (error: unknown) => {
    await discard();
    throw error;
  });
  // Create files with a hard link, because unlike a rename it never replaces an existing file.
  return { create: (name) => place(name, link), replace: (name) => place(name, rename), discard };
}
