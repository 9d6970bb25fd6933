/** The contract that every object store must satisfy, whether built-in or custom. */
import { randomUUID } from "node:crypto";
import type { InputStore, ObjectStore, StoreDefinition, Upload } from "@fanfold/stores";
import { broken, type ContractCase, expectEqual } from "./contract.js";

export interface StoreContractOptions {
  readonly store: StoreDefinition;
  /** A bucket that nobody else writes to. */
  readonly bucket: string;
  /** All objects of the bucket, by key. Required for a read-only store; for other stores, the cases write their own objects. */
  readonly objects?: Readonly<Record<string, string>>;
}

/**
 * Returns the test cases that every object store must pass, for use with any test runner. The cases for writing are
 * omitted if the store is read-only.
 */
export function storeContract({ store, bucket, objects }: StoreContractOptions): readonly ContractCase[] {
  const opened = store.open(bucket);
  if (!("beginUpload" in opened)) {
    if (objects === undefined) throw broken("a read-only store needs the option objects");
    return readingCases.map(({ name, run }) => ({ name, run: () => run(opened, objects, "") }));
  }
  const read = readingCases.map(({ name, run }) => ({
    name,
    run: () => (objects === undefined ? withOwnObjects(opened, run) : run(opened, objects, "")),
  }));
  const write = writingCases.map(({ name, run }) => ({
    name,
    run: () => run(opened, `contract-${randomUUID()}/`),
  }));
  return [...read, ...write];
}

async function withOwnObjects(store: ObjectStore, run: ReadingCase["run"]): Promise<void> {
  const root = `contract-${randomUUID()}/`;
  // Include hidden names, which jobs use for their own files.
  const objects = Object.fromEntries(
    ["a.txt", "_SUCCESS", ".hidden/plan"].map((name) => [root + name, `the text of ${name}`]),
  );
  for (const [key, text] of Object.entries(objects)) await store.write(key, Buffer.from(text));
  try {
    await run(store, objects, root);
  } finally {
    for (const key of Object.keys(objects)) await store.remove(key);
  }
}

interface ReadingCase {
  readonly name: string;
  /** `objects` lists all objects whose keys begin with `root`. */
  run(store: InputStore, objects: Readonly<Record<string, string>>, root: string): Promise<void>;
}

const readingCases: readonly ReadingCase[] = [
  {
    name: "objects are listed and found",
    run: async (store, objects, root) => {
      const keys = Object.keys(objects).sort();
      expectEqual("the keys that are listed", await keysOf(store, root), keys);
      const [first = ""] = keys;
      const prefix = first.slice(0, Math.ceil((root.length + first.length) / 2));
      const below = keys.filter((key) => key.startsWith(prefix));
      expectEqual(`the keys below ${prefix}`, await keysOf(store, prefix), below);
      for (const [key, text] of Object.entries(objects)) {
        const listed = await listedAs(store, key);
        const found = await store.find(key);
        expectEqual(
          `the key, length and version that find() gives for ${key}`,
          [found?.key, found?.bytes, found?.version],
          [key, listed.bytes, listed.version],
        );
        expectEqual(`the length of ${key}`, listed.bytes, Buffer.byteLength(text));
      }
    },
  },
  {
    name: "any part of an object can be read",
    run: async (store, objects) => {
      for (const [key, text] of Object.entries(objects)) await expectContent(store, key, text);
    },
  },
  {
    name: "reading a missing object or an outdated version fails",
    run: async (store, objects, root) => {
      const missing = `${root}${randomUUID()}.txt`;
      expectEqual("find() of a missing object", await store.find(missing), undefined);
      await expectRefused(() => store.read(missing, { start: 0, end: 1, version: "1" }), "ObjectMissing");
      const [key] = Object.entries(objects).find(([, text]) => text !== "") ?? [];
      if (key === undefined) throw broken("give an object that is not empty");
      await expectRefused(() => store.read(key, { start: 0, end: 1, version: "another" }), "ObjectReplaced");
    },
  },
];

interface WritingCase {
  readonly name: string;
  /** Runs the case. All keys that it uses begin with `prefix`. */
  run(store: ObjectStore, prefix: string): Promise<void>;
}

