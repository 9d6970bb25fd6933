import { createHash } from "node:crypto";
import { mkdirSync, mkdtempSync, rmSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { BundleStore } from "../src/bundles/bundle-store.js";

const code = Buffer.from("export default {};");
const digest = createHash("sha256").update(code).digest("hex");
let dir: string;

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "fanfold-bundles-"));
});

afterEach(() => rmSync(dir, { recursive: true, force: true }));

it("keeps a bundle under its digest, and refuses what has another", () => {
  for (const store of [new BundleStore(dir), new BundleStore(undefined)]) {
    expect(() => store.put(digest, Buffer.from("else"))).toThrow("does not match its digest");
    expect(store.get(digest)).toBeUndefined();
    store.put(digest, code);
    expect(Buffer.from(store.get(digest) ?? []).equals(code)).toBe(true);
  }
});

it("writes a bundle again only if the stored one is damaged", () => {
  const [store, path] = [new BundleStore(dir), join(dir, `${digest}.mjs`)];
  store.put(digest, code);
  const { ino } = statSync(path);
  store.put(digest, code);
  expect(statSync(path).ino).toBe(ino);
  writeFileSync(path, "export default [];");
  store.put(digest, code);
  expect(store.get(digest)).toEqual(code);
});

it("says that its disk is full, and not that the job's output cannot be written", () => {
  const store = new BundleStore(dir);
  // What is written there is refused as by a disk without space.
  symlinkSync("/dev/full", join(dir, `${digest}.mjs.new`));
  expect(() => store.put(digest, code)).toThrow(expect.objectContaining({ code: "DISK_FULL" }));
  rmSync(join(dir, `${digest}.mjs.new`));
  mkdirSync(join(dir, `${digest}.mjs.new`));
  expect(() => store.put(digest, code)).toThrow(expect.objectContaining({ code: "LOG_UNWRITABLE" }));
});
