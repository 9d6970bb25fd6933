/** Opens an input file on a disk, in a store, or in the job's bundle. */
import type { InputRange } from "@fanfold/job";
import type { ByteSpan, InputFile } from "../bytes/input-file.js";
import { LocalFile } from "../bytes/local-file.js";
import { isInStore } from "../places/object-place.js";
import { attachedStore, isAttached } from "./attached-files.js";

/**
 * @throws `INPUT_NOT_FOUND`, `INPUT_UNREADABLE`, `INPUT_UNSUPPORTED`, `INPUT_CHANGED`; later reads throw
 *   these too
 */
export async function openFile(range: InputRange): Promise<InputFile> {
  if (isAttached(range))
    return new (await import("./object-file.js")).ObjectFile(attachedStore, range.path, range);
  if (!isInStore(range.path)) return LocalFile.open(range);
  const [{ storeOf }, { ObjectFile }] = await objectCode();
  const { store, key } = await storeOf(range.path);
  return new ObjectFile(store, key, range);
}

/**
 * Requests spans of an object, without waiting for them. The run's readers find them until the returned function is
 * called and, with `isCached`, for as long as the cache has room.
 */
export async function prefetch(
  range: InputRange,
  spans: readonly ByteSpan[],
  isCached = false,
): Promise<(() => void) | undefined> {
  if (spans.length === 0 || range.version === undefined || isAttached(range)) return undefined;
  const [{ storeOf }, , { ObjectPieces }] = await objectCode();
  const { store, key } = await storeOf(range.path);
  const pieces = new ObjectPieces(store, key, range);
  const releases = Array.from(pieces.of(spans), (piece) => {
    if (isCached) pieces.cache(piece);
    return pieces.hold(piece);
  });
  return () => {
    for (const release of releases) release();
  };
}

type ObjectCode = [
  typeof import("./known-stores.js"),
  typeof import("./object-file.js"),
  typeof import("./object-pieces.js"),
];
let loading: Promise<ObjectCode> | undefined;

/** Imports once, because even a repeated import costs more than opening an object. */
function objectCode(): Promise<ObjectCode> {
  loading ??= Promise.all([
    import("./known-stores.js"),
    import("./object-file.js"),
    import("./object-pieces.js"),
  ]);
  return loading;
}
