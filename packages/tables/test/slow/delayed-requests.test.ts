/** `delayed-calls.ts` for each kind of store, by the conditions that it has. */
import { AsyncLocalStorage } from "node:async_hooks";
import { setImmediate } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { builtRelease, lastRelease } from "../../../../test/released/built-release.js";
import { fileOf, temporaryFolder } from "../../../formats/test/files.js";
import { storesVariable } from "../../../stores/src/places/object-place.js";
import { ConditionalRemovalStore, ConditionalStore, MemoryStore } from "../../../stores/test/memory-store.js";
import { commitPublication, type PublishRequest } from "../../src/index.js";
import {
  type DelayingPlace,
  type HeldCall,
  holdEachCall,
  isShared,
  scenarios,
  testDelayedCalls,
} from "../delayed-calls.js";

type Intercept = (method: string, key: string, perform: () => Promise<unknown>) => Promise<unknown>;

const scratch = temporaryFolder();
const intercepts = new AsyncLocalStorage<Intercept>();
let store: MemoryStore;

beforeAll(() => {
  vi.stubGlobal("openStore", () => new Proxy(store, { get: intercepted }));
  vi.stubEnv(
    storesVariable,
    fileOf(scratch, "store.mjs", 'export default { scheme: "memory", open: openStore };'),
  );
});
afterAll(() => void vi.unstubAllEnvs());

function intercepted(target: MemoryStore, method: string): unknown {
  const [own, intercept] = [Reflect.get(target, method)?.bind(target), intercepts.getStore()];
  if (own === undefined || intercept === undefined) return own;
  if (method !== "list")
    return (first: string | { key: string }, ...rest: unknown[]) =>
      intercept(method, typeof first === "string" ? first : first.key, () => own(first, ...rest));
  return async function* (prefix: string) {
    yield await intercept(method, prefix, async () => (await own(prefix).next()).value);
  };
}

const isChange = (method: string) => /^(write|remove|complete|drop)/.test(method);

function hold(
  request: PublishRequest,
  call: number,
  commit = commitPublication,
): Promise<HeldCall | undefined> {
  return new Promise((resolve) => {
    let calls = 0;
    const intercept: Intercept = async (method, key, perform) => {
      if (++calls !== call) return perform();
      // A delayed read has the old answer, which misleads more than the new one.
      let answer = isChange(method) ? undefined : perform();
      answer?.catch(() => undefined);
      await setImmediate();
      await new Promise<void>((go) =>
        resolve({
          name: `${method} ${key}`,
          isChange: isChange(method) && isShared(key),
          async arrivesDuring(work, change) {
            let changes = 0;
            await intercepts.run((other, target, next) => {
              if (isChange(other) && isShared(target) && ++changes === change) answer = perform();
              return next();
            }, work);
            return changes >= change;
          },
          resume: () => Promise.resolve(go()).then(() => ended),
        }),
      );
      return answer ?? perform();
    };
    const ended = intercepts.run(intercept, () => commit(request)).then(() => undefined, String);
    void ended.then(() => resolve(undefined));
  });
}

const undone = { slow: "append", next: "append", runner: "a script", table: "files" } as const;

/** Still accepts the version that a manifest had before it was renewed. */
class UnfencedStore extends ConditionalStore {
  override writeIf(key: string, bytes: Uint8Array, version: string | undefined): Promise<void> {
    return super.writeIf(key, bytes, this.versionOf(key) === `${version}\n` ? `${version}\n` : version);
  }
}

describe.each<[string, () => MemoryStore]>([
  [
    "conditional writes and removals, and uploads that rank by their start, as AWS",
    () => new ConditionalRemovalStore(),
  ],
  ["conditional writes and removals, as Azure and Google Cloud", () => new ConditionalRemovalStore()],
  [
    "conditional creation and removals, as HDFS",
    () => Object.assign(new ConditionalRemovalStore(), { obeysConditions: undefined }),
  ],
  ["only conditional writes", () => new ConditionalStore()],
  ["no conditions", () => new MemoryStore()],
])("a store with %s", (name, open) => {
  const ranksByStart = name.endsWith("AWS");
  const kind = open();
  const place: DelayingPlace = {
    newOut() {
      store = Object.assign(open(), { modifiedMs: vi.getRealSystemTime(), ranksByStart });
      return "memory://bucket/out";
    },
    entriesOf: async () => store.entries().map((key) => key.replace("out/", "")),
    save: () => store.save(),
    hold,
    ranksByStart,
    isBrief: name.includes("Azure"),
    isBreadth: () => !ranksByStart,
    // Only a replacement in place uses these names again; see docs/stores.md.
    isUnfenced: (call) => !("removeIf" in kind) && /^remove .*\/(_SUCCESS|part-\d+\.csv)$/.test(call),
  };
  testDelayedCalls(
    place,
    scenarios
      .filter(({ table }) => table !== "Delta" || "writeIf" in kind)
      // The order of uploads matters only for the names that `--force` uses again.
      .filter(
        ({ slow, next, runner }) =>
          !name.includes("Azure") ||
          runner === "two workers" ||
          [slow, next].some((mode) => mode.startsWith("force")),
      ),
  );
  test("the append of a script that is undone cannot commit afterwards", () => holdEachCall(place, undone));
  if (kind.constructor === ConditionalStore)
    test("that test fails without the fence", async () => {
      const newOut = () => {
        const out = place.newOut();
        store = Object.assign(new UnfencedStore(), { modifiedMs: store.modifiedMs });
        return out;
      };
      await expect(holdEachCall({ ...place, newOut }, undone)).rejects.toThrow("writeIf out/_SUCCESS");
    });
});

describe.each(["slow", "next"])("the last release commits the %s job", { tags: "breadth" }, (which) => {
  let released: Promise<{ commitPublication: typeof commitPublication }> | undefined;
  const commit = async (request: PublishRequest) => {
    released ??= import(`${builtRelease(lastRelease)}/packages/tables/dist/index.js`);
    return (await released).commitPublication(request);
  };
  testDelayedCalls(
    {
      newOut() {
        store = Object.assign(new ConditionalRemovalStore(), {
          modifiedMs: vi.getRealSystemTime(),
          ranksByStart: false,
        });
        return "memory://bucket/out";
      },
      entriesOf: async () => store.entries().map((key) => key.replace("out/", "")),
      save: () => store.save(),
      ...(which === "slow"
        ? { hold: (request, call) => hold(request, call, commit) }
        : { hold, commitNext: commit }),
    },
    // All workers of one job have the same release.
    scenarios.filter(({ runner }) => runner !== "two workers"),
  );
});
