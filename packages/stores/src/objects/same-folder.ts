import { stat } from "node:fs/promises";
import { isInStore } from "../places/object-place.js";

/** Whether two locations lead to one existing folder. Returns undefined if only the content can tell, as in a store or on two mounts. */
export async function isSameFolder(first: string, second: string): Promise<boolean | undefined> {
  if (isInStore(first) || isInStore(second)) return undefined;
  const [one, other] = await Promise.all(
    [first, second].map((path) => stat(path, { bigint: true }).catch(() => undefined)),
  );
  if (one === undefined || other === undefined) return false;
  // Some shares have no file numbers.
  return one.dev === other.dev && one.ino !== 0n ? one.ino === other.ino : undefined;
}
