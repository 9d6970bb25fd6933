import { setFlagsFromString } from "node:v8";

/** Tunes V8 for thousands of tiny runs. Each has new functions and shapes, so optimized code is soon thrown away. */
export function tuneForShortRuns(): void {
  // Since Node 22, V8 counts calls instead, and would complain about an unknown flag.
  if (Number.parseInt(process.versions.node, 10) < 22) setFlagsFromString("--interrupt-budget=1500000");
  for (const flag of ["--no-flush-bytecode", "--heap-growing-percent=400"]) setFlagsFromString(flag);
}
