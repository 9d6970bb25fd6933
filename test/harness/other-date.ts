/** Runs processes at another date with libfaketime. Unlike a patched `Date.now`, it also moves the clock that TLS checks certificates by. */
import { spawnSync } from "node:child_process";
import { notTested } from "../oracles.js";

const library: string | undefined = spawnSync("faketime", ["-m", "-f", "+0", "printenv", "LD_PRELOAD"], {
  encoding: "utf8",
}).stdout?.trim();

export const canFakeTime: boolean = library !== undefined && library !== "";
if (!canFakeTime) notTested("processes at another date, as faketime is not installed.");

/** Returns the variables that move a process's time of day by this much. Its timers and the times of files stay real. */
export function clockShiftedBy(shiftMs: number): Record<string, string> {
  return {
    LD_PRELOAD: library ?? "",
    FAKETIME: `${shiftMs < 0 ? "" : "+"}${Math.round(shiftMs / 1_000)}`,
    FAKETIME_DONT_FAKE_MONOTONIC: "1",
    FAKETIME_FORCE_MONOTONIC_FIX: "0",
    NO_FAKE_STAT: "1",
  };
}

/** The options that make a worker give its shifted clock to its executors. */
export const passingShiftedClock: readonly string[] = Object.keys(clockShiftedBy(0)).flatMap((name) => [
  "--pass-env",
  name,
]);
