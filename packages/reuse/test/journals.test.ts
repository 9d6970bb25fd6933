import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { cacheFolderOf, entriesOf } from "@fanfold/dataflow";
import { afterAll, describe, expect, it, vi } from "vitest";
import { frameOf } from "../../dataflow/src/calls/journal-format.js";
import { cachedSteps, removeCachedStep } from "../src/journals/cache-contents.js";
import { cacheFolder } from "../src/journals/journal-places.js";

const dir = mkdtempSync(join(tmpdir(), "fanfold-journals-"));
afterAll(() => rmSync(dir, { recursive: true, force: true }));
vi.stubEnv("SHELF", dir);
vi.stubEnv(
  "FANFOLD_STORES",
  fileURLToPath(new URL("../../../examples/own-store/folder-store.mjs", import.meta.url)),
);

const frame = (n: number, bytes: number): Buffer =>
  frameOf({ key: String(n).padStart(32, "0"), result: new Uint8Array(bytes).fill(n) });

async function keysIn(chunks: AsyncIterable<Uint8Array>): Promise<number[]> {
  const keys: number[] = [];
  for await (const entries of entriesOf(chunks)) keys.push(...entries.map(({ key }) => Number(key)));
  return keys;
}

it("a journal that is cut or damaged at any byte keeps exactly the entries before it", async () => {
  const frames = [frame(1, 3), frame(2, 0), frame(3, 20)];
  const whole = Buffer.concat(frames);
  async function* inPieces(bytes: Buffer) {
    for (let at = 0; at < bytes.length; at += 7) yield bytes.subarray(at, at + 7);
  }
  for (let at = 0; at < whole.length; at++) {
    const intact = [1, 2, 3].filter((count) => Buffer.concat(frames.slice(0, count)).length <= at);
    const damaged = Buffer.from(whole);
    damaged[at]! ^= 0x41;
    expect(await keysIn(inPieces(whole.subarray(0, at)))).toEqual(intact);
    expect(await keysIn(inPieces(damaged))).toEqual(intact);
  }
  expect(await keysIn(inPieces(Buffer.concat([whole, Buffer.alloc(100)])))).toEqual([1, 2, 3]);
});

describe.each([
  ["on a disk", join(dir, "cache")],
  ["in an object store", "shelf://bucket/cache"],
])("a cache %s", (_where, cacheDir) => {
  it("gives a reader the bytes that it listed while the writer goes on, and is listed and pruned", async () => {
    const folder = cacheFolder(cacheDir, cacheFolderOf("label it", "1"));
    expect(await folder.list()).toEqual([]);
    const writer = folder.create("1000-a-00000000-ffffffff-b-c-d.journal");
    for (const n of [1, 2, 3]) {
      writer.append(frame(n, 600_000));
      await vi.waitFor(
        async () => expect((await folder.list())[0]?.bytes).toBe(n * frame(n, 600_000).length),
        {
          timeout: 60_000,
        },
      );
    }
    const [listed] = await folder.list();
    writer.append(frame(4, 10));
    await writer.close();
    expect(await keysIn(folder.read(listed!))).toEqual([1, 2, 3]);
    const steps = await cachedSteps(cacheDir);
    expect(steps).toMatchObject([{ results: 4, writtenMs: 1000 }]);
    const onDisk = cacheDir.startsWith("/") ? join(cacheDir, steps[0]!.folder) : undefined;
    if (onDisk !== undefined) writeFileSync(join(onDisk, "notes.txt"), "mine");
    await removeCachedStep(cacheDir, steps[0]!);
    expect(await cachedSteps(cacheDir)).toEqual([]);
    if (onDisk !== undefined) expect(readdirSync(onDisk)).toEqual(["notes.txt"]);
  });
});
