/** Orders and their customers as rows of CSV without a header: `customer,amount` and `id,country`. */
import { Random } from "./random.js";
import type { RecordGenerator } from "./record-generator.js";

/** `1234567,1234` and a line end, so that a size says how many rows there are. */
export const orderBytes = 13;
export const customerBytes = 11;
export const customerCount = 1_000_000;
const firstCustomer = 1_000_000;
/** Coprime to the number of customers, so that each comes once, in no order. */
const step = 618_033;
const countries = ["AR", "BR", "CA", "DE", "EG", "FR", "IN", "JP", "NG", "US"] as const;

export function orders(seed: number): RecordGenerator {
  const random = new Random(seed);
  return {
    write(target, at) {
      const customer = firstCustomer + random.below(customerCount);
      return at + target.write(`${customer},${1000 + random.below(9000)}\n`, at, "latin1");
    },
  };
}

export function customers(seed: number): RecordGenerator {
  const random = new Random(seed);
  let index = 0;
  return {
    write(target, at) {
      index = (index + step) % customerCount;
      const country = countries[random.below(countries.length)]!;
      return at + target.write(`${firstCustomer + index},${country}\n`, at, "latin1");
    },
  };
}
