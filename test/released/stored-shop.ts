/** Reads the orders and customers that the archives of 0f7a39b and 1a45e431 have as their input. */
import { readFileSync } from "node:fs";
import { join } from "node:path";

export interface Order {
  readonly id: number;
  readonly customer: number;
  readonly day: string;
  readonly item: string;
  readonly cents: number;
  readonly coupon?: string;
}

export interface Sale extends Order {
  readonly name: string;
  readonly country: string;
}

function linesOf(dir: string, name: string): string[] {
  return readFileSync(join(dir, "in", name), "utf8")
    .trimEnd()
    .split("\n");
}

export function ordersIn(dir: string): Order[] {
  return linesOf(dir, "orders.jsonl").map((line) => JSON.parse(line) as Order);
}

/** Returns the orders that have a customer, with the customer's name and country. */
export function salesIn(dir: string): Sale[] {
  const customers = linesOf(dir, "customers.csv").flatMap((line) => {
    const [, id, name = "", country = ""] = /^(\d+),"(.*)",(.*)$/.exec(line) ?? [];
    return id === undefined ? [] : [{ customer: Number(id), name: name.replaceAll('""', '"'), country }];
  });
  return ordersIn(dir).flatMap((order) =>
    customers.filter(({ customer }) => customer === order.customer).map((found) => ({ ...order, ...found })),
  );
}
