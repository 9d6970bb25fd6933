/** Coordinators on hosts of their own, and the links between them cut. The simulation checks how long elections take. */
import { join } from "node:path";
import { afterEach, describe, expect, it } from "vitest";
import { jobs } from "../harness/fanfold-process.js";
import { notTested } from "../oracles.js";
import { closeNetworks, doneOf, Fleet, partsOf, undisturbed } from "./fleet.js";
import { areAllWanted, hostsProblem } from "./host-network.js";

const shape = ["--reducers", "6", "--split-size", "1K"];
/** Ten ticks of twenty milliseconds. */
const electionTimeoutMs = 1_000;
/** Jobs one after the other, with a lease to wait for in each. */
const longMs = 300_000;
afterEach(closeNetworks);

if (hostsProblem !== undefined) notTested(`coordinators whose network fails: ${hostsProblem}`);

async function termsOf(fleet: Fleet, name: string): Promise<number> {
  const [printed] = await fleet.process(name).printed(/^[\s\S]*$/);
  return printed.split('"msg":"leading"').length - 1;
}

/** The first of them that begins to lead after what is done, and how long that takes. */
async function nextLeader(
  fleet: Fleet,
  among: readonly string[],
  act: () => void,
): Promise<{ readonly leader: string; readonly ms: number }> {
  const counts = await Promise.all(among.map((name) => termsOf(fleet, name)));
  const startedMs = performance.now();
  act();
  let isKnown = false;
  const told = among.map(async (name, index) => {
    const again = new RegExp(`(?:[\\s\\S]*?"msg":"leading"){${(counts[index] ?? 0) + 1}}`);
    await fleet.process(name).printed(again);
    return name;
  });
  // On a busy machine one of them may have begun to lead just before.
  const seen = async (): Promise<string> => {
    for (;;) {
      const { leader } = await fleet.view(among);
      if (isKnown || (leader !== null && among.includes(leader))) return leader ?? "";
    }
  };
  const leader = await Promise.race([...told, seen()]);
  isKnown = true;
  return { leader, ms: performance.now() - startedMs };
}

function tell(what: string, { leader, ms }: { readonly leader: string; readonly ms: number }): void {
  console.log(
    `${what}: ${leader} leads after ${Math.round(ms)} ms (the election timeout is ${electionTimeoutMs} ms)`,
  );
}

/** Pairs of hosts without the one that still reaches everybody. */
function cutAllBut(fleet: Fleet, hub: string, ids: readonly string[]): void {
  const others = ids.filter((id) => id !== hub);
  fleet.network.cut(others, others);
}

