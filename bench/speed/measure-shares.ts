/** Profiles all processes of a command, with the time of the operating system, which V8's profiler does not see. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { Command } from "./contender.js";
import { countShares, shareNames } from "./cpu-shares.js";
import type { BenchOptions } from "./options.js";
import { runCommand } from "./run-command.js";
import { spreadOf } from "./statistics.js";

const samplesPerSecond = 1_000;

/** Median CPU seconds: the sum, then those of `shareNames`. @throws Error without `perf`, or when the command fails. */
export async function measureShares(
  commandFor: (output: string) => Command,
  { dir, repeats }: BenchOptions,
): Promise<number[]> {
  const runs: number[][] = [];
  for (let repeat = 0; repeat < repeats; repeat += 1)
    runs.push(countShares(await samplesOf(commandFor, dir)));
  const shares = shareNames.map((_, at) => spreadOf(runs.map((run) => run[at]!)).median / samplesPerSecond);
  return [shares.reduce((sum, share) => sum + share), ...shares];
}

async function samplesOf(commandFor: (output: string) => Command, dir: string): Promise<string> {
  const cwd = mkdtempSync(join(dir, "shares-"));
  try {
    const record = [
      "perf",
      "record",
      "-N",
      "-e",
      "cpu-clock",
      "-F",
      String(samplesPerSecond),
      "-o",
      "data",
      "--",
    ] as const;
    const { exitCode, complaint } = await runCommand([...record, ...commandFor(join(cwd, "answer"))], cwd);
    if (exitCode !== 0) throw new Error(complaint);
    const print = ["script", "-i", "data", "-F", "ip,sym,dso"];
    return execFileSync("perf", print, { cwd, encoding: "utf8", stdio: "pipe", maxBuffer: 2 ** 29 });
  } finally {
    rmSync(cwd, { recursive: true });
  }
}
