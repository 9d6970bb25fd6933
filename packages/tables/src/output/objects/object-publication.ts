/**
 * Publishes to an object store, where nothing can be renamed. The uploads of the winning attempts are
 * completed one by one, and `_SUCCESS` is written last. Readers that check for it see either the whole output
 * or none.
 *
 * Before the first visible step, the remaining work is recorded in the store: the plan in the job's staging,
 * and `_PENDING` in the output, which also lists the files of an earlier output. So any worker that finds the
 * job half published can continue, and every step is idempotent. An additional folder of a job keeps
 * `_PENDING` until the main folder is published (`pending-folder.ts`). Only one job at a time publishes to a
 * path (`output-lock.ts`). A frozen worker may wake up after a later job has published here, so it changes
 * the output only under a lease (`leased-store.ts`).
 */
import { randomUUID } from "node:crypto";
import { mkdir } from "node:fs/promises";
import { dirname, join } from "node:path";
import { isFileList } from "@fanfold/formats";
import { FanfoldError } from "@fanfold/job";
import {
  changesAtATime,
  eachInParallel,
  filesInStore,
  type InputFiles,
  includesJob,
  isMissing,
  type ManifestHead,
  type ManifestPart,
  manifestChunkBytes,
  manifestName,
  manifestText,
  mapInParallel,
  ObjectMissing,
  type ObjectStore,
  obeysConditions,
  pendingName,
  together,
  type Upload,
  type UploadedPart,
  whileTrue,
} from "@fanfold/stores";
import { confined } from "../disk/confined-path.js";
import { moveFile } from "../disk/moved-file.js";
import type { Condition, NewFiles, OutputSite } from "../output-site.js";
import { settlePending } from "../pending-folder.js";
import { type AfterStep, manifestOf, type PublishRequest } from "../publish-request.js";
import { hasJobId, manifestFileOf, recordsFileOf, type Winner, winnersOf } from "../published-names.js";
import { type StagedTables, withSharedSchemas } from "../shared-schema.js";
import { filesOf, partsOf, type ShortManifest, shortManifest, wholeManifest } from "../short-manifest.js";
import { isOnlyOutput, mayAnnounce } from "../updates/commit-rules.js";
import type { CommitObserver, CommitState } from "../updates/commit-state.js";
import { OutputLock, releaseLock } from "../updates/output-lock.js";
import { checkReplaceableObjects, replacedNames } from "./earlier-objects.js";
import { removeBelow, replaceManifest, writeText } from "./object-manifest.js";
import {
  below,
  listReader,
  markName,
  planName,
  removeStaging,
  stagingPrefix,
  uploadOf,
  valuesFolder,
} from "./object-staging.js";
import { checkUploadOrder, overtakenError } from "./overtaken-uploads.js";
import { type PlannedFile, PublicationPlan, withoutUpload } from "./publication-plan.js";
import { uploadedTables } from "./rewritten-uploads.js";
import { storeSite } from "./store-site.js";

const expired =
  "is gone. Output files wait as incomplete uploads until the commit, and the store may have removed it for its age: " +
  "MinIO does so after 24 hours (its setting stale_uploads_expiry), and other stores by a lifecycle rule. " +
  "Raise that limit above the job's duration, and run the job again from the start";

/** A plan of one chunk is parsed into two parts. */
const knownPartsMax = 2;

export class ObjectPublication {
  /** An update must use it too, so that the store is probed only once. */
  readonly site: OutputSite;
  readonly #store: ObjectStore;
  readonly #lock: OutputLock;
  readonly #observer: CommitObserver;
  readonly #key: string;
  readonly #files: InputFiles;
  readonly #request: PublishRequest;
  readonly #staging: string;
  readonly #plan: string;
  readonly #afterStep: AfterStep;
  /** The stored plan, if it is short and this worker has written or read it. */
  #knownPlan: readonly ManifestPart[] | undefined;
  #probe: Promise<unknown> | undefined;

  /** `key` is the key of `request.out`. */
  constructor(store: ObjectStore, key: string, request: PublishRequest, afterStep: AfterStep) {
    this.#store = store;
    this.site = storeSite(request.out, store, key);
    this.#lock = new OutputLock(this.site, request);
    this.#observer = this.#lock.observer;
    this.#key = key;
    this.#files = filesInStore(this.#store, key);
    this.#request = request;
    this.#staging = stagingPrefix(key, request.jobId);
    this.#plan = stagingPrefix("", request.jobId) + planName;
    this.#afterStep = afterStep;
  }

