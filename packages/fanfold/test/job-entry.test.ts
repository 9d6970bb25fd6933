import { provideChains } from "@fanfold/dataflow";
import { bundleFormat } from "@fanfold/job";
import { afterEach, expect, it } from "vitest";

const engine = Symbol.for("fanfold.chains");
let loads = 0;
const load = (): Promise<unknown> =>
  import(`${new URL("../dist/bundle/job-entry.js", import.meta.url)}?${loads++}`);

afterEach(provideChains);

it.each([{ features: [] }, { bundleFormat: bundleFormat - 1 }])(
  "a bundle says what to install if the engine announces %j",
  async (older) => {
    Reflect.set(globalThis, engine, older);
    await expect(load()).rejects.toMatchObject({
      code: "JOB_LOAD_FAILED",
      message: expect.stringContaining("Install the project's version"),
    });
  },
);

it("a bundle loads in this engine, in a newer one, and without any", async () => {
  provideChains();
  await load();
  Reflect.set(globalThis, engine, { bundleFormat: bundleFormat + 1 });
  await load();
  Reflect.deleteProperty(globalThis, engine);
  await expect(load()).resolves.toHaveProperty("defineConfig");
});
