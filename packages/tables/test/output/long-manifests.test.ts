/** A commit looks at the manifests many times, and may recognize a long one by its version. */
import { afterEach, expect, test, vi } from "vitest";
import { MemoryStore } from "../../../stores/test/memory-store.js";
import { storeSite } from "../../src/output/objects/store-site.js";

afterEach(() => void vi.unstubAllEnvs());

const files = Array.from({ length: 5_000 }, (_, n) => ({ name: `part-${n}.csv` }));

/** With a `version`, the store gives it to all objects. */
function siteOf({ version, takesConditions }: { version?: string; takesConditions?: boolean }) {
  const inner = new MemoryStore();
  const store = Object.assign(new MemoryStore(), {
    async find(key: string) {
      const found = await inner.find(key);
      return found && { ...found, version: version ?? found.version };
    },
    read: vi.fn(async (key: string, range: { start: number; end: number }) =>
      inner.read(key, { ...range, version: (await inner.find(key))!.version }),
    ),
    ...(takesConditions && { writeIf: vi.fn() }),
  });
  return {
    site: storeSite("shelf://bucket/out", store, "out"),
    read: store.read,
    write: (jobId: string) => inner.write("out/_SUCCESS", Buffer.from(JSON.stringify({ jobId, files }))),
    remove: () => inner.remove("out/_SUCCESS"),
  };
}

test.each([
  {},
  { takesConditions: true },
  { version: "" },
  { version: "", takesConditions: true },
  { version: "1" },
])("a manifest is seen to stay, to change and to go in a store with %j", async (options) => {
  const { site, write, remove } = siteOf(options);
  await write("job-a");
  const known = await site.findManifest("_SUCCESS");
  expect((await site.findManifest("_SUCCESS", known))?.head?.jobId).toBe("job-a");
  await write("job-b");
  expect((await site.findManifest("_SUCCESS", known))?.head?.jobId).toBe("job-b");
  await remove();
  expect(await site.findManifest("_SUCCESS", known)).toBeUndefined();
});

test.each([
  ["", 1],
  ["commit-reads", 2],
])("with %j switched off, two looks make %i downloads", async (off, downloads) => {
  vi.stubEnv("FANFOLD_OFF", off);
  const { site, write, read } = siteOf({ takesConditions: true });
  await write("job-a");
  await site.findManifest("_SUCCESS", await site.findManifest("_SUCCESS"));
  expect(read).toHaveBeenCalledTimes(downloads);
});