describe.skipIf(hostsProblem !== undefined || !areAllWanted)("coordinators on hosts of their own", () => {
  it(
    "go on without a leader that is cut off from its peers and workers; it refuses, and follows when healed",
    async () => {
      const ids = ["a", "b", "c"];
      const fleet = await Fleet.start({ coordinators: ids, workers: ["w1", "w2"] });
      const { input, parts } = await undisturbed(fleet.dir, shape);
      const out = join(fleet.dir, "out");
      const old = await fleet.leader();
      const others = ids.filter((id) => id !== old);
      const submitted = fleet.submit("slow-stages.ts", input, out, shape);
      await fleet.job((job) => doneOf(job, "map") > 0);
      const next = await nextLeader(fleet, others, () => fleet.network.cut([old], [...others, "w1", "w2"]));
      tell("the leader is cut off with its minority", next);
      await fleet.process(old).printed(/the term has ended/);
      // Asked on its own side of the cut. From the desk, a client would go on to the new leader.
      expect((await fleet.view([old], old)).leader).toBeNull();
      const refused = await fleet.network
        .host(old)
        .run([
          "submit",
          "--quiet",
          "--json",
          "--out",
          join(fleet.dir, "no"),
          join(jobs, "slow-stages.ts"),
          input,
          ...fleet.at([old]),
        ]);
      expect(refused.exitCode).not.toBe(0);
      expect(refused.stdout).toContain("NO_LEADER");
      const { exitCode, stderr, stdout } = await submitted.finished;
      expect(exitCode, stderr).toBe(0);
      expect(partsOf(out)).toEqual(parts);
      fleet.network.heal();
      await fleet.until((view) => view.toleratedFailures === 1 && view.leader !== null);
      const { id } = JSON.parse(stdout) as { readonly id: string };
      expect(await fleet.events(id, "jobSucceeded")).toHaveLength(1);
      expect(partsOf(out)).toEqual(parts);
    },
    longMs,
  );

  it(
    "finish every job, right, while the leader, a follower or a worker can only send, or only receive",
    async () => {
      const ids = ["a", "b", "c"];
      const fleet = await Fleet.start({ coordinators: ids, workers: ["w1", "w2", "w3"] });
      const { input, parts } = await undisturbed(fleet.dir, shape);
      const all = [...ids, "w1", "w2", "w3"];
      for (const who of ["leader", "follower", "worker"] as const) {
        for (const way of ["send", "receive"] as const) {
          const leader = await fleet.leader();
          const follower = ids.find((id) => id !== leader) ?? "";
          const host = { leader, follower, worker: "w1" }[who];
          const rest = all.filter((name) => name !== host);
          const out = join(fleet.dir, `${who}-${way}`);
          const startedMs = performance.now();
          if (way === "send") fleet.network.cutOneWay(rest, [host]);
          else fleet.network.cutOneWay([host], rest);
          const { exitCode, stderr } = await fleet.submit("slow-stages.ts", input, out, shape).finished;
          expect(exitCode, `${who} can only ${way}: ${stderr}`).toBe(0);
          expect(partsOf(out), `${who} can only ${way}`).toEqual(parts);
          const ms = Math.round(performance.now() - startedMs);
          fleet.network.heal();
          await fleet.until(
            (view) => view.toleratedFailures === 1 && view.leader !== null && view.workers.length === 3,
          );
          console.log(
            `${who} can only ${way}: the job took ${ms} ms, and it was healed ${Math.round(performance.now() - startedMs) - ms} ms later`,
          );
        }
      }
    },
    longMs,
  );

  it(
    "are led by the only one of five that reaches a quorum, when all other links are cut (quorum loss)",
    async () => {
      const ids = ["a", "b", "c", "d", "e"];
      const fleet = await Fleet.start({ coordinators: ids, workers: ["w1"] });
      const { input, parts } = await undisturbed(fleet.dir, shape);
      const old = await fleet.leader();
      const hub = ids.find((id) => id !== old) ?? "";
      const next = await nextLeader(fleet, [hub], () => cutAllBut(fleet, hub, ids));
      tell("quorum loss", next);
      expect(next.leader).toBe(hub);
      const out = join(fleet.dir, "out");
      const { exitCode, stderr } = await fleet.submit("slow-stages.ts", input, out, shape).finished;
      expect(exitCode, stderr).toBe(0);
      expect(partsOf(out)).toEqual(parts);
    },
    longMs,
  );

  it(
    "are led by the only one of five that reaches a quorum, though its log is behind (constrained election)",
    async () => {
      const ids = ["a", "b", "c", "d", "e"];
      const fleet = await Fleet.start({ coordinators: ids, workers: ["w1"] });
      const { input, parts } = await undisturbed(fleet.dir, shape);
      const old = await fleet.leader();
      const hub = ids.find((id) => id !== old) ?? "";
      fleet.network.cut([hub], [old]);
      const out = join(fleet.dir, "out");
      const { exitCode, stderr } = await fleet.submit("slow-stages.ts", input, out, shape).finished;
      expect(exitCode, stderr).toBe(0);
      const next = await nextLeader(fleet, [hub], () => {
        cutAllBut(fleet, hub, ids);
        fleet.network.cut([old], [...ids, "w1"]);
      });
      tell("constrained election", next);
      const again = join(fleet.dir, "again");
      expect((await fleet.submit("slow-stages.ts", input, again, shape).finished).exitCode).toBe(0);
      for (const each of [out, again]) expect(partsOf(each)).toEqual(parts);
    },
    longMs,
  );

  it(
    "change their leader at most once when they are a chain",
    async () => {
      const ids = ["a", "b", "c"];
      const fleet = await Fleet.start({ coordinators: ids, workers: ["w1"] });
      const { input, parts } = await undisturbed(fleet.dir, shape);
      const old = await fleet.leader();
      const [middle = "", end = ""] = ids.filter((id) => id !== old);
      const before = (await Promise.all(ids.map((id) => termsOf(fleet, id)))).reduce((a, b) => a + b);
      fleet.network.cut([old], [end]);
      for (const each of ["first", "second", "third"]) {
        const out = join(fleet.dir, each);
        const { exitCode, stderr } = await fleet.submit("slow-stages.ts", input, out, shape).finished;
        expect(exitCode, stderr).toBe(0);
        expect(partsOf(out)).toEqual(parts);
      }
      const after = (await Promise.all(ids.map((id) => termsOf(fleet, id)))).reduce((a, b) => a + b);
      console.log(
        `chain of ${old}, ${middle}, ${end}: ${after - before} changes of leader during three jobs`,
      );
      expect(after - before).toBeLessThanOrEqual(1);
    },
    longMs,
  );
});
