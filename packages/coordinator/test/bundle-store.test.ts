import { createHash } from "node:crypto";
import { mkdirSync, mkdtempSync, rmSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { BundleStore, checkDigest } from "../src/bundles/bundle-store.js";

const code = Buffer.from("export default {};");
const digest = createHash("sha256").update(code).digest("hex");
let dir: string;

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "fanfold-bundles-"));
});

afterEach(() => rmSync(dir, { recursive: true, force: true }));

it("checks the digest of a large bundle without holding up other work", async () => {
  const large = Buffer.alloc(3_500_000, "abc");
  const checking = checkDigest(createHash("sha256").update(large).digest("hex"), large);
  expect(await Promise.race([checking, new Promise((resolve) => setImmediate(resolve, "other"))])).toBe(
    "other",
  );
  await checking;
  await expect(checkDigest(digest, large)).rejects.toThrow("does not match its digest");
});

it("keeps a bundle under its digest, also one that is stored again during its deletion", async () => {
  for (const store of [await BundleStore.open(dir), await BundleStore.open(undefined)]) {
    expect(await store.get(digest)).toBeUndefined();
    await store.put(digest, code);
    store.delete(digest);
    expect(await store.get(digest)).toBeUndefined();
    await store.put(digest, code);
    expect(Buffer.from((await store.get(digest)) ?? [])).toEqual(code);
  }
  expect([...(await BundleStore.open(dir)).digests]).toEqual([digest]);
});

it("writes a bundle again only if the stored one is damaged", async () => {
  const [store, path] = [await BundleStore.open(dir), join(dir, "bundles", `${digest}.mjs`)];
  await store.put(digest, code);
  const { ino } = statSync(path);
  await store.put(digest, code);
  expect(statSync(path).ino).toBe(ino);
  writeFileSync(path, "export default [];");
  await store.put(digest, code);
  expect(await store.get(digest)).toEqual(code);
});

it.runIf(process.platform === "linux")(
  "says that its disk is full, and not that the job's output cannot be written",
  async () => {
    const [store, path] = [await BundleStore.open(dir), join(dir, "bundles", `${digest}.mjs.new`)];
    // What is written there is refused as by a disk without space.
    symlinkSync("/dev/full", path);
    await expect(store.put(digest, code)).rejects.toMatchObject({ code: "DISK_FULL" });
    mkdirSync(path);
    await expect(store.put(digest, code)).rejects.toMatchObject({ code: "LOG_UNWRITABLE" });
  },
);
