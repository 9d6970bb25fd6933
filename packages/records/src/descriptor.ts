import { closeSync } from "node:fs";

/** Holds a file descriptor for `using`, which closes it at the end of the block. */
export function descriptor(fd: number): Disposable & { readonly fd: number } {
  return { fd, [Symbol.dispose]: () => closeSync(fd) };
}
