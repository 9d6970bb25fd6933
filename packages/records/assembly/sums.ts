/**
 * Exact sums, as in `src/hash/numeric-table.ts`. An entry holds the total, its *low* holds the total's
 * rounding errors, and a list of *rests* holds what fits into neither.
 */
import { beginLows, entriesAt, errorsAt, lowAt, lowsAt, stopHere } from "./table";

/**
 * Adds to the sum of an entry. The list of rests must have room. If this fills it, the table reports that it
 * is full.
 */
// @ts-ignore: decorator
@inline
export function addTo(entry: usize, value: f64): void {
  const old = load<f64>(entry, 24);
  const sum = old + value;
  store<f64>(entry, sum, 24);
  if (lowsAt == 0) {
    // Half of the two-sum algorithm, which is enough to show that nothing was lost.
    if (sum - old != value || sum - value != old) keepLost(entry, old, value, sum);
    return;
  }
  // Whether a decimal is rounded cannot be predicted, so the loss is added even where it is zero.
  const added = sum - old;
  const lost = old - (sum - added) + (value - added);
  const at = lowAt(entry);
  const low = load<f64>(at);
  const lows = low + lost;
  if (lows - low == lost && lows - lost == low) store<f64>(at, lows);
  else keepLost(entry, old, value, sum);
}

function keepLost(entry: usize, old: f64, value: f64, sum: f64): void {
  const added = sum - old;
  const lost = old - (sum - added) + (value - added);
  if (lost == 0) return;
  if (isFinite(lost)) {
    if (lowAt(entry) == 0) beginLows();
    const at = lowAt(entry);
    const low = load<f64>(at);
    const sum = low + lost;
    const added = sum - low;
    if (low - (sum - added) + (lost - added) == 0) store<f64>(at, sum);
    else keepApart(entry, lost);
  } else if (isFinite(old) && isFinite(value)) {
    // The sum overflowed, but later values may bring it back into range.
    store<f64>(entry, old, 24);
    keepApart(entry, value);
  }
}

function keepApart(entry: usize, value: f64): void {
  const count = load<u32>(errorsAt, 4);
  const rest = errorsAt + 16 + ((count as usize) << 4);
  store<f64>(rest, ((entry - entriesAt) >> 5) as f64);
  store<f64>(rest, value, 8);
  store<u32>(errorsAt, count + 1, 4);
  if (count + 1 >= load<u32>(errorsAt, 8)) stopHere();
}
