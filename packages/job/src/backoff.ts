/** The delays of an exponential back-off. */
export interface Backoff {
  readonly firstMs: number;
  readonly maxMs: number;
}

/** Returns the delay before a retry. It starts at `firstMs`, and doubles with each earlier retry up to `maxMs`. */
export function backoffMs({ firstMs, maxMs }: Backoff, earlierRetries: number): number {
  return Math.min(maxMs, firstMs * 2 ** earlierRetries);
}
