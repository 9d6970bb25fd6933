/** Runs the store contract on the HDFS at the given address. It is a program, since HDFS has a network of its own in the tests. */
import { deepEqual, rejects } from "node:assert/strict";
import { storeContract } from "../../../packages/fanfold/src/testing/store-contract.js";
import type { ObjectStore } from "../../../packages/stores/src/places/object-store.js";
import type { ProbedStore } from "../../../packages/stores/src/places/object-writes.js";
import { webhdfs } from "../../../packages/stores/src/services/hdfs-store.js";

const bucket = process.argv[2]!;
const store = webhdfs.open(bucket) as ObjectStore;
const objects = { "read/a.txt": "one\n", "read/day=1%2F2 +;#?/{ü}.txt": "two\n", empty: "" };
for (const [key, text] of Object.entries(objects)) await store.write(key, Buffer.from(text));
for (const { name, run } of storeContract({ store: webhdfs, bucket, objects })) {
  await run();
  console.log(name);
}

// Two workers complete the same upload, whose parts need several joins.
const upload = await store.beginUpload("day=1%2F2 +/many", "job");
const bytes = Buffer.from(Array.from({ length: 40 }, (_, index) => index));
await Promise.all([...bytes].map((byte) => store.uploadPart(upload, byte + 1, Buffer.of(byte))));
const parts = (await store.partsOf(upload))!;
await Promise.all([store.completeUpload(upload, parts), store.completeUpload(upload, parts)]);
const { version } = (await store.find(upload.key))!;
deepEqual(await store.read(upload.key, { start: 0, end: bytes.length, version }), bytes);

// Of two that create an object, the first wins.
for (const text of ["1", "22"]) await store.writeIf!("lock", Buffer.from(text), undefined);
deepEqual((await store.find("lock"))?.bytes, 1);

// A late removal spares a later file of the same name.
const removeIf = (seen: string) => (store as ProbedStore).removeIf!("lock", seen, async () => undefined);
const first = (await store.find("lock"))!.version;
await store.write("lock", Buffer.from("1"));
deepEqual(await removeIf(first), false);
deepEqual(await removeIf((await store.find("lock"))!.version), true);
deepEqual(await store.find("lock"), undefined);

await rejects(store.uploadPart(upload, 1, bytes), /was removed/);
await rejects(store.uploadPart(await store.beginUpload("a,b/c", "job"), 2, bytes), /without a comma/);
