import { setFlagsFromString } from "node:v8";

/** Tunes V8 for thousands of tiny runs. Each has new functions and shapes, so optimized code is soon thrown away. */
export function tuneForShortRuns(): void {
  for (const flag of ["--no-flush-bytecode", "--heap-growing-percent=400"]) setFlagsFromString(flag);
}
