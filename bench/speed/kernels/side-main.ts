/**
 * One side of a comparison: `side-main.js NUMBER with|without INPUT`, INPUT being a `KernelInput` as JSON. Runs a round for each message that
 * it gets, and answers with a `RoundResult`. Sides have processes of their own, since a class that has worked in both ways is compiled for both.
 */
import type { KernelInput } from "./kernel-work.js";
import { kernelWorks } from "./kernel-works.js";

export interface RoundResult {
  readonly cpuMs: number;
  readonly answer: string | number;
}

const [number, side, input = "{}"] = process.argv.slice(2);
const work = kernelWorks[Number(number)];
if (work === undefined || process.send === undefined)
  throw new Error(`no kernel work ${number}, or no parent`);
const makeRound = await work.prepare(JSON.parse(input) as KernelInput, side === "with");

process.on("message", async () => {
  const round = await makeRound();
  const before = process.cpuUsage();
  await round.run();
  const { user, system } = process.cpuUsage(before);
  const cpuMs = (user + system) / 1000 - (round.sparedMs?.() ?? 0);
  process.send!({ cpuMs, answer: await round.answer() } satisfies RoundResult);
});
