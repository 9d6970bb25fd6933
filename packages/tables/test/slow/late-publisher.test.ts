/** A worker freezes at each of its requests to a store in turn, while others end its job and publish the next one. */
// @module-tag breadth

import { whileTrue } from "@fanfold/stores";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { fileOf, temporaryFolder } from "../../../formats/test/files.js";
import { storesVariable } from "../../../stores/src/places/object-place.js";
import { MemoryStore } from "../../../stores/test/memory-store.js";
import {
  commitPublication,
  discardDestination,
  type PublishRequest,
  preparePublication,
  publish,
} from "../../src/index.js";
import { uploadedJob } from "../s3-jobs.js";

const scratch = temporaryFolder();
const out = "memory://bucket/out";
let store: MemoryStore;

beforeAll(() => {
  vi.useFakeTimers({ toFake: ["Date"] });
  vi.stubGlobal("openStore", () => store);
  vi.stubEnv(
    storesVariable,
    fileOf(scratch, "store.mjs", 'export default { scheme: "memory", open: openStore };'),
  );
});
afterAll(() => {
  vi.useRealTimers();
  vi.unstubAllEnvs();
});

const discard = async ({ jobId }: PublishRequest): Promise<void> => discardDestination(out, jobId);
const publishNext = async (): Promise<unknown> => publish(await uploadedJob(out, { force: true }));
const commitHalf = (request: PublishRequest): Promise<void> =>
  expect(
    commitPublication(request, (step) => {
      if (step === "complete uploads") throw new Error("killed");
    }),
  ).rejects.toThrow("killed");

type Act = (request: PublishRequest) => Promise<unknown>;

test.each<[string, Act[], Act, Act[]]>([
  ["commit leaves its finished job", [], commitPublication, [commitPublication]],
  ["commit leaves the next job", [], commitPublication, [commitPublication, publishNext]],
  ["commit leaves its discarded job", [], commitPublication, [discard]],
  ["commit leaves the job after a discarded one", [], commitPublication, [discard, publishNext]],
  ["discard leaves the next job", [commitHalf], discard, [discard, publishNext]],
])("a late %s alone", async (_, before, late, meanwhile) => {
  for (let at = 1; ; at += 1) {
    store = new MemoryStore();
    await publishNext();
    const job = await uploadedJob(out, { force: true });
    // With fewer files, so that it removes names which the next job uses again.
    const request = { ...job, tasks: job.tasks.slice(0, 2) };
    for (const act of [preparePublication, ...before]) await act(request);
    const { frozen, thaw } = store.freezeAt(at);
    const ended = Promise.allSettled([late(request)]);
    if ((await Promise.race([frozen, ended])) !== undefined) return expect(at).toBeGreaterThan(10);
    for (const act of meanwhile) await act(request);
    const expected = store.published();
    vi.setSystemTime(Date.now() + 5_000);
    thaw();
    await ended;
    expect(store.published(), `frozen at request ${at}`).toEqual(expected);
  }
});

test("changes that wait for their lease during a freeze ask again", async () => {
  store = new MemoryStore();
  let thaw = (): void => {};
  const thawed = new Promise<void>((resolve) => {
    thaw = resolve;
  });
  let isOpen = true;
  const holds = async (): Promise<boolean> => (isOpen ? thawed.then(() => true) : false);
  const ended = whileTrue(store, holds, async (leased) => {
    const first = leased.write("a", Buffer.from("text"));
    vi.setSystemTime(Date.now() + 600);
    await Promise.all([first, leased.write("b", Buffer.from("text"))]);
  });
  vi.setSystemTime(Date.now() + 60_000);
  isOpen = false;
  thaw();
  expect(await ended).toBe(false);
  expect(store.published()).toEqual({});
});

test("a store that answers more slowly than a lease lasts is still written to", async () => {
  store = new MemoryStore();
  const slowly = vi.fn(async (): Promise<boolean> => {
    vi.setSystemTime(Date.now() + 3_000);
    return true;
  });
  await whileTrue(store, slowly, async (leased) => {
    for (const key of "abc") await leased.write(key, Buffer.from("text"));
  });
  expect(Object.keys(store.published())).toEqual(["a", "b", "c"]);
  expect(slowly).toHaveBeenCalledTimes(2);
});
