/** The contract of `Files`, for each implementation. */
import { randomBytes } from "node:crypto";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, describe, expect, it, vi } from "vitest";
import { type FileState, type Files, listAll } from "../src/files.js";
import { filesAt, isGone } from "../src/objects/files-at.js";
import { filesInStore } from "../src/objects/files-in-store.js";
import { partBytesLeast } from "../src/places/object-writes.js";
import { ConditionalStore, MemoryStore } from "./memory-store.js";

const scratch = mkdtempSync(join(tmpdir(), "fanfold-files-"));
afterAll(() => rmSync(scratch, { recursive: true, force: true }));
vi.stubEnv("SHELF", scratch);
vi.stubEnv(
  "FANFOLD_STORES",
  fileURLToPath(new URL("../../../examples/own-store/folder-store.mjs", import.meta.url)),
);

const onDisk = (): Promise<Files> => filesAt(mkdtempSync(join(scratch, "disk-")));
const inOwnStore = (): Promise<Files> => filesAt(`shelf://bucket/${crypto.randomUUID()}`);

async function write(files: Files, name: string, text: string): Promise<void> {
  files.makeFolder(name.replace(/\/?[^/]*$/, ""), true);
  await files.write(name, Buffer.from(text));
}

async function bytesOf(files: Files, file: string | FileState): Promise<Buffer> {
  const chunks: Buffer[] = [];
  for await (const chunk of files.read(file)) chunks.push(Buffer.from(chunk));
  return Buffer.concat(chunks);
}

async function namesOf(files: Files, prefix = ""): Promise<string[]> {
  return (await listAll(files, prefix)).map(({ name }) => name).sort();
}

describe.each<[string, () => Promise<Files>]>([
  ["on a disk", onDisk],
  ["in a store", async () => filesInStore(new ConditionalStore(), "some/folder")],
  ["in a whole bucket", async () => filesInStore(new ConditionalStore(), "")],
])("files %s", (_where, open) => {
  it("are read as they were last written", async () => {
    const files = await open();
    await write(files, "a/b", "first");
    const first = await files.note("a/b");
    await write(files, "a/b", "second");
    await write(files, "empty", "");
    expect(await files.stat("a/b")).toMatchObject({ name: "a/b", bytes: 6 });
    expect(String(await bytesOf(files, "a/b"))).toBe("second");
    expect(String(await bytesOf(files, await files.stat("a/b")))).toBe("second");
    expect((await files.note("a/b"))?.version).not.toBe(first?.version);
    expect([first?.text, (await files.note("empty"))?.text]).toEqual(["first", ""]);
  });

  it("are listed by the beginning of their names, at any depth", async () => {
    const files = await open();
    for (const name of ["1-a", "1-b/c/d", "10-a", "2/1-a"]) await write(files, name, name);
    expect(await namesOf(files)).toEqual(["1-a", "1-b/c/d", "10-a", "2/1-a"]);
    expect(await namesOf(files, "1-")).toEqual(["1-a", "1-b/c/d"]);
    expect(await namesOf(files, "3/")).toEqual([]);
    const [listed] = await listAll(files, "2/");
    expect(await listed!.stat()).toEqual(await files.stat("2/1-a"));
  });

  it("are missing once they are removed, which may be repeated", async () => {
    const files = await open();
    for (const name of ["a/b", "kept"]) await write(files, name, name);
    const state = await files.stat("a/b");
    await files.remove(["a/b"]);
    await files.remove(["a/b"]);
    expect(await namesOf(files)).toEqual(["kept"]);
    await expect(files.stat("a/b")).rejects.toSatisfy(isGone);
    await expect(bytesOf(files, state)).rejects.toSatisfy(isGone);
    expect(await bytesOf(files, "a/b")).toHaveLength(0);
    expect(await files.note("a/b")).toBeUndefined();
  });

  it.each([1, partBytesLeast + 1])("stay as they are if a write of %d bytes fails", async (bytes) => {
    const files = await open();
    await write(files, "a", "old");
    async function* chunks(): AsyncGenerator<Uint8Array> {
      yield Buffer.alloc(bytes);
      throw new Error("broken");
    }
    await expect(files.write("a", { chunks: chunks(), bytes })).rejects.toThrow("broken");
    expect(await namesOf(files)).toEqual(["a"]);
    expect((await files.note("a"))?.text).toBe("old");
  });

  it("are created by only one of several writers, and replaced by any", async () => {
    const files = await open();
    expect(await files.canCreate()).toBe(true);
    const staged = await Promise.all(["x", "y", "z"].map((text) => files.stage(Buffer.from(text))));
    await staged[0]!.create("log");
    await staged[1]!.create("log");
    expect((await files.note("log"))?.text).toBe("x");
    await staged[2]!.replace("log");
    for (const { discard } of staged) await discard();
    expect((await files.note("log"))?.text).toBe("z");
    expect(await namesOf(files)).toEqual(["log"]);
  });

  it("give the head and the parts of a manifest, and no head of another file", async () => {
    const files = await open();
    await write(files, "_SUCCESS", JSON.stringify({ jobId: "job-1", files: [{ name: "a" }] }));
    await write(files, "other", "[]");
    const listed = [];
    for await (const part of files.parts("_SUCCESS")) listed.push(...(part.files ?? []));
    expect(listed).toEqual([{ name: "a" }]);
    expect((await files.head("_SUCCESS"))?.jobId).toBe("job-1");
    expect([await files.head("other"), await files.head("missing")]).toEqual([undefined, undefined]);
  });
});

it.each([
  ["on a disk", onDisk],
  ["in a user's store", inOwnStore],
])("a file of several parts %s is written from a buffer that is reused", async (_where, open) => {
  const [files, whole, chunk] = [
    await open(),
    randomBytes(partBytesLeast + 3_000_000),
    Buffer.alloc(3_000_000),
  ];
  async function* chunks(): AsyncGenerator<Uint8Array> {
    for (let at = 0; at < whole.length; at += chunk.length) yield chunk.subarray(0, whole.copy(chunk, 0, at));
  }
  await files.write("large", { chunks: chunks(), bytes: whole.length });
  expect((await bytesOf(files, "large")).equals(whole)).toBe(true);
});

it("a store without conditional writes cannot create files", async () => {
  expect(await filesInStore(new MemoryStore(), "folder").canCreate()).toBe(false);
});

it("a disk makes missing parents only if it is asked to, and removes a folder with its last file", async () => {
  const root = mkdtempSync(join(scratch, "disk-"));
  const files = await filesAt(root);
  expect(() => files.makeFolder("a/b", false)).toThrow("ENOENT");
  await expect(files.write("a/b", Buffer.from("text"))).rejects.toSatisfy(isGone);
  await write(files, "a/b", "text");
  await files.remove(["a/b"]);
  expect(readdirSync(root)).toEqual([]);
});
