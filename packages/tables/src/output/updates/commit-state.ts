/**
 * Observes an output for one job's commit. Each try takes one state, `commit-rules.ts` decides, and the change checks
 * that decision again as its precondition.
 */

import { isPortableName } from "@fanfold/job";
import { type ManifestHead, manifestName, type Note, pendingName, together } from "@fanfold/stores";
import { marksIn } from "../folder-marks.js";
import type { Condition, FoundManifest, OutputSite, SiteLock } from "../output-site.js";
import type { PublishRequest } from "../publish-request.js";

export interface Holder {
  readonly jobId: string;
  readonly owner?: string | undefined;
  /** The most recent jobs that died in succession while they held the lock before this holder. */
  readonly after: readonly string[];
}

export type Held = Holder & { readonly note: Note };

export interface CommitState {
  /** `_PENDING` and `_SUCCESS`, by name. */
  readonly found: Readonly<Record<string, FoundManifest | undefined>>;
  /** Whether the job still has its staging, without which it can change nothing. */
  readonly isStaged: boolean;
  readonly pending: ManifestHead | undefined;
  /** Whether `pending` is that of another job, which still has its staging. */
  readonly isRivalStaged: boolean;
  readonly manifest: ManifestHead | undefined;
  /** The marks that concern the job; undefined if `manifest` has just been replaced. */
  readonly marks: Awaited<ReturnType<typeof marksIn>>;
  readonly lock: Held | undefined;
}

const parts = ["isStaged", "pending", "manifest", "lock"] as const;
type Part = "isStaged" | "pending" | "manifest" | "lock";

export class CommitObserver {
  readonly #site: OutputSite;
  readonly #jobId: string;
  readonly #once: PublishRequest["once"];
  #last: CommitState | undefined;

  constructor(site: OutputSite, jobId: string, once?: PublishRequest["once"]) {
    this.#once = once;
    this.#site = site;
    this.#jobId = jobId;
  }

  /** Reads all parts together. They may be from different moments, so each says only that it was true a moment ago. */
  async read(): Promise<CommitState> {
    const [site, jobId] = [this.#site, this.#jobId];
    const [isStaged, announced, complete, lock] = await together([
      site.staging.exists(jobId),
      site.findManifest(pendingName),
      site.findManifest(manifestName),
      lockHolder(site),
    ]);
    const [pending, found] = [announced?.head, { [pendingName]: announced, [manifestName]: complete }];
    const rival = pending?.jobId ?? jobId;
    const isRivalStaged = rival !== jobId && isPortableName(rival) && (await site.staging.exists(rival));
    const [manifest, last] = [complete?.head, this.#last];
    const known = manifest?.jobId === last?.manifest?.jobId ? last?.marks : undefined;
    const marks = known ?? (await marksIn(site.files, manifest, { once: this.#once }));
    this.#last = { found, isStaged, pending, isRivalStaged, manifest, marks, lock };
    return this.#last;
  }

  /**
   * Returns the state of one moment: parts that are as they were before the read began were all so when it began.
   *
   * @param changed the part that this job has just written or removed, and that is therefore expected to differ
   */
  async look(changed?: Exclude<Part, "isStaged">): Promise<CommitState> {
    for (let expected = changed; ; expected = undefined) {
      const before = this.#last;
      const state = await this.read();
      const isSame = (part: Part): boolean =>
        identityOf(state, part) === identityOf(before!, part) ||
        (part === expected && (state[expected]?.jobId ?? this.#jobId) === this.#jobId);
      if (before && state.marks && parts.every(isSame)) return state;
    }
  }

  condition(rule: (state: CommitState) => boolean): Condition {
    return async () => rule(await this.read());
  }
}

/** A renewal changes the lock's version, but not its meaning. */
function identityOf(state: CommitState, part: Part): unknown {
  if (part === "isStaged" || part === "lock") return part === "lock" ? state.lock?.jobId : state.isStaged;
  return `${state[part]?.jobId} ${state.found[part === "pending" ? pendingName : manifestName]?.version}`;
}

export async function lockHolder({ lock }: { lock: Pick<SiteLock, "read"> }): Promise<Held | undefined> {
  const note = await lock.read();
  if (note === undefined) return undefined;
  try {
    const holder = JSON.parse(note.text) as Holder;
    if (isPortableName(holder.jobId)) return { ...holder, note };
  } catch {
    // A crash of the machine may leave the lock file empty, so treat its holder as unknown.
  }
  return { jobId: "unknown", after: [], note };
}
