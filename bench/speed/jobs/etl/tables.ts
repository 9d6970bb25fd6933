/** The rows of `data/etl_tables.py`, with guessed readers. */
import { from } from "fanfold";

interface Order {
  readonly order_id: number;
  readonly customer_id: number;
  readonly ordered_at: Date;
  readonly country: string;
  readonly sku: string;
  readonly quantity: number;
  readonly price: number;
  readonly discount?: number;
}

export const ordersIn = (file: string) =>
  from<Order>(`data/${file}`).withFields({
    total: (order) => order.quantity * order.price * (1 - (order.discount ?? 0)),
  });
