/**
 * `approxDistinct`: HyperLogLog (Flajolet et al., 2007) with the estimator of O. Ertl, "New cardinality estimation algorithms for
 * HyperLogLog sketches" (2017), which needs no table of corrections.
 *
 * A sketch keeps the hashes themselves while they are few. Both forms depend only on the set of values, so the result is the same however
 * the input is split.
 */

import { isMissing } from "../values/key-order.js";
import { isSetObject } from "../values/realms.js";
import { hashOf } from "../values/value-hash.js";
import type { Aggregator, FieldOf, WithField } from "./aggregator.js";
import { ofField, type Taken } from "./composition.js";
import { distinctIdentityOf } from "./distinct-identity.js";
import { refuseSurplus } from "./surplus-arguments.js";

/** The number of HyperLogLog registers. The standard error of the estimate is 1.04 / √registers. */
const registers = 2 ** 14;
/** The number of hash bits that follow the register index. */
const rankBits = 32;
/** The most hashes that are kept individually. Beyond that, the registers take less memory. */
const hashesMax = 1024;

type Sketch = Set<number> | Uint8Array;

/**
 * Estimates the number of distinct values with 16 KiB per key. The standard error is 0.8 %, and counts up to
 * 1,024 are exact except for hash collisions. Missing values are skipped. The result does not depend on the
 * order of the values.
 *
 * @example
 * sales.total("result", approxDistinct("shop"))
 * // 2
 */
export function approxDistinct<V>(of?: NoInfer<FieldOf<V>> | ((value: V) => unknown)): Aggregator<V, number>;
export function approxDistinct<F extends string>(field: F): Aggregator<WithField<F, unknown>, number>;
export function approxDistinct(of?: Taken, ...surplus: unknown[]): Aggregator<never, number> {
  refuseSurplus("approxDistinct", surplus);
  return ofField(of, {
    kind: "approxDistinct",
    initial: () => new Set(),
    add: (sketch: Sketch, value) => {
      if (isMissing(value)) return sketch;
      const identity = distinctIdentityOf(value);
      return added(
        sketch,
        (hashOf(identity, 1) & (registers - 1)) * 2 ** rankBits + (hashOf(identity, 2) >>> 0),
      );
    },
    merge: (sketch: Sketch, later: Sketch) => {
      if (isSetObject(later)) return [...later].reduce(added, sketch);
      if (isSetObject(sketch)) return [...sketch].reduce<Sketch>(added, later);
      for (let i = 0; i < registers; i++) sketch[i] = Math.max(sketch[i]!, later[i]!);
      return sketch;
    },
    finish: (sketch: Sketch) => (isSetObject(sketch) ? sketch.size : Math.round(estimateOf(sketch))),
  });
}

function added(sketch: Sketch, hash: number): Sketch {
  if (isSetObject(sketch))
    return sketch.add(hash).size <= hashesMax
      ? sketch
      : [...sketch].reduce<Sketch>(added, new Uint8Array(registers));
  const index = Math.floor(hash / 2 ** rankBits);
  sketch[index] = Math.max(sketch[index]!, Math.clz32(hash) + 1);
  return sketch;
}

/**
 * Estimates the number of distinct values from the registers. The paper's correction for full registers is
 * left out, because it matters only beyond 10^13 values.
 */
function estimateOf(sketch: Uint8Array): number {
  let [empty, sum] = [0, 0];
  for (const rank of sketch) {
    if (rank === 0) empty += 1;
    else sum += 2 ** -rank;
  }
  return registers ** 2 / (2 * Math.LN2) / (sum + registers * sigma(empty / registers));
}

/** Computes x + x² + 2x⁴ + 4x⁸ + …, for x below 1. */
function sigma(x: number): number {
  let sum = x;
  for (let power = x * x, weight = 1; power > 0; power *= power, weight *= 2) sum += power * weight;
  return sum;
}
