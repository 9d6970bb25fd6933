/**
 * Generates a cluster's id. The first leader proposes a random one, and the replicas agree on it through the
 * log, so it needs no configuration. See docs/decisions/0008.
 */
import type { Surroundings } from "@fanfold/transport";

/** Returns an id with 80 random bits, which makes collisions negligible. */
export function newClusterId(surroundings: Pick<Surroundings, "randomBytes">): string {
  return `c${surroundings.randomBytes(10).toString("hex")}`;
}
