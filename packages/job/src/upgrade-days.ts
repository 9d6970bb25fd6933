/**
 * Up to 0.10.0, a day was a plain `Date`. A stored job that has begun to write batches must compute the same rows again, with
 * the same bytes, or it could write some twice. So the jobs of such a bundle still get plain `Date`s.
 */
let areDaysPlain = false;

export function hasPlainDays(): boolean {
  return areDaysPlain;
}

/** Whether a bundle needs plain days. Later ones check the engine's `bundleFormat`. */
export function needsPlainDays(bundleText: string): boolean {
  return bundleText.includes(".writeBatches(") && !bundleText.includes(".bundleFormat");
}

/** Call it before each task, because a process may serve several jobs in turn. */
export function setPlainDays(arePlain: boolean): void {
  areDaysPlain = arePlain;
}
