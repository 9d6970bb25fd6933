/** Publishes a table of many files over an earlier one. Its store keeps a byte per file, so the heap holds only what publishing needs. */
import { createHash } from "node:crypto";
import type { ObjectStore, StoredObject, Upload, UploadedPart } from "@fanfold/stores";
import type { PublishRequest } from "../src/index.js";
import { ObjectPublication } from "../src/output/objects/object-publication.js";

const count = Number(process.argv[2]);
const pageSize = 1000;
const keyOf = (id: number): string => `out/id=${id}/part-00000.csv`;
const idOf = (key: string): number => Number(/id=(\d+)/.exec(key)?.[1] ?? -1);

class SmallStore implements ObjectStore {
  readonly isThere = new Uint8Array(2 * count);
  readonly others = new Map<string, Uint8Array>();
  readonly #parts: Uint8Array[] = [];

  async *list(prefix: string): AsyncGenerator<StoredObject[]> {
    const page = (keys: string[]): StoredObject[] =>
      keys.filter((key) => key.startsWith(prefix)).map((key) => this.#objectAt(key));
    yield page([...this.others.keys()]);
    for (let first = 0; first < this.isThere.length; first += pageSize)
      yield page(
        idsFrom(first)
          .filter((id) => this.isThere[id] === 1)
          .map(keyOf),
      );
  }

  async find(key: string): Promise<StoredObject | undefined> {
    return this.others.has(key) || this.isThere[idOf(key)] === 1 ? this.#objectAt(key) : undefined;
  }

  async read(key: string, { start, end }: { start: number; end: number }): Promise<Uint8Array> {
    return this.others.get(key)!.subarray(start, end);
  }

  async write(key: string, bytes: Uint8Array): Promise<void> {
    this.others.set(key, bytes);
  }

  async remove(key: string): Promise<void> {
    if (!this.others.delete(key)) this.isThere[idOf(key)] = 0;
  }

  async beginUpload(key: string): Promise<Upload> {
    return { key, id: "text" };
  }

  async uploadPart(_: Upload, number: number, bytes: Uint8Array): Promise<UploadedPart> {
    this.#parts[number - 1] = bytes;
    return { number, version: "", bytes: bytes.length };
  }

  async partsOf(): Promise<UploadedPart[]> {
    return [{ number: 1, version: "", bytes: 1 }];
  }

  async completeUpload({ key, id }: Upload): Promise<boolean> {
    if (id === "text") this.others.set(key, Buffer.concat(this.#parts.splice(0)));
    else this.isThere[idOf(key)] = 1;
    return true;
  }

  async dropUpload(): Promise<void> {}

  #objectAt(key: string): StoredObject {
    return { key, bytes: this.others.get(key)?.length ?? 1, version: "", modifiedMs: 0 };
  }
}

function idsFrom(first: number): number[] {
  return Array.from({ length: pageSize }, (_, index) => first + index);
}

async function publishFrom(store: ObjectStore, first: number): Promise<unknown> {
  const [jobId, file] = [`job-${first}`, { bytes: 1, records: 1, sha256: "0".repeat(64) }];
  const lineOf = (id: number): string => `${JSON.stringify({ ...file, path: `${keyOf(id)}#u` })}\n`;
  const list = Buffer.concat(
    Array.from({ length: count / pageSize }, (_, page) =>
      Buffer.from(
        idsFrom(first + page * pageSize)
          .map(lineOf)
          .join(""),
      ),
    ),
  );
  const key = `out/.fanfold-${jobId}/values/list`;
  await store.write(key, list);
  await store.write(`out/.fanfold-${jobId}/job`, Buffer.alloc(0));
  const sha256 = createHash("sha256").update(list).digest("hex");
  const outputs = [{ ...file, name: "part", path: `${key}#u.fanfold-files`, sha256 }];
  const request: PublishRequest = {
    out: "small://bucket/out",
    jobId,
    jobName: "many",
    force: true,
    tasks: [{ stage: "map", index: 0, attempt: 1, outputs }],
    counters: {},
    totals: {},
    fanfoldVersion: "0.1.0",
    createdAt: "",
  };
  const publication = new ObjectPublication(store, "out", request, () => undefined);
  await publication.prepare();
  return (await publication.commit()).files;
}

const store = new SmallStore();
await publishFrom(store, 0);
const files = await publishFrom(store, count / 2);
const [first, there] = [store.isThere.indexOf(1), store.isThere.reduce((sum, each) => sum + each, 0)];
console.log(JSON.stringify({ files, first, there, others: [...store.others.keys()] }));
