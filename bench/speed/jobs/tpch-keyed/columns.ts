import { parquet } from "fanfold";

export const [number, string, date] = ["number", "string", "date"] as const;

export const prices = { l_extendedprice: number, l_discount: number } as const;
export const nation = parquet({ fields: { n_nationkey: number, n_name: string, n_regionkey: number } });
export const region = parquet({ fields: { r_regionkey: number, r_name: string } });
export const supplier = parquet({ fields: { s_suppkey: number, s_nationkey: number } });
export const customer = parquet({ fields: { c_custkey: number, c_nationkey: number } });
export const orders = parquet({ fields: { o_orderkey: number, o_custkey: number, o_orderdate: date } });

export const netPrice = (item: { l_extendedprice: number; l_discount: number }): number =>
  item.l_extendedprice * (1 - item.l_discount);

/** Returns a test of whether a day is from `first` on, and before `end`. */
export function during(first: string, end: string): (day: Date) => boolean {
  const [from, to] = [Date.parse(first), Date.parse(end)];
  return (day) => day.getTime() >= from && day.getTime() < to;
}
