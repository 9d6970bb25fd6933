/**
 * Predicts where the next member or field of a line begins.
 *
 * Finding the end of a field takes some twenty cycles, and the next field depends on it. But many fields are
 * as long as in the previous line. If so, the predicted length is added instead of the one found, so a CPU
 * that has predicted the branch need not wait. Fields whose length varies would cause mispredictions, so
 * their prediction is turned off.
 */

/** How often a length may be wrong before its prediction is turned off. */
const wrongMax: u32 = 16;

/** Turns the prediction on again before a scan. Its state is the eight bytes at `kept`. */
// @ts-ignore: decorator
@inline
export function trustLength(kept: usize): void {
  store<u32>(kept, wrongMax, 4);
}

/**
 * Returns `next`, the end of the field that begins at `at`, computed from the predicted length if that is
 * right.
 */
// @ts-ignore: decorator
@inline
export function stepTo(next: usize, at: usize, kept: usize): usize {
  const wrongLeft = load<u32>(kept, 4);
  const guess = at + load<u32>(kept);
  if (wrongLeft == 0) return next;
  if (next == guess) return guess;
  store<u32>(kept, (next - at) as u32);
  store<u32>(kept, wrongLeft - 1, 4);
  return next;
}
