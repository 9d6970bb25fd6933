/** A helper with a misspelled field, for a script in another file. */
export function isCostly(sale: { amout: number }): boolean {
  return sale.amout > 100;
}