const writingCases: readonly WritingCase[] = [
  {
    name: "an object that is written can be read, replaced and removed",
    run: async (store, prefix) => {
      const objects = {
        [`${prefix}b/ü +&.txt`]: "zwölf",
        [`${prefix}a.txt`]: "one\n",
        [`${prefix}b.txt`]: "",
      };
      for (const [key, text] of Object.entries(objects)) await store.write(key, Buffer.from(text));
      expectEqual("the keys that are listed", await keysOf(store, prefix), Object.keys(objects).sort());
      for (const [key, text] of Object.entries(objects)) await expectContent(store, key, text);
      const key = `${prefix}a.txt`;
      const { version } = await listedAs(store, key);
      await store.write(key, Buffer.from("two\n"));
      await expectRefused(() => store.read(key, { start: 0, end: 4, version }), "ObjectReplaced");
      await expectContent(store, key, "two\n");
      for (const each of Object.keys(objects)) await store.remove(each);
      await store.remove(key);
      expectEqual("the keys after all were removed", await keysOf(store, prefix), []);
    },
  },
  {
    name: "an upload is invisible until it is complete, and then appears atomically",
    run: async (store, prefix) => {
      const key = `${prefix}large.txt`;
      const upload = await store.beginUpload(key, "job-1");
      expectEqual("the parts of a new upload", await store.partsOf(upload), []);
      const first = "x".repeat(partBytes);
      // Parts arrive in any order, and again when an answer was lost.
      await store.uploadPart(upload, 2, Buffer.from("the end"));
      await store.uploadPart(upload, 1, Buffer.from(first));
      await store.uploadPart(upload, 2, Buffer.from("the end"));
      const parts = await partsOf(store, upload);
      expectEqual(
        "the parts that have arrived",
        parts.map(({ number, bytes }) => [number, bytes]),
        [
          [1, partBytes],
          [2, 7],
        ],
      );
      expectEqual("the objects visible before completion", await keysOf(store, prefix), []);
      expectEqual("whether the upload was completed", await store.completeUpload(upload, parts), true);
      await expectContent(store, key, `${first}the end`);
      expectEqual("the owner of the object", (await store.find(key))?.owner, "job-1");
      // Another worker may complete the same upload again. Either result is acceptable.
      await store.completeUpload(upload, parts);
      expectEqual("the parts after the end", (await store.partsOf(upload)) ?? [], []);
      await store.dropUpload(upload);
      await expectContent(store, key, `${first}the end`);
      await store.remove(key);
    },
  },
  {
    name: "an upload replaces an object when it is complete, and not before",
    run: async (store, prefix) => {
      const key = `${prefix}replaced.txt`;
      let before = "written";
      await store.write(key, Buffer.from(before));
      for (const owner of ["job-1", "job-2"]) {
        const upload = await store.beginUpload(key, owner);
        const part = await store.uploadPart(upload, 1, Buffer.from(owner));
        await expectContent(store, key, before);
        expectEqual("whether the upload was completed", await store.completeUpload(upload, [part]), true);
        await expectContent(store, key, owner);
        expectEqual("the owner of the object", (await store.find(key))?.owner, owner);
        before = owner;
      }
      await store.remove(key);
    },
  },
  {
    name: "an aborted upload leaves nothing behind, and does not affect other uploads",
    run: async (store, prefix) => {
      const key = `${prefix}dropped.txt`;
      const [upload, other] = [await store.beginUpload(key, "job-1"), await store.beginUpload(key, "job-2")];
      const part = await store.uploadPart(upload, 1, Buffer.from("no"));
      await store.uploadPart(other, 1, Buffer.from("yes"));
      await store.dropUpload(upload);
      await store.dropUpload(upload);
      expectEqual("whether it was completed", await store.completeUpload(upload, [part]), false);
      expectEqual("the visible objects", await keysOf(store, prefix), []);
      await store.completeUpload(other, await partsOf(store, other));
      await expectContent(store, key, "yes");
      await store.remove(key);
    },
  },
];

/** The minimum size of every part except the last. */
const partBytes = 5 * 1024 * 1024;

async function partsOf(
  store: ObjectStore,
  upload: Upload,
): Promise<NonNullable<Awaited<ReturnType<ObjectStore["partsOf"]>>>> {
  const parts = await store.partsOf(upload);
  if (parts === undefined) throw broken("partsOf() does not know an upload that was begun");
  return parts;
}

async function keysOf(store: InputStore, prefix: string): Promise<string[]> {
  const keys: string[] = [];
  for await (const page of store.list(prefix)) keys.push(...page.map(({ key }) => key));
  return keys.sort();
}

async function listedAs(
  store: InputStore,
  key: string,
): Promise<{ readonly version: string; readonly bytes: number }> {
  for await (const page of store.list(key)) {
    const found = page.find((object) => object.key === key);
    if (found !== undefined) return found;
  }
  throw broken(`${key} is not listed`);
}

async function expectContent(store: InputStore, key: string, text: string): Promise<void> {
  const bytes = Buffer.from(text);
  const { version } = await listedAs(store, key);
  const middle = Math.floor(bytes.length / 2);
  for (const [start, end] of [
    [0, bytes.length],
    [middle, bytes.length],
    [0, middle],
  ] as const) {
    if (end === start) continue;
    const found = Buffer.from(await store.read(key, { start, end, version }));
    if (!found.equals(bytes.subarray(start, end)))
      throw broken(`${key} has different bytes from ${start} to ${end}, ${found.length} of them`);
  }
}

async function expectRefused(read: () => Promise<unknown>, name: string): Promise<void> {
  const error = await read().then(
    () => undefined,
    (thrown: unknown) => thrown,
  );
  expectEqual("the name of the error", (error as Error | undefined)?.name, name);
}
