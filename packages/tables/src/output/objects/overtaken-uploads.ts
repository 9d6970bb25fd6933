/**
 * Finds the uploads that another job has overtaken.
 *
 * AWS ranks the writes of a key by their start ("Concurrent multipart upload operations" in the S3 User Guide). If the key was written or
 * removed by a later request, completing an upload succeeds, but has no effect. A publication therefore looks at each file after it has
 * completed it, and only that keeps outputs from being mixed. This check predicts the result while the other job's output is still whole.
 */
import { randomUUID } from "node:crypto";
import { FanfoldError } from "@fanfold/job";
import {
  changesAtATime,
  DiskSort,
  includesJob,
  inParallel,
  type ManifestHead,
  manifestName,
  type ObjectStore,
  paced,
  pendingName,
  type StoredObject,
  type Upload,
} from "@fanfold/stores";
import type { CommitState } from "../updates/commit-state.js";
import { identityOf, type UploadTarget } from "./file-uploads.js";
import {
  markName,
  type NotedUpload,
  notedUploads,
  noteUploads,
  ownerName,
  planName,
  stagingPrefix,
  type UploadStart,
  valuesFolder,
} from "./object-staging.js";

type Place = Pick<UploadTarget, "store" | "key" | "out" | "jobId">;
type Change = "written" | "removed";

/** A store's times are whole seconds, and an upload is noted a moment after it has begun. */
const slackMs = 2_000;

export function overtakenError(out: string, key: string, consequence: string): FanfoldError {
  const message = `another job or program has changed ${key} since this job began to upload it, and the store keeps the later change. ${consequence}`;
  return new FanfoldError("OUTPUT_CONFLICT", message, { details: { path: out, published: "" } });
}

/** @throws `OUTPUT_CONFLICT` if the store would ignore one of the uploads */
export async function checkUploadOrder(
  place: Place,
  uploads: AsyncIterable<Upload>,
  { manifest, found }: CommitState,
): Promise<void> {
  const [complete, pending] = [found[manifestName], found[pendingName]];
  // `_PENDING` precedes the changes of its job, so its time proves nothing.
  const lastMs = pending === undefined ? complete?.modifiedMs : Number.POSITIVE_INFINITY;
  if (lastMs === undefined) return;
  const changes = new DiskSort<Change | "planned">();
  const nameOf = ({ key, id }: Upload): string => JSON.stringify({ key, id });
  const harmless = new Set<Change>();
  try {
    let hasChanges = false;
    for await (const notes of notesBefore(place, lastMs)) {
      await inParallel(notes, changesAtATime, async (note) => {
        for (const upload of await notedUploads(place.store, note)) {
          const change = await laterChange(place, upload, { notedMs: note.modifiedMs, manifest });
          if (change !== undefined) changes.add(nameOf(upload), change);
          hasChanges ||= change !== undefined;
        }
      });
    }
    if (!hasChanges) return;
    for await (const upload of uploads) changes.add(nameOf(upload), "planned");
    for await (const [name, marks] of paced(changes.entries())) {
      const change = marks.find((mark) => mark !== "planned");
      if (change === undefined || !marks.includes("planned") || harmless.has(change)) continue;
      if (await cancelsUpload(place, change))
        throw overtakenError(
          place.out,
          (JSON.parse(name) as Upload).key,
          `This job has not changed ${place.out}. To replace that output, run it again.`,
        );
      harmless.add(change);
    }
  } finally {
    changes.close();
  }
}

async function* notesBefore({ store, key, jobId }: Place, lastMs: number): AsyncGenerator<StoredObject[]> {
  const staging = stagingPrefix(key, jobId);
  const isNote = (name: string): boolean =>
    ![markName, ownerName, planName].includes(name) && !name.startsWith(valuesFolder);
  for await (const page of store.list(staging))
    yield page.filter(
      (each) => isNote(each.key.slice(staging.length)) && !(each.modifiedMs > lastMs + slackMs),
    );
}

async function laterChange(
  { store, jobId }: Place,
  { key, start }: NotedUpload,
  { notedMs, manifest }: { readonly notedMs: number; readonly manifest: ManifestHead | undefined },
): Promise<Change | undefined> {
  if (start === undefined) return undefined;
  const found = await store.find(key);
  if (found === undefined && mayHaveComeAndGone(start, manifest)) return "removed";
  if (identityOf(found) === start.object) return undefined;
  if (found === undefined) return "removed";
  if (found.owner !== undefined && [jobId, start.publisher].includes(found.owner)) return undefined;
  // On AWS, the time of an object is the start of its upload.
  return found.modifiedMs + slackMs <= notedMs ? undefined : "written";
}

/** Whether one job may have written a whole output since the start, and a second one may have removed files of it. That leaves no other trace. */
function mayHaveComeAndGone({ base, publisher }: UploadStart, manifest: ManifestHead | undefined): boolean {
  if (manifest === undefined || (base !== undefined && includesJob(manifest, base))) return false;
  const earlier = manifest.follows ?? manifest.earlierJobs?.[0];
  return earlier !== undefined && earlier !== base && manifest.jobId !== publisher;
}

/** Tries the change on a temporary object. In most other stores, the upload that is completed last wins. */
async function cancelsUpload({ store, key, jobId }: Place, change: Change): Promise<boolean> {
  const [staging, name] = [stagingPrefix(key, jobId), `order-${randomUUID()}`];
  const scratch = staging + valuesFolder + name;
  if (change === "removed") await store.write(scratch, Buffer.alloc(0));
  const uploads = [await store.beginUpload(scratch, jobId)];
  if (change === "written") uploads.push(await store.beginUpload(scratch, jobId));
  await noteUploads(store, staging + name, uploads);
  await (change === "written" ? complete(store, uploads[1]!, 2) : store.remove(scratch));
  await complete(store, uploads[0]!, 1);
  return (await store.find(scratch))?.bytes !== 1;
}

async function complete(store: ObjectStore, upload: Upload, bytes: number): Promise<void> {
  await store.completeUpload(upload, [await store.uploadPart(upload, 1, Buffer.alloc(bytes))]);
}
