/**
 * Makes the entries of a folder durable, after files were created, renamed or removed in it.
 *
 * Some file systems cannot do that. They report `EINVAL` or `ENOTSUP` (CIFS, some FUSE systems, WSL), Windows
 * reports `EPERM`, and some systems cannot open folders at all. Nothing more can be done there, so these
 * errors are ignored.
 */
import { type FileHandle, open } from "node:fs/promises";
import { osCodeOf } from "../os-error.js";

const unopenable: ReadonlySet<string | undefined> = new Set(["EACCES", "EPERM", "EISDIR"]);
const unsyncable: ReadonlySet<string | undefined> = new Set([
  "EINVAL",
  "ENOTSUP",
  "EOPNOTSUPP",
  "ENOSYS",
  "EPERM",
]);

/** @throws the system's error, such as `ENOENT`, or `EIO`, after which the state of the disk is unknown */
export async function syncFolder(path: string): Promise<void> {
  let handle: FileHandle;
  try {
    handle = await open(path, "r");
  } catch (error) {
    if (unopenable.has(osCodeOf(error))) return;
    throw error;
  }
  try {
    await handle.sync();
  } catch (error) {
    if (!unsyncable.has(osCodeOf(error))) throw error;
  } finally {
    await handle.close();
  }
}

/** Like `syncFolder`, but ignores a folder that another worker has moved. */
export async function syncFolderIfAny(path: string): Promise<void> {
  try {
    await syncFolder(path);
  } catch (error) {
    if (osCodeOf(error) !== "ENOENT") throw error;
  }
}
