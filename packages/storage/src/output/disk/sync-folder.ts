/**
 * Makes the names in a folder durable: files that were created, renamed or removed there.
 *
 * Not every file system can. Where it has no such call it answers `EINVAL` or `ENOTSUP` (CIFS, some FUSE systems, WSL),
 * Windows answers `EPERM`, and some systems do not open folders at all. Nothing more can be done there, so this is not an error.
 */
import { type FileHandle, open } from "node:fs/promises";
import { osCodeOf } from "../../os-error.js";

const unopenable: ReadonlySet<string | undefined> = new Set(["EACCES", "EPERM", "EISDIR"]);
const unsyncable: ReadonlySet<string | undefined> = new Set([
  "EINVAL",
  "ENOTSUP",
  "EOPNOTSUPP",
  "ENOSYS",
  "EPERM",
]);

/** @throws what the system says: `ENOENT`, or `EIO`, after which nobody knows what is on the disk. */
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

/** The same where somebody else may have moved the folder on. */
export async function syncFolderIfAny(path: string): Promise<void> {
  try {
    await syncFolder(path);
  } catch (error) {
    if (osCodeOf(error) !== "ENOENT") throw error;
  }
}