  async prepare(): Promise<ShortManifest> {
    try {
      const [hasEarlier, tables] = await together([
        checkReplaceableObjects(this.#store, this.#key, this.#request),
        this.#uploadedTables(),
      ]);
      // If the commit has begun, return its manifest. Preparing again is impossible, because completed uploads
      // no longer exist.
      const state = hasEarlier ? await this.#observer.look() : undefined;
      const begun = state && (await this.#begunManifest(state));
      if (begun !== undefined) return begun;
      const manifest = await this.#writePlan(tables);
      // Fail before another output commits.
      if (state && !isOnlyOutput(this.#request)) await this.#checkOrder(this.#plannedUploads(), state);
      return manifest;
    } catch (error) {
      // Another worker may have begun the commit meanwhile.
      return (await this.#begunManifest(await this.#observer.look())) ?? Promise.reject(error);
    }
  }

  async #begunManifest({ pending, manifest }: CommitState): Promise<ShortManifest | undefined> {
    return (await this.#ownManifest(pendingName, pending)) ?? this.#ownManifest(manifestName, manifest);
  }

  /** Returns the job's files for an update of an existing table. */
  newFiles(): NewFiles {
    let moved: { readonly isChosen: ((name: string) => boolean) | undefined } | undefined;
    return {
      prepare: async () => this.#writePlan(await this.#uploadedTables()),
      open: async () => {
        this.#beginProbe();
        await Promise.allSettled([this.#planParts().next()]);
      },
      list: () => filesOf(this.#plannedManifest()),
      moveIn: async (holds, isChosen) => {
        const isMoved = await whileTrue(this.#store, holds, (leased) =>
          this.#completeUploads(leased, this.#plannedUploads(isChosen), holds),
        );
        if (isMoved) moved = { isChosen };
        return isMoved;
      },
      removeStaging: async () => {
        await this.#probe;
        // The marker goes first, so that the job's other workers stop.
        await this.#store.remove(this.#staging + markName);
        // Another worker may remove the stored plan at any time.
        await removeStaging(
          this.#store,
          this.#staging,
          moved && this.#knownPlan && this.#plannedUploads(moved.isChosen),
        );
      },
    };
  }

  /** The probe takes three round trips, of which the lock awaits the rest. A failure shows again then. */
  #beginProbe(): void {
    const scratch = this.#staging + valuesFolder + randomUUID();
    this.#probe = obeysConditions(this.#store, scratch).catch(() => undefined);
  }

  async *#planParts(): AsyncGenerator<ManifestPart> {
    if (this.#knownPlan !== undefined) return yield* this.#knownPlan;
    let first: ManifestPart[] | undefined = [];
    for await (const part of this.#files.parts(this.#plan)) {
      if (first === undefined) yield part;
      else if (first.push(part) > knownPartsMax) {
        yield* first;
        first = undefined;
      }
    }
    this.#knownPlan = first;
    yield* first ?? [];
  }

  async *#plannedUploads(isChosen?: (name: string) => boolean): AsyncGenerator<PlannedFile["upload"]> {
    for await (const { name, upload } of filesOf(this.#planParts()) as AsyncIterable<PlannedFile>)
      if (isChosen?.(name) !== false) yield upload;
  }

  #checkOrder(uploads: AsyncIterable<Upload>, state: CommitState): Promise<void> {
    return checkUploadOrder({ ...this.#request, store: this.#store, key: this.#key }, uploads, state);
  }

  #uploadedTables(): Promise<StagedTables> {
    const { out, jobId } = this.#request;
    return uploadedTables({ store: this.#store, key: this.#key, out, jobId }, this.#request.tasks);
  }

  async #writePlan(tables: StagedTables): Promise<ShortManifest> {
    await this.#keepRecords();
    const { jobId } = this.#request;
    const request = await withSharedSchemas(this.#request, tables);
    const lists = request.tasks.flatMap(({ outputs }) => outputs.filter(isFileList));
    const winners = winnersOf(request, listReader(this.#store, this.#staging, lists));
    const text = this.#text({
      files: mapInParallel(winners, changesAtATime, (each) => this.#planned(each)),
      totals: request.totals,
    });
    let start = "";
    async function* seen(): AsyncGenerator<string> {
      for await (const chunk of text) {
        if (start.length < manifestChunkBytes) start += chunk;
        yield chunk;
      }
    }
    await writeText(this.#store, { key: this.#key, name: this.#plan, jobId }, seen());
    this.#knownPlan = start.length < manifestChunkBytes ? [JSON.parse(start) as ManifestPart] : undefined;
    this.#afterStep("write plan");
    return shortManifest(this.#plannedManifest());
  }

  async #planned({ task, winner }: Winner): Promise<PlannedFile> {
    const upload = uploadOf(this.#key, winner);
    const parts = (await this.#store.partsOf(upload)) ?? [];
    const bytes = bytesOf(parts);
    if (parts.length === 0) throw this.#lost(upload.key, expired);
    if (bytes !== winner.bytes) throw this.#lost(upload.key, `has ${bytes} bytes instead of ${winner.bytes}`);
    const name = upload.key.slice(below(this.#key, "").length);
    return { ...manifestFileOf(name, task, winner), upload: { ...upload, parts } };
  }

  async commit(): Promise<ShortManifest> {
    this.#beginProbe();
    const first = this.#observer.read();
    const settled = Promise.allSettled([first]);
    let plan: PublicationPlan | undefined;
    try {
      plan = await PublicationPlan.read(this.#files.parts(this.#plan)).finally(() => settled);
      return await this.#commit(plan, await first);
    } finally {
      plan?.close();
      await this.#probe;
    }
  }

  async #commit(plan: PublicationPlan | undefined, first: CommitState): Promise<ShortManifest> {
    const { out, jobId, main, others = [] } = this.#request;
    // If the plan is gone, nothing is left to publish, because it is removed only after all files are published.
    const isDue = (now: CommitState): boolean => plan !== undefined && !plan.isFilled && this.#isOpen(now);
    const begun = isDue(first) ? first : await this.#observer.look();
    const state = await this.#lock.update(begun, isDue, (locked) => this.#fill(plan!, locked));
    if (isDue(state)) throw new Error("other jobs keep changing its manifest");
    const { manifest, pending } = state;
    let published = await this.#ownManifest(manifestName, manifest);
    if (main !== undefined && manifest === undefined)
      published ??= await this.#ownManifest(pendingName, pending);
    // A `_PENDING` beside `_SUCCESS` is either finished, or was written by a delayed request.
    const isOwn = this.#observer.condition((now) => now.pending?.jobId === jobId);
    if (manifest !== undefined) await this.site.removeFiles([pendingName], isOwn).catch(leaveToDiscard);
    if (published === undefined) throw this.#lost(out, "was replaced while it was published, or removed");
    this.#afterStep("remove the pending manifest");
    for (const other of others) await settlePending(other, jobId);
    if (others.length > 0) this.#afterStep("settle further folders");
    await removeStaging(this.#store, this.#staging, plan?.uploads()).catch(leaveToDiscard);
    await releaseLock(this.site, jobId).catch(leaveToDiscard);
    this.#afterStep("remove staging");
    return published;
  }

  async #fill(plan: PublicationPlan, locked: CommitState): Promise<CommitState | undefined> {
    const [store, observer, { jobId, main }] = [this.#store, this.#observer, this.#request];
    if (!this.#isOpen(locked)) return locked;
    const isPending = (now: CommitState): boolean => this.#isOpen(now) && includesJob(now.pending, jobId);
    const state = isPending(locked) ? locked : await this.#announce(plan, locked);
    if (!isPending(state)) return state;
    plan.follows = state.pending!.follows;
    const hasEarlier = state.manifest !== undefined;
    const holds = observer.condition(isPending);
    const complete = (leased: ObjectStore): Promise<void> =>
      this.#completeUploads(leased, plan.uploads(), holds);
    const isFilled =
      (!hasEarlier ||
        this.#step(
          "withdraw the old manifest",
          await removeBelow(store, this.#key, [manifestName], holds),
        )) &&
      this.#step("remove the old files", await this.#removeOldFiles(state, holds)) &&
      this.#step("complete uploads", await whileTrue(store, holds, complete));
    plan.isFilled = isFilled && main !== undefined;
    if (plan.isFilled) return undefined;
    if (isFilled && this.#step("write manifest", await this.#write(manifestName, plan, holds)))
      return observer.look("manifest");
    // Without conditional removals, the removed `_SUCCESS` may have been the new one, which another worker had just written.
    if (hasEarlier) await this.#write(manifestName, plan, () => this.#lacksOnlyManifest(plan));
    return undefined;
  }

  /** A step is not done if another worker has finished or discarded the job. */
  #step(name: string, isDone: boolean): boolean {
    if (isDone) this.#afterStep(name);
    return isDone;
  }

  #isOpen({ isStaged, manifest }: CommitState): boolean {
    return isStaged && !includesJob(manifest, this.#request.jobId);
  }

  async #lacksOnlyManifest(plan: PublicationPlan): Promise<boolean> {
    for (const name of [pendingName, manifestName])
      if ((await this.#store.find(below(this.#key, name))) !== undefined) return false;
    for await (const { key } of plan.uploads())
      return (await this.#store.find(key))?.owner === this.#request.jobId;
    return true;
  }

  /** Writes `_PENDING` if it is this job's turn. That starts the replacement of the earlier output. */
  async #announce(plan: PublicationPlan, locked: CommitState): Promise<CommitState> {
    const [store, observer, { jobId, force }] = [this.#store, this.#observer, this.#request];
    try {
      // A delayed request of an earlier job can remove `_PENDING`, after which no manifest lists the files that are there.
      if (!plan.isAnnounced || locked.manifest !== undefined) {
        plan.follows = locked.manifest?.jobId;
        const [hasEarlier] = await together([
          checkReplaceableObjects(store, this.#key, this.#request),
          force && this.#checkOrder(plan.uploads(), locked),
        ]);
        await plan.setReplaced(hasEarlier ? replacedNames(store, this.#key, plan.files()) : undefined);
      }
      const isTurn = observer.condition((now) => this.#isOpen(now) && mayAnnounce(now, jobId));
      if (!(await this.#write(pendingName, plan, isTurn, plan.replaced()))) return await observer.look();
      plan.isAnnounced = true;
    } catch (error) {
      // Ignore the error if another worker has begun to publish this job during the check.
      const { pending, manifest } = await observer.look();
      if (!includesJob(pending, jobId) && !includesJob(manifest, jobId)) throw error;
    }
    this.#afterStep("announce");
    return observer.look("pending");
  }

  async #removeOldFiles({ pending }: CommitState, holds: Condition): Promise<boolean> {
    try {
      for await (const { replaces = [] } of partsOf(this.#files, pendingName, pending))
        if (!(await removeBelow(this.#store, this.#key, replaces, holds))) return false;
      return true;
    } catch (error) {
      // A missing `_PENDING` means that another worker has finished.
      if (isMissing(error)) return false;
      throw error;
    }
  }

  #completeUploads(
    store: ObjectStore,
    uploads: AsyncIterable<PlannedFile["upload"]>,
    holds: Condition,
  ): Promise<void> {
    const { out, jobId } = this.#request;
    return eachInParallel(uploads, changesAtATime, async (upload) => {
      const isCompleted = await store.completeUpload(upload, upload.parts);
      // Nobody else writes a name with the job's id.
      if (isCompleted && hasJobId(upload.key, jobId)) return;
      const found = await store.find(upload.key);
      if (found?.owner === jobId) return;
      // The upload no longer exists, and no other worker has completed it, so it was dropped.
      if (!isCompleted) throw this.#lost(upload.key, expired);
      // Some stores lose the owner.
      if (found?.owner === undefined && found?.bytes === bytesOf(upload.parts)) return;
      // If the condition has ended, a later job has replaced this one's published output.
      if (await holds())
        throw overtakenError(
          out,
          upload.key,
          `This job had already begun to publish. Run this job again to complete ${out}.`,
        );
    });
  }

  async *#plannedManifest(): AsyncGenerator<ManifestPart> {
    for await (const part of this.#planParts())
      yield { ...part, files: ((part.files ?? []) as PlannedFile[]).map(withoutUpload) };
  }

  async #ownManifest(name: string, head: ManifestHead | undefined): Promise<ShortManifest | undefined> {
    if (!includesJob(head, this.#request.jobId)) return undefined;
    return wholeManifest(partsOf(this.#files, name, head), this.#request);
  }

  async #keepRecords(): Promise<void> {
    const { recordsDir, tasks } = this.#request;
    if (recordsDir === undefined) return;
    // `recordsDir` and the files to move are both inside the worker's data folder.
    const dataDir = dirname(dirname(recordsDir));
    await mkdir(recordsDir, { recursive: true });
    for (const { outputs, index } of tasks) {
      for (const winner of outputs) {
        const name = recordsFileOf(winner, index);
        if (name === undefined) continue;
        confined(dataDir, dirname(winner.path));
        await moveFile({ from: winner.path, to: join(recordsDir, name), bytes: winner.bytes });
      }
    }
    this.#afterStep("keep records");
  }

  #write(
    name: string,
    plan: PublicationPlan,
    holds: Condition,
    replaces?: AsyncIterable<string>,
  ): Promise<boolean> {
    const text = this.#text({ files: plan.files(), totals: plan.totals, replaces }, plan.follows);
    return replaceManifest(this.#store, { key: this.#key, name, jobId: this.#request.jobId }, text, holds);
  }

  #text(
    { totals, ...entries }: Parameters<typeof manifestText>[1] & Pick<PublishRequest, "totals">,
    follows?: string,
  ): AsyncIterable<string> {
    const { files, counters, totals: _, ...head } = manifestOf(this.#request);
    // Only the fields before the list are read of a large manifest.
    const manifest = { ...head, ...(follows && { follows }), files, counters, totals };
    return manifestText(manifest, entries);
  }

  #lost(path: string, what: string): FanfoldError {
    const message = `the output file ${path} of a finished attempt ${what}`;
    return new FanfoldError("OUTPUT_UNWRITABLE", message, {
      details: { path: this.#request.out },
      cause: new ObjectMissing(path),
    });
  }
}

function bytesOf(parts: readonly UploadedPart[]): number {
  return parts.reduce((sum, part) => sum + part.bytes, 0);
}

/**
 * Ignores an error: the output is already committed, so the job must not fail. `discardObjects` retries after
 * the job has ended.
 */
function leaveToDiscard(): void {}
