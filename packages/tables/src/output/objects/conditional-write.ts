/**
 * Replaces an object only if it has a given version, also in a store without conditional writes.
 *
 * In such a store, a writer first stores a claim under a unique name, and then lists all claims. Of two
 * writers, the one that lists last sees both claims. So a writer that sees only its own claim is alone, and
 * can compare and write. A writer that sees another claim withdraws its own, and retries after a random
 * delay. This requires listings that show every finished write.
 */
import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { type Backoff, backoffMs } from "@fanfold/job";
import type { ObjectStore, StoredObject } from "@fanfold/stores";
import { obeysConditions, type ProbedStore, whileTrue } from "@fanfold/stores";

/** A claim normally lasts for three requests. A claim of this age belongs to a process that has died. */
const claimMsMax = 60_000;
const claimInfix = "-claim-";
const backoff: Backoff = { firstMs: 100, maxMs: 2_000 };

export interface ConditionalWrite {
  readonly key: string;
  readonly bytes: Buffer;
  /** The version that the object must have; undefined if it must not exist. */
  readonly version: string | undefined;
  /** The key prefix under which a temporary object may be written. */
  readonly scratchPrefix: string;
  /**
   * The job that writes. Workers of the same job do not wait for each other's claims, so that one can take
   * over from another that is frozen.
   */
  readonly jobId: string;
  /** Returns whether a job is still running. The claims of one that is not are removed. */
  isRunning(jobId: string): Promise<boolean>;
}

/** Writes an object, unless its current version differs from the expected one. */
export async function writeConditionally(store: ProbedStore, write: ConditionalWrite): Promise<void> {
  const { key, bytes, version, scratchPrefix } = write;
  if (await obeysConditions(store, scratchPrefix + randomUUID()))
    return await store.writeIf!(key, bytes, version);
  const isExpected = async (): Promise<boolean> => (await store.find(key))?.version === version;
  /**
   * How long this writer has waited for each claim of another job. Unlike the clock, this does not advance
   * while the process is frozen.
   */
  let waitedMs = new Map<string, number>();
  for (let tries = 0; await isExpected(); tries += 1) {
    const own = `${key}${claimInfix}${randomUUID()}-${write.jobId}`;
    let rivals: readonly string[];
    await store.write(own, Buffer.alloc(0));
    try {
      rivals = await rivalsOf(own, store, write, waitedMs);
      const isAllowed = async (): Promise<boolean> =>
        (await store.find(own)) !== undefined && (await isExpected());
      if (rivals.length === 0)
        return void (await whileTrue(store, isAllowed, (leased) => leased.write(key, bytes)));
    } finally {
      await store.remove(own);
    }
    const pauseMs = Math.random() * backoffMs(backoff, tries);
    await sleep(pauseMs);
    waitedMs = new Map(rivals.map((claim) => [claim, (waitedMs.get(claim) ?? 0) + pauseMs]));
  }
}

/** Returns the claims of other jobs, after removing those that are abandoned. */
async function rivalsOf(
  own: string,
  store: ObjectStore,
  { key, jobId, isRunning }: ConditionalWrite,
  waitedMs: ReadonlyMap<string, number>,
): Promise<readonly string[]> {
  const claims: StoredObject[] = [];
  for await (const page of store.list(key + claimInfix)) claims.push(...page);
  const nowMs = claims.find((claim) => claim.key === own)?.modifiedMs ?? 0;
  const rivals: string[] = [];
  for (const claim of claims) {
    const owner = claim.key.slice(own.length - jobId.length);
    if (owner === jobId) continue;
    const ageMs = Math.max(nowMs - claim.modifiedMs || 0, waitedMs.get(claim.key) ?? 0);
    if (ageMs < claimMsMax && (await isRunning(owner))) rivals.push(claim.key);
    else await store.remove(claim.key);
  }
  return rivals;
}
