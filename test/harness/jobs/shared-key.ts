/** Orders with their customers, of whom one has nearly all. */
import { definePipeline, splitFields, tsv } from "fanfold";

export default definePipeline({
  name: "shared-key",
  inputs: {
    orders: splitFields({ delimiter: " ", fields: [0, 1] }),
    customers: splitFields({ delimiter: " ", fields: [0, 1] }),
  },
  plan({ orders, customers }) {
    const named = orders
      .keyBy(
        ([customer]) => customer,
        ([, order]) => order,
      )
      .join(
        "by customer",
        customers.keyBy(
          ([customer]) => customer,
          ([, name]) => name,
        ),
      )
      .map(([, [order, name]]) => [name, order] as const);
    return { named: named.write(tsv()) };
  },
});
