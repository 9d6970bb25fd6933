import { once } from "node:events";
import { setImmediate } from "node:timers/promises";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { SimulatedS3, totalsOf } from "../../../scripts/s3/simulated-s3.js";
import { watchedStore } from "../src/objects/watched-store.js";
import type { InputStore } from "../src/places/object-store.js";
import { RequestLimit } from "../src/requests/request-limit.js";
import { askHdfs } from "../src/services/hdfs-requests.js";
import { useS3Access } from "../src/services/s3-access.js";
import { askS3 } from "../src/services/s3-requests.js";
import { get } from "../src/services/web-requests.js";
import { currentStoreRun, inStoreRun, storeUsageSoFar, uninterrupted } from "../src/store-run.js";

let s3: SimulatedS3;
beforeEach(async () => {
  s3 = await SimulatedS3.start();
  for (const [name, value] of Object.entries(s3.variables)) vi.stubEnv(name, value);
  useS3Access({ endpoint: s3.url, region: "us-east-1", accessKeyId: "a", secretAccessKey: "b" });
  for (const path of ["lake/a", "webhdfs/v1/a"]) s3.put(path, "abc");
});
afterEach(() => s3.close());

const reads = {
  s3: () => askS3("lake", { method: "GET", key: "a" }),
  hdfs: () => askHdfs(new URL(s3.url).host, { method: "GET", key: "a", query: {} }),
  web: () => get(`${s3.url}/lake/a`, {}, (answer) => answer.toArray()),
};
const times = (count: number, call: () => Promise<unknown>) =>
  Promise.all(Array.from({ length: count }, call));

/** Holds the next requests back. Resolves, when `count` have arrived, to the function that answers them. */
function held(count: number): Promise<() => void> {
  const answers: ((fault: undefined) => void)[] = [];
  return new Promise((resolve) => {
    s3.faultOf = () =>
      new Promise((answer) => {
        if (answers.push(answer) < count) return;
        s3.faultOf = () => undefined;
        resolve(() => answers.map((each) => each(undefined)));
      });
  });
}

test.each([
  ["s3", 128],
  ["hdfs", 32],
  ["web", 8],
] as const)("%s gets %i reads at a time, and an abort ends only those of its run", async (kind, limit) => {
  const stop = new AbortController();
  const aborted = inStoreRun(() => times(limit + 20, () => reads[kind]().catch((reason) => reason)), stop);
  await held(limit);
  const other = inStoreRun(() => times(3, reads[kind]).then(storeUsageSoFar));
  stop.abort("enough");
  expect(new Set(await aborted)).toEqual(new Set(["enough"]));
  expect((await other).storeUsage).toMatchObject({ requests: 3, retries: 0, bytesRead: 9 });
  expect(s3.takeLog()).toHaveLength(limit + 3);
});

test("neither a change nor the read of a commit waits for downloads, or ends with an abort", async () => {
  const downloads = times(130, reads.s3);
  const answer = await held(128);
  const commit = () =>
    Promise.all([
      askS3("lake", { method: "PUT", key: "b", body: Buffer.from("new") }),
      uninterrupted(reads.s3),
    ]);
  await inStoreRun(commit, { signal: AbortSignal.abort() });
  expect(String(s3.get("lake/b"))).toBe("new");
  answer();
  await downloads;
});

test("a web request may send another after its body", async () => {
  await times(9, () => get(`${s3.url}/lake/a`, {}, (answer) => once(answer.resume(), "end").then(reads.web)));
  expect(s3.takeLog()).toHaveLength(18);
});

test("after a round of refusals, the store gets fewer requests at a time", async () => {
  let left = 128;
  s3.faultOf = () => (left-- > 0 ? "throttle" : undefined);
  s3.delayMs = () => 10;
  const { storeUsage } = await inStoreRun(() => times(256, reads.s3).then(storeUsageSoFar));
  expect(totalsOf(s3.takeLog().slice(128, 200)).inFlight).toBeLessThan(128);
  expect(storeUsage).toMatchObject({ requests: 384, retries: 128 });
});

/** Returns how many requests a busy client has in flight in each round trip. */
async function rounds(
  count: number,
  isRefused: (round: number, place: number) => boolean,
): Promise<number[]> {
  const [limit, sent, sizes] = [new RequestLimit(64), [] as number[], [] as number[]];
  for (let n = 0; n < 64 * count; n++)
    void Promise.resolve(limit.enter("read")).then(() => sent.push(limit.cuts));
  for (let round = 0; round < count; round++) {
    await setImmediate();
    sizes.push(sent.length);
    for (const [place, cuts] of sent.splice(0).entries())
      if (isRefused(round, place)) limit.leaveRefused(cuts);
      else limit.leave();
  }
  return sizes;
}

test("one refusal costs one round trip, and repeated ones find the host's capacity until they end", async () => {
  expect(await rounds(3, (round, place) => round === 0 && place === 0)).toEqual([64, 64, 64]);
  const sizes = await rounds(40, (round, place) => round < 25 && place >= 4);
  expect(Math.max(...sizes.slice(12, 25))).toBeLessThan(8);
  expect(sizes.at(-1)).toBe(64);
});

test("a custom store gets 16 reads at a time, and calls that hang do not hold up a later run", async () => {
  const find = vi.fn((key: string) => new Promise((resolve) => key === "fine" && resolve(undefined)));
  const store = watchedStore({ find } as unknown as InputStore, "tape");
  const stop = new AbortController();
  const hanging = inStoreRun(() => times(64, () => store.find("hangs")), stop);
  stop.abort("enough");
  await expect(hanging).rejects.toBe("enough");
  await inStoreRun(() => times(20, () => store.find("fine")));
  expect(find).toHaveBeenCalledTimes(16 + 20);
});

test("an endpoint gets more than four tries only if it has answered before", async () => {
  const port = Number(new URL(s3.url).port);
  await s3.close();
  await expect(reads.s3()).rejects.toThrow("right?");
  s3 = await SimulatedS3.start(port);
  await expect(reads.s3()).rejects.toThrow("NoSuchKey");
  await s3.close();
  let retries = 0;
  const beforeRetry = async (): Promise<void> => {
    if (++retries === 4) s3 = await SimulatedS3.start(port);
  };
  expect(await askS3("lake", { method: "DELETE", key: "a", beforeRetry })).toMatchObject({ status: 204 });
});

test("concurrent runs have their own states, and work that outlives a run does not find it", async () => {
  const make = (): object => ({});
  const state = () => setImmediate().then(() => currentStoreRun()?.state(make));
  await inStoreRun(async () => {
    const [own, other, [late]] = await Promise.all([
      state(),
      inStoreRun(state),
      inStoreRun(async () => [state()]),
    ]);
    expect(await state()).toBe(own);
    expect(other).not.toBe(own);
    expect(await late).toBeUndefined();
  });
});
