import { count, countDistinct, csv, from, isMain, type Rows, sum } from "fanfold";

type Order = { customer: number; status: string; quantity: number; price: number };
type Customer = { id: number; country: string };

// The steps take rows instead of paths, so that a test can pass arrays.
export function revenueByCountry(orders: Rows<Order>, customers: Rows<Customer>) {
  return orders
    .filter(({ status }) => status === "paid")
    .withFields({ amount: ({ quantity, price }) => quantity * price })
    .joinOn(customers, { customer: "id" })
    .groupBy("country", { orders: count(), customers: countDistinct("customer"), revenue: sum("amount") })
    .orderBy(["-revenue", "country"])
    .limit(10);
}

// Declared fields are checked when they are read. Without a reader, from() guesses the format and the types.
const countries = revenueByCountry(
  from(
    "data/orders.csv",
    csv({ fields: { customer: "int32", status: "string", quantity: "int32", price: "number" } }),
  ),
  from("data/customers.csv", csv({ fields: { id: "int32", country: "string" } })),
);

// As a job, on all cores: fanfold run revenue.ts --out -
export default { countries: countries.write(csv()) };

// As a script, in one process: node revenue.ts
if (isMain(import.meta)) void countries.show();
