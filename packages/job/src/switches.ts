/** Switches that turn optimizations off. Results are the same either way, which the tests check. */

/** `FANFOLD_KERNELS` covers kernels and generated code, and `FANFOLD_ANALYSIS` the analysis of users' functions. */
export type Switch = "FANFOLD_KERNELS" | "FANFOLD_ANALYSIS";

const holder = globalThis as { process?: { env: Readonly<Record<string, string | undefined>> } };

export function isSwitchedOff(name: Switch): boolean {
  return holder.process?.env[name] === "off";
}
