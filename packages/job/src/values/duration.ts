const unitsMs = { ms: 1n, s: 1_000n, m: 60_000n, h: 3_600_000n, d: 86_400_000n } as const;
type Unit = "ms" | "s" | "m" | "h" | "d";

/**
 * Returns the milliseconds of a text such as `"30s"`; `NaN` for anything else.
 *
 * @param bareUnit the unit of a text that has none. By default, such a text is invalid.
 */
export function msOfDuration(value: unknown, bareUnit?: Unit): number {
  const [, amount, unit = bareUnit] =
    (typeof value === "string" && /^([\d.]+)\s*(ms|s|m|h|d)?$/.exec(value.trim())) || [];
  return unit === undefined ? Number.NaN : inSmallerUnit(Number(amount), unitsMs[unit as Unit]);
}

/** Multiplies an amount as it is written in decimal. With doubles, 2.3 hours would be 8279999.999999999 ms. */
export function inSmallerUnit(amount: number, factor: bigint): number {
  if (!Number.isFinite(amount)) return amount;
  const [mantissa = "", exponent] = amount.toExponential().split("e");
  const [whole, fraction = ""] = mantissa.split(".");
  return Number(`${BigInt(whole + fraction) * factor}e${Number(exponent) - fraction.length}`);
}
