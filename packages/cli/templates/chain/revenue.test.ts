import assert from "node:assert/strict";
import { test } from "node:test";
import { from } from "fanfold";
import { revenueByCountry } from "./revenue.ts";

test("adds up paid orders by country, highest revenue first", async () => {
  const orders = from([
    { customer: 1, status: "paid", quantity: 2, price: 10 },
    { customer: 2, status: "paid", quantity: 3, price: 20 },
    { customer: 2, status: "cancelled", quantity: 1, price: 500 },
  ]);
  const customers = from([
    { id: 1, country: "Chile" },
    { id: 2, country: "Sweden" },
  ]);
  assert.deepEqual(await revenueByCountry(orders, customers).toArray(), [
    { country: "Sweden", orders: 1, customers: 1, revenue: 60 },
    { country: "Chile", orders: 1, customers: 1, revenue: 20 },
  ]);
});
