/** A leader's bundles and two other coordinators that are played by hand, on a clock that is moved by hand. */
import { createHash } from "node:crypto";
import { setImmediate as nextTurn } from "node:timers/promises";
import type { ReplicaMessage } from "@fanfold/protocol";
import type { Clock } from "@fanfold/transport";
import { beforeEach, describe, expect, it } from "vitest";
import { BundleReplicas } from "../src/bundles/bundle-replicas.js";
import { BundleStore } from "../src/bundles/bundle-store.js";
import { BundleUpkeep } from "../src/bundles/bundle-upkeep.js";

const code = Buffer.from("export default {};");
const digest = createHash("sha256").update(code).digest("hex");
const stepMs = 500;

class Bench {
  readonly store: BundleStore;
  readonly errors: string[] = [];
  /** Gets the messages, and plays "b". */
  peer: Bench | undefined;
  readonly sent: ReplicaMessage["type"][] = [];
  readonly bundles: BundleReplicas;
  movedBytes = 0;
  #nowMs = 0;
  readonly #timers = new Set<{ dueMs: number; readonly everyMs?: number; readonly call: () => void }>();

  constructor(store: BundleStore) {
    this.store = store;
    const send = (message: ReplicaMessage): void => {
      this.sent.push(message.type);
      if ("digest" in message) this.peer?.bundles.receive("b", message);
    };
    const start = (delayMs: number, call: () => void, more: { readonly everyMs?: number }) => {
      const timer = { dueMs: this.#nowMs + delayMs, call, ...more };
      this.#timers.add(timer);
      return () => void this.#timers.delete(timer);
    };
    const clock: Clock = {
      nowMs: () => this.#nowMs,
      elapsedMs: () => this.#nowMs,
      after: (delayMs, call) => start(delayMs, call, {}),
      every: (everyMs, call) => start(everyMs, call, { everyMs }),
    };
    this.bundles = new BundleReplicas(this.store, {
      ...{ others: () => ["b", "c"], clock, broadcast: send, transferredBytes: () => this.movedBytes },
      send: (to, message) => (this.peer === undefined || to === "b" ? send(message) : undefined),
      log: { error: (_, text) => void this.errors.push(text) },
    });
  }

  /** Time passes; `moves` says whether something large is on its way meanwhile. */
  async pass(forMs: number, moves: boolean): Promise<void> {
    await nextTurn();
    for (const endMs = this.#nowMs + forMs; this.#nowMs < endMs;) {
      this.#nowMs += stepMs;
      if (moves) this.movedBytes += 1;
      for (const timer of [...this.#timers]) {
        if (timer.dueMs > this.#nowMs) continue;
        if (timer.everyMs === undefined) this.#timers.delete(timer);
        else timer.dueMs += timer.everyMs;
        timer.call();
      }
      // What was promised is settled before the next step.
      await nextTurn();
    }
  }
}

let bench: Bench;
beforeEach(async () => {
  bench = new Bench(await BundleStore.open(undefined));
});

/** What becomes of a promise, as far as it is known. */
function fateOf(promise: Promise<unknown>): { value: unknown } {
  const fate = { value: "open" as unknown };
  promise.then(
    (value) => {
      fate.value = value;
    },
    (error: { code: string }) => {
      fate.value = error.code;
    },
  );
  return fate;
}

describe("a bundle on a quorum of coordinators", () => {
  it("may take any time to store while it is on its way, and not long when nothing moves", async () => {
    const fate = fateOf(bench.bundles.put(digest, code));
    await bench.pass(300_000, true);
    expect(fate.value).toBe("open");
    await bench.pass(20_000, false);
    expect(fate.value).toBe("NOT_LEADER");
  });

  it("may take any time to come from another coordinator while it is on its way", async () => {
    const [first, second] = [fateOf(bench.bundles.get(digest)), fateOf(bench.bundles.get("0".repeat(64)))];
    await bench.pass(300_000, true);
    expect([first.value, second.value]).toEqual(["open", "open"]);
    bench.bundles.receive("b", { type: "storeBundle", digest, code });
    await bench.pass(20_000, false);
    expect([first.value, second.value]).toEqual([code, undefined]);
  });

  it("need not be sent again by clients, nor to the others, once it is there", async () => {
    expect(await bench.bundles.has(digest)).toBe(false);
    const stored = bench.bundles.put(digest, code);
    await nextTurn();
    bench.bundles.receive("b", { type: "bundleStored", digest });
    await stored;
    expect(bench.sent.splice(0)).toEqual(["storeBundle"]);
    expect(await bench.bundles.has(digest)).toBe(true);
    expect(bench.sent).toEqual([]);
  });

  it("that only the leader has is given to the others before it counts as there", async () => {
    await bench.store.put(digest, code);
    const answer = bench.bundles.has(digest);
    const fate = fateOf(answer);
    await bench.pass(stepMs, false);
    expect([fate.value, new Set(bench.sent)]).toEqual(["open", new Set(["offerBundle"])]);
    bench.bundles.receive("c", { type: "wantBundle", digest });
    await nextTurn();
    expect(bench.sent.at(-1)).toBe("storeBundle");
    bench.bundles.receive("c", { type: "bundleStored", digest });
    expect(await answer).toBe(true);
  });
});

it("does not send a bundle again that a quorum has", async () => {
  const first = bench.bundles.put(digest, code);
  await nextTurn();
  bench.bundles.receive("b", { type: "bundleStored", digest });
  await first;
  await bench.bundles.put(digest, code);
  expect(bench.sent).toEqual(["storeBundle"]);
});

async function benchWith(sync: () => Promise<void>): Promise<Bench> {
  const done = (): Promise<void> => Promise.resolve();
  const create = async () => ({ write: done, truncate: done, close: done, sync });
  const read = () => Promise.reject(new Error("absent"));
  const files = {
    list: async () => [],
    read,
    create,
    open: create,
    rename: done,
    remove: done,
    syncDirectory: done,
  };
  return new Bench(await BundleStore.open("data", async () => files));
}

it.each<[string, () => Promise<void>]>([
  ["is full", () => Promise.reject(Object.assign(new Error("full"), { code: "ENOSPC" }))],
  ["hangs", () => new Promise(() => undefined)],
])("a leader whose disk %s needs both followers, and no more", async (_, sync) => {
  bench = await benchWith(sync);
  const fate = fateOf(bench.bundles.put(digest, code));
  const fates = [];
  for (const from of ["b", "c"]) {
    await nextTurn();
    bench.bundles.receive(from, { type: "bundleStored", digest });
    await bench.pass(stepMs, false);
    fates.push(fate.value);
  }
  expect(fates).toEqual(["open", undefined]);
});

describe("the only follower that answers", () => {
  async function followerWith(sync: () => Promise<void>): Promise<Bench> {
    const follower = await benchWith(sync);
    [bench.peer, follower.peer] = [follower, bench];
    return follower;
  }
  const copies = (): number => bench.sent.filter((type) => type === "storeBundle").length;

  it("gets a bundle once however slow its disk is, and confirms it only after the sync", async () => {
    let endSync = (): void => undefined;
    await followerWith(
      () =>
        new Promise((resolve) => {
          endSync = resolve;
        }),
    );
    const fate = fateOf(bench.bundles.put(digest, code));
    await bench.pass(60_000, false);
    expect(fate.value).toBe("open");
    endSync();
    await nextTurn();
    expect([fate.value, copies()]).toEqual([undefined, 1]);
    expect(bench.sent.length).toBeLessThan(20);
  });

  it("gets a bundle again that was lost on its way", async () => {
    const fate = fateOf(bench.bundles.put(digest, code));
    await bench.pass(2_000, false);
    await followerWith(() => Promise.resolve());
    await bench.pass(2_000, false);
    expect([fate.value, copies()]).toEqual([undefined, 2]);
  });

  it("logs a failed write, and does not ask for the bundle again and again", async () => {
    const follower = await followerWith(() => Promise.reject(new Error("broken")));
    const fate = fateOf(bench.bundles.put(digest, code));
    await bench.pass(20_000, false);
    expect([fate.value, copies(), follower.errors]).toEqual([
      "NOT_LEADER",
      1,
      [expect.stringContaining("broken")],
    ]);
  });

  it("does not keep a bundle with another digest", async () => {
    bench.bundles.receive("b", { type: "storeBundle", digest, code: Buffer.from("else") });
    await nextTurn();
    expect([bench.bundles.isHere(digest), bench.sent, bench.errors.length]).toEqual([false, [], 1]);
  });
});

describe("a bundle that nothing refers to", () => {
  const isKeptAfter = async (ms: number, wanted: readonly string[] = []): Promise<boolean> => {
    await bench.pass(ms, false);
    bench.bundles.keepOnly(new Set(wanted));
    return (await bench.store.get(digest)) !== undefined;
  };

  beforeEach(() => bench.bundles.receive("b", { type: "storeBundle", digest, code }));

  it("waits an hour for its submission", async () => {
    expect([await isKeptAfter(3_500_000), await isKeptAfter(200_000)]).toEqual([true, false]);
  });

  it("is deleted when its last job is forgotten", async () => {
    expect([await isKeptAfter(20_000, [digest]), await isKeptAfter(0)]).toEqual([true, false]);
  });

  it("is deleted soon if it is the new secret of a resumed job that has ended between two sweeps", async () => {
    const change = { bundle: "", secrets: { digest } };
    new BundleUpkeep(bench.bundles, {} as Clock).decided({ type: "jobResumed", change } as never);
    expect(await isKeptAfter(20_000)).toBe(false);
  });

  it("is deleted soon if its job has ended between two sweeps, unless another client asks for it", async () => {
    bench.bundles.noteUsed([digest]);
    bench.bundles.receive("b", { type: "offerBundle", digest });
    expect(await isKeptAfter(20_000)).toBe(true);
    bench.bundles.noteUsed([digest]);
    expect(await isKeptAfter(0)).toBe(false);
  });
});
