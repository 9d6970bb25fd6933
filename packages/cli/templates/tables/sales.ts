import { count, countDistinct, csv, definePipeline, sum } from "fanfold";

export default definePipeline({
  name: "sales",
  // Declared fields are checked when they are read, and give the rows their types.
  // Other formats: parquet(), jsonLines(), arrow().
  inputs: {
    orders: csv({ fields: { customer: "int32", status: "string", quantity: "int32", price: "number" } }),
    customers: csv({ fields: { id: "int32", country: "string" } }),
  },
  // To see how these steps will run, use `fanfold explain` with the same inputs.
  plan({ orders, customers }) {
    const countries = orders
      .filter(({ status }) => status === "paid")
      .withFields({ amount: ({ quantity, price }) => quantity * price })
      .joinOn(customers, { customer: "id" })
      .groupBy("country", { orders: count(), customers: countDistinct("customer"), revenue: sum("amount") })
      .orderBy(["-revenue", "country"])
      .limit(10);
    // Each output is a subfolder of --out.
    return { countries: countries.write(csv()) };
  },
});
