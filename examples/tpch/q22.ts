/** Global sales opportunity: customers with a balance above the average and no orders, by the country code of their phones. */
import { count, definePipeline, mean, sum } from "fanfold";
import { customer, orders } from "./tables.js";

export default definePipeline({
  name: "tpch-q22",
  inputs: { customer, orders },
  plan({ customer, orders }) {
    const customers = customer
      .withFields({ cntrycode: (row) => row.c_phone.slice(0, 2) })
      .filter((row) => ["13", "31", "23", "29", "30", "18", "17"].includes(row.cntrycode));
    const average = customers.filter((row) => row.c_acctbal > 0).total("average", mean("c_acctbal"));
    const answer = customers
      .filter((row, { average }) => row.c_acctbal > average, { average })
      .joinOn(orders, { c_custkey: "o_custkey" }, "anti")
      .groupBy("cntrycode", { numcust: count(), totacctbal: sum("c_acctbal") })
      .orderBy("cntrycode");
    return { answer };
  },
});
