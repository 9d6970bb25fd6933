/** Wraps a storage to measure the time from each append until it is durable. */
import type { PaxosStorage } from "@fanfold/paxos";
import type { Clock } from "@fanfold/transport";

export function timedStorage(
  storage: PaxosStorage,
  clock: Clock,
  onSynced: (elapsedMs: number) => void,
): PaxosStorage {
  return {
    append(records, done) {
      const startMs = clock.elapsedMs();
      storage.append(records, () => {
        onSynced(clock.elapsedMs() - startMs);
        done();
      });
    },
    truncate: (upTo) => storage.truncate(upTo),
  };
}
