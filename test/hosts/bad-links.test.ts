/** Links that are slow, lossy, or read one byte at a time. */
import { randomBytes } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterEach, describe, expect, it } from "vitest";
import { fanfold, jobs } from "../harness/fanfold-process.js";
import { notTested } from "../oracles.js";
import { closeNetworks, Fleet, partsOf, undisturbed } from "./fleet.js";
import { areAllWanted } from "./host-network.js";
import { findRelayProblem, losePackets } from "./relay.js";

const shape = ["--reducers", "6", "--split-size", "1K"];
const longMs = 300_000;
/** A one-way delay of 25 to 125 ms. */
const late = { type: "delay", meanMs: 75, spreadMs: 50 } as const;
/** The fraction of packets that are lost. */
const lossShare = 0.01;
const mebibyte = 1024 * 1024;
/** The memory of a sender whose reader does not read, with its heap. It must be less than the data. */
const grownBytesMax = 64 * mebibyte;
afterEach(closeNetworks);

const problem = areAllWanted ? await findRelayProblem() : undefined;
if (problem !== undefined) notTested(`bad links: ${problem}`);

async function termsOf(fleet: Fleet, coordinators: readonly string[]): Promise<number> {
  const logs = coordinators.map((name) => fleet.process(name).printed(/^[\s\S]*$/));
  const begun = (await Promise.all(logs)).map(([log]) => log.split('"msg":"leading"').length - 1);
  return begun.reduce((a, b) => a + b);
}

function rssBytes(pid: number): number {
  return Number(readFileSync(`/proc/${pid}/statm`, "utf8").split(" ")[1]) * 4_096;
}

describe.skipIf(!areAllWanted || problem !== undefined)("a fleet whose links are bad", () => {
  it(
    "ends a job right over links of 75 ± 50 ms that lose a packet in a hundred, and hardly changes its leader",
    async () => {
      const coordinators = ["a", "b", "c"];
      const workers = ["w1", "w2"];
      const fleet = await Fleet.start({ coordinators, workers, relayed: [...coordinators, ...workers] });
      const { input, parts } = await undisturbed(fleet.dir, shape);
      await fleet.relay.pass(late);
      for (const name of [...coordinators, ...workers]) losePackets(fleet.network.host(name), lossShare);
      const before = await termsOf(fleet, coordinators);
      const startedMs = performance.now();
      const out = join(fleet.dir, "out");
      const { exitCode, stderr } = await fleet.submit("slow-stages.ts", input, out, shape).finished;
      expect(exitCode, stderr).toBe(0);
      expect(partsOf(out)).toEqual(parts);
      const seconds = (performance.now() - startedMs) / 1000;
      const changes = (await termsOf(fleet, coordinators)) - before;
      console.log(
        `links of 75 ± 50 ms that lose ${lossShare * 100} %: the job took ${seconds.toFixed(1)} s, with ${changes} changes of leader`,
      );
      expect(changes).toBeLessThanOrEqual(3);
    },
    longMs,
  );

  it(
    "ends a job right though one worker loses every second packet, whether it is given up or not",
    async () => {
      const fleet = await Fleet.start({ coordinators: ["a"], workers: ["w1", "w2"] });
      const { input, parts } = await undisturbed(fleet.dir, shape);
      losePackets(fleet.network.host("w1"), 0.5);
      const out = join(fleet.dir, "out");
      const { exitCode, stderr } = await fleet.submit("slow-stages.ts", input, out, shape).finished;
      expect(exitCode, stderr).toBe(0);
      expect(partsOf(out)).toEqual(parts);
    },
    longMs,
  );

  it.each([
    ["from the handshake on", 0],
    ["for a time in the middle of a fetch", 64 * 1024],
  ])(
    "ends a job right though a worker's link passes a byte a second %s, and holds no more for it",
    async (_, afterBytes) => {
      const preload = fileURLToPath(new URL("collect-garbage.cjs", import.meta.url));
      const env = { NODE_OPTIONS: `--require ${JSON.stringify(preload)}` };
      const workers = ["w1", "w2"];
      const fleet = await Fleet.start({ coordinators: ["a"], workers, relayed: workers, env });
      const input = join(fleet.dir, "input.txt");
      // Random letters cannot be compressed. Half of them go from one worker to the other.
      const lines = Array.from({ length: 700_000 }, () => `${randomBytes(165).toString("base64")}\n`);
      writeFileSync(input, lines.join(""));
      const more = ["--reducers", "1", "--split-size", "16M"];
      const calm = join(fleet.dir, "calm");
      const ran = await fanfold([
        "run",
        join(jobs, "sort-lines.ts"),
        input,
        "--out",
        calm,
        ...more,
        "--quiet",
      ]);
      expect(ran.exitCode, ran.stderr).toBe(0);
      await fleet.relay.pass({ type: "trickle", bytesPerSecond: 1, afterBytes });
      const pids = workers.map((name) => fleet.process(name).child.pid ?? 0);
      const before = pids.map(rssBytes);
      let most = 0;
      const watch = setInterval(() => {
        most = Math.max(most, ...pids.map((pid, n) => rssBytes(pid) - (before[n] ?? 0)));
      }, 100);
      const out = join(fleet.dir, "out");
      const { finished } = fleet.submit("sort-lines.ts", input, out, more);
      // A handshake times out, but a fetch waits for as long as bytes arrive.
      if (afterBytes > 0) await fleet.relay.trickled(15).then(() => fleet.relay.pass({ type: "pass" }));
      const { exitCode, stderr } = await finished;
      clearInterval(watch);
      expect(exitCode, stderr).toBe(0);
      expect(partsOf(out)).toEqual(partsOf(calm));
      console.log(`a byte a second: a worker's memory grew by ${Math.round(most / mebibyte)} MiB at most`);
      expect(most).toBeLessThan(grownBytesMax);
    },
    longMs,
  );
});
