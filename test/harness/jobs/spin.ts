import { existsSync } from "node:fs";

/** Computes without a pause until the file exists, so its thread reads no message meanwhile. */
export function spinUntilOpen(gate: string): number {
  let state = 1;
  do {
    for (let i = 0; i < 5_000_000; i++) state = (Math.imul(state, 1_103_515_245) + 12_345) | 0;
  } while (!existsSync(gate));
  return state;
}
