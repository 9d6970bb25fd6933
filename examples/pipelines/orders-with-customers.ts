/** Orders with the names of their customers; also orders of customers who are not known, and customers without orders. */
import { csv, definePipeline, jsonLines } from "fanfold";

export default definePipeline({
  name: "orders-with-customers",
  inputs: {
    orders: jsonLines({ fields: { order: "int32", customer: "int32", amount: "number" } }),
    customers: csv({ fields: { id: "int32", name: "string", country: "string" } }),
  },
  plan: ({ orders, customers }) => ({
    joined: orders
      .joinOn(customers, { customer: "id" }, "full")
      .map(({ id, customer, order, name }) => ({ id: id ?? customer, order, customer: name })),
  }),
});
