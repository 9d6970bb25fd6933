/**
 * Checks whether the process has enough address space for WebAssembly. Batch schedulers may limit it with
 * `ulimit -v`.
 */
import { readFileSync } from "node:fs";
import { env, execArgv } from "node:process";

/**
 * The minimum address space for using WebAssembly. V8 reserves 10 GiB for each instance, and a task has
 * several that the garbage collector frees late.
 */
const addressBytesMin = 128 * 2 ** 30;

let hasRoom: boolean | undefined;

export function hasRoomForWasm(): boolean {
  // With `--disable-wasm-trap-handler`, V8 reserves only the address space that it can get, so any limit is
  // fine.
  hasRoom ??=
    `${execArgv} ${env["NODE_OPTIONS"]}`.includes("--disable-wasm-trap-handler") ||
    addressLimit() >= addressBytesMin;
  return hasRoom;
}

function addressLimit(): number {
  try {
    const bytes = /^Max address space +(\d+)/m.exec(readFileSync("/proc/self/limits", "latin1"))?.[1];
    return Number(bytes ?? Number.POSITIVE_INFINITY);
  } catch {
    return Number.POSITIVE_INFINITY;
  }
}
