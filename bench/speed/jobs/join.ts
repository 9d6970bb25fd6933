/** The amount of each order with the country of its customer, by `definePipeline`. */
import { csv, definePipeline, tsv } from "fanfold";

// biome-ignore lint/style/noDefaultExport: a pipeline is its file's default export.
export default definePipeline({
  name: "bench-join",
  inputs: {
    orders: csv({ header: ["customer", "amount"], fields: { customer: "int32", amount: "int32" } }),
    customers: csv({ header: ["id", "country"], fields: { id: "int32", country: "string" } }),
  },
  plan({ orders, customers }) {
    const joined = orders
      .keyBy("customer", "amount")
      .join("by customer", customers.keyBy("id", "country"))
      .map(([customer, [amount, country]]) => [customer, amount, country]);
    return { joined: joined.write(tsv()) };
  },
});
