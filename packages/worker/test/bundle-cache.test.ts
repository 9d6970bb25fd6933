import { createHash } from "node:crypto";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { systemSurroundings } from "@fanfold/transport";
import { afterEach, beforeEach, expect, it } from "vitest";
import { BundleCache } from "../src/daemon/bundle-cache.js";
import { DiskCalls } from "../src/disk/disk-calls.js";
import { ArchiveBuilder, withSentList } from "../src/index.js";
import { inThisThread } from "../src/remote-calls.js";

let dir: string;
let cache: BundleCache;
const stored = new Map<string, Uint8Array>();
const asked: string[] = [];
const disk = { freeBytes: 0, sizeBytes: 1e6 };

beforeEach(async () => {
  dir = mkdtempSync(join(tmpdir(), "fanfold-bundles-"));
  disk.freeBytes = 1e6;
  const send = ({ digest }: { readonly digest: string }): void => {
    asked.push(digest);
    queueMicrotask(() => cache.store(digest, stored.get(digest)!));
  };
  const state = { problem: undefined, space: { disk } } as never;
  cache = new BundleCache(
    { dir: join(dir, "bundles"), cwd: dir },
    { send, files: inThisThread(new DiskCalls(dir)), clock: systemSurroundings.clock, disk: state },
  );
  await cache.start();
});

afterEach(() => rmSync(dir, { recursive: true, force: true }));

/** Stores a bundle that brings one file, and returns its digest. */
async function bundleOf(code: string, content: string): Promise<string> {
  const path = join(dir, "model");
  writeFileSync(path, content);
  const archive = new ArchiveBuilder({ bytes: 0, files: 0 });
  archive.add(path, "model");
  const parts = await archive.pack();
  for (const part of parts) stored.set(part.digest, await part.code());
  const files = [{ path, parts: parts.map(({ digest }) => digest) }];
  const bundle = withSentList(Buffer.from(code), { folder: dir, files });
  const digest = createHash("sha256").update(bundle).digest("hex");
  stored.set(digest, bundle);
  return digest;
}

it("fetches a file once for two versions of the code, and keeps it while one of them needs it", async () => {
  const first = await cache.pathOf(await bundleOf("// one", "weights"), "a");
  asked.length = 0;
  const digest = await bundleOf("// two", "weights");
  const second = await cache.pathOf(digest, "b");
  expect(asked).toEqual([digest]);
  cache.forget("a");
  disk.freeBytes = 0;
  cache.sweep();
  expect([first, second, `${second}.root${dir}/model`].map((path) => existsSync(path))).toEqual([
    false,
    true,
    true,
  ]);
});

it("makes room by removing what ended jobs have brought, but never what a running job has", async () => {
  const first = await cache.pathOf(await bundleOf("// one", "1".repeat(5_000)), "a");
  disk.freeBytes = 1_000;
  const digest = await bundleOf("// two", "2".repeat(5_000));
  await expect(cache.pathOf(digest, "b")).rejects.toMatchObject({ code: "DISK_FULL" });
  cache.forget("a");
  const second = await cache.pathOf(digest, "b");
  expect([existsSync(first), existsSync(second)]).toEqual([false, true]);
});
