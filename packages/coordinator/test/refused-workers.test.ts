import { encodePlain } from "@fanfold/protocol";
import { expect, it } from "vitest";
import { RefusedWorkers } from "../src/workers/refused-workers.js";

it("names the workers of another version as long as they dial, and refuses most of their connections outright", () => {
  let [nowMs, accepted] = [0, 0];
  const refused = new RefusedWorkers({ elapsedMs: () => nowMs });
  const dial = (name: string): void =>
    refused.dialled("127.0.0.1", "9")?.((codec, open) => {
      const hello = encodePlain({ type: "workerHello", worker: { name, unknown: 1 } });
      open({ close: () => accepted++ } as never).onMessage(codec.decode(hello));
    }, {} as never);
  const after = (seconds: number, names: readonly string[]): string[] => {
    for (let n = 0; n < seconds; n += 1, nowMs += 1_000) names.forEach(dial);
    return refused
      .list([])
      .map(({ name }) => name)
      .sort();
  };
  expect(after(100, ["ash", "elm"])).toEqual(["ash", "elm"]);
  expect(accepted).toBeLessThan(20);
  expect(refused.list([{ name: "ash" }])).toMatchObject([{ name: "elm", address: "127.0.0.1" }]);
  expect(after(80, ["ash"])).toEqual(["ash"]);
  expect(after(20, [])).toEqual([]);
});
