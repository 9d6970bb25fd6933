/** How many processes are in the same phase at the same moment: each leaves a file with its id while it is there. */
import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

/** A machine that is so busy that a second process does not run within this time is as good as one that runs one. */
const waitMs = 60_000;

/** Stays until as many are present, but not for ever; returns how many were seen at once. */
export async function presentTogether(dir: string, phase: string, expected: number): Promise<number> {
  mkdirSync(dir, { recursive: true });
  const mine = join(dir, `${phase}-${process.pid}`);
  writeFileSync(mine, "");
  const deadline = Date.now() + waitMs;
  let most = 0;
  while (most < expected && Date.now() < deadline) {
    most = Math.max(most, readdirSync(dir).filter((file) => file.startsWith(`${phase}-`)).length);
    await sleep(5);
  }
  // Where it has seen the others, its file stays: they must see it too, however late they look.
  if (most < expected) await rm(mine);
  return most;
}
