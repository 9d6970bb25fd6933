import { parquet, type Reader } from "fanfold";

interface Tick {
  readonly symbol_id: number;
  readonly tick_id: number;
}

export const trades: Reader<Tick & { readonly amount: number }> = parquet({
  fields: { symbol_id: "int32", tick_id: "int32", amount: "number" },
});
export const quotes: Reader<Tick & { readonly price: number }> = parquet({
  fields: { symbol_id: "int32", tick_id: "int32", price: "number" },
});
