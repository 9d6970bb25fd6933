import { rmSync } from "node:fs";
import { makeTemporaryFolder } from "@fanfold/tables";

/** Creates a folder that is removed at the end of the block. @throws `OUTPUT_UNWRITABLE`, `DISK_FULL` */
export function temporaryFolder(prefix: string): Disposable & { readonly path: string } {
  const path = makeTemporaryFolder(prefix);
  return { path, [Symbol.dispose]: () => rmSync(path, { recursive: true, force: true }) };
}
