import assert from "node:assert/strict";
import { test } from "node:test";
import { checkLaws, testJob } from "fanfold/testing";
import pipeline from "./sales.ts";

const records = {
  orders: [
    { customer: 1, status: "paid", quantity: 2, price: 10 },
    { customer: 1, status: "paid", quantity: 1, price: 5 },
    { customer: 2, status: "paid", quantity: 3, price: 20 },
    { customer: 2, status: "cancelled", quantity: 1, price: 500 },
  ],
  customers: [
    { id: 1, country: "Chile" },
    { id: 2, country: "Sweden" },
  ],
};

test("adds up paid orders by country, highest revenue first", async () => {
  const { outputs } = await testJob(pipeline, { records });
  assert.deepEqual(outputs.countries, [
    { country: "Sweden", orders: 1, customers: 1, revenue: 60 },
    { country: "Chile", orders: 2, customers: 1, revenue: 25 },
  ]);
});

// Splits, repeats and reorders the records, as a cluster may.
test("gives the same answer however it is run", () => checkLaws(pipeline, { records }));
