/** A join of two large tables, before a grouping by another key with many values. */
import { definePipeline, parquet, sum } from "fanfold";
import { orders } from "./tables.js";

export default definePipeline({
  name: "bound-q02",
  inputs: { orders, payments: orders },
  plan({ orders, payments }) {
    const paid = payments.map(({ order_id, amount }) => ({ order_id, paid: amount }));
    const answer = orders.joinOn(paid, "order_id").groupBy("customer_id", { total: sum("paid") });
    return { answer: answer.write(parquet()) };
  },
});
