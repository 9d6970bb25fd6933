/** Opens an input file on a disk, in a store, or in the job's bundle. */
import type { InputRange } from "@fanfold/job";
import type { InputFile } from "../bytes/input-file.js";
import { LocalFile } from "../bytes/local-file.js";
import { attachedStore, isAttached } from "./attached-files.js";
import { isInStore } from "./object-place.js";

/**
 * @throws `INPUT_NOT_FOUND`, `INPUT_UNREADABLE`, `INPUT_UNSUPPORTED`, `INPUT_CHANGED`; later reads throw
 *   these too
 */
export async function openFile(range: InputRange): Promise<InputFile> {
  if (isAttached(range))
    return new (await import("./object-file.js")).ObjectFile(attachedStore, range.path, range);
  if (!isInStore(range.path)) return LocalFile.open(range);
  const { storeOf } = await import("./known-stores.js");
  const { store, key } = await storeOf(range.path);
  const { ObjectFile } = await import("./object-file.js");
  return new ObjectFile(store, key, range);
}
