import { parquet, type Reader } from "fanfold";

export const orders: Reader<{
  readonly order_id: number;
  readonly customer_id: string;
  readonly amount: number;
}> = parquet({ fields: { order_id: "int32", customer_id: "string", amount: "number" } });
