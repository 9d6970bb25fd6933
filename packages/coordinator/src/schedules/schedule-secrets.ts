/** Names and merges the secrets of schedules. Clients cannot do this, because they never get stored secrets. */
import { createHash } from "node:crypto";
import { FanfoldError } from "@fanfold/job";
import type { SecretsRef } from "@fanfold/scheduler";
import { openSecrets, type Secrets, sealSecrets } from "@fanfold/transport";
import type { BundleReplicas } from "../bundles/bundle-replicas.js";

export class ScheduleSecrets {
  readonly #bundles: BundleReplicas;
  readonly #names = new WeakMap<SecretsRef, readonly string[]>();

  constructor(bundles: BundleReplicas) {
    this.#bundles = bundles;
  }

  /** Returns `null` if this coordinator does not have the secrets. */
  async namesOf(ref: SecretsRef): Promise<readonly string[] | null> {
    const secrets = this.#names.has(ref) ? undefined : opened(await this.#bundles.local(ref.digest), ref);
    if (secrets !== undefined) this.#names.set(ref, Object.keys(secrets).sort());
    return this.#names.get(ref) ?? null;
  }

  /** Stores both sets as one, in which `added` wins. @throws `USAGE`, `LIMIT_EXCEEDED`, `NOT_LEADER` */
  async merge(before: SecretsRef, added: SecretsRef): Promise<SecretsRef> {
    const { sealed, key } = sealSecrets({ ...(await this.#read(before)), ...(await this.#read(added)) });
    const digest = createHash("sha256").update(sealed).digest("hex");
    await this.#bundles.put(digest, sealed);
    this.#bundles.noteUsed([added.digest]);
    return { digest, key };
  }

  async #read(ref: SecretsRef): Promise<Secrets> {
    const secrets = opened(await this.#bundles.get(ref.digest), ref);
    if (secrets !== undefined) return secrets;
    throw new FanfoldError(
      "USAGE",
      "No coordinator has the schedule's secrets, which backups do not include. Submit it again with all of them.",
    );
  }
}

function opened(sealed: Uint8Array | undefined, { key }: SecretsRef): Secrets | undefined {
  try {
    return sealed && { ...openSecrets(sealed, key) };
  } catch {
    // The key comes from a client, and a wrong one must not break the list of all schedules.
    return undefined;
  }
}
