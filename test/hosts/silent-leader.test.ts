/** A leader whose packets are dropped in the middle of a loop. The repeated work is counted, since the output would be right either way. */
import { join } from "node:path";
import { afterEach, describe, expect, it } from "vitest";
import { NotedRounds } from "../harness/noted-rounds.js";
import { closeNetworks, desk, Fleet } from "./fleet.js";
import { areAllWanted, hostsProblem } from "./host-network.js";

afterEach(closeNetworks);

const ways = areAllWanted
  ? ["can only receive", "can only send", "is cut off", "is frozen"]
  : ["can only receive"];

describe.skipIf(hostsProblem !== undefined)("no task of a loop runs twice", () => {
  it.each(ways)("when its leader %s in round 10", async (way) => {
    const [ids, workers] = [
      ["a", "b", "c"],
      ["w1", "w2"],
    ];
    const fleet = await Fleet.start({ coordinators: ids, workers, slots: 1 });
    const job = await NotedRounds.start(join(fleet.dir, "job"), fleet.at(), (args) =>
      fleet.network.host(desk).start(args),
    );
    const leader = await fleet.leader();
    const rest = [...ids, ...workers, desk];
    if (way === "is frozen") fleet.process(leader).child.kill("SIGSTOP");
    if (way === "can only receive" || way === "is cut off") fleet.network.cutOneWay([leader], rest);
    if (way === "can only send" || way === "is cut off") fleet.network.cutOneWay(rest, [leader]);
    for (const worker of workers) await fleet.process(worker).printed(/lost the coordinator/);
    expect(await job.finish()).toEqual([]);
  });
});
