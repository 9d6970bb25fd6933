/** Tests whether this host can reach a job's input and output, without reading any data. */
import { access, constants } from "node:fs/promises";
import { hostname } from "node:os";
import { isInStore } from "../places/object-place.js";
import { storeOf } from "./known-stores.js";

/** @throws the error of the file system or the store */
export async function checkReadable(path: string): Promise<void> {
  if (!isInStore(path)) return access(path, constants.R_OK);
  const { store, key } = await storeOf(path);
  if ((await store.find(key)) === undefined) throw new Error("there is no such file");
}

/** Says what this host cannot do, and how to give it access. */
export function accessProblem(action: string, path: string, error: unknown): string {
  const { code, message } = error as NodeJS.ErrnoException;
  const problem = `The host ${hostname()} cannot ${action} ${path}`;
  if (isInStore(path)) return `${problem}: ${message}\nEach machine needs its own access to this store.`;
  if (code === "EACCES")
    return `${problem}: permission denied. Give access to the user that runs tasks there (uid ${process.getuid?.()}).`;
  const reason = code === "ENOENT" ? "the path does not exist there" : message;
  return `${problem}: ${reason}. Mount the folder at the same path on every machine, or use an hdfs:// or s3:// path.`;
}
