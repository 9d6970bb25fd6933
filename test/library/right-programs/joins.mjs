/** Programs that join and unite tables. */
import { count, csv, from, max, sum } from "fanfold";
import {
  customers,
  invoices,
  legacyOrders,
  listPrices,
  orderFields,
  orders,
  products,
  rates,
} from "./data.mjs";
import { addUp, perGroup, unique } from "./plain-loops.mjs";

const customerOf = (row) => customers.find((c) => c.id === row.customerId);
const productOf = (row) => products.find((p) => p.sku === row.sku);
const isProfitable = ({ price, cost, handling = 2 }) => price > cost + handling;

export const joins = {
  "sums the margin by category over an inner join": {
    chain: (at) =>
      from(at("orders.csv"))
        .joinOn(from(at("products.jsonl")), "sku")
        .groupBy("category", { margin: sum((row) => (row.price - row.cost) * row.quantity) }),
    expected: () =>
      perGroup(
        orders,
        (o) => productOf(o).category,
        (rows, o) => ({
          category: productOf(o).category,
          margin: addUp(rows, (r) => (r.price - productOf(r).cost) * r.quantity),
        }),
      ),
  },
  "names the unmatched rows of a left join": {
    chain: (at) =>
      from(at("orders.parquet"))
        .joinOn(from(at("customers.csv")).rename({ id: "customerId" }), "customerId", "left")
        .map((row) => ({ id: row.id, buyer: row.name ?? "(guest)", tier: row.tier || "none" })),
    expected: () =>
      orders.map((o) => ({
        id: o.id,
        buyer: customerOf(o)?.name ?? "(guest)",
        tier: customerOf(o)?.tier ?? "none",
      })),
  },
  "keeps customers without orders in a right join": {
    chain: (at) =>
      from(at("orders.csv"))
        .groupBy("customerId", { orders: count() })
        .joinOn(from(at("customers.csv")).rename({ id: "customerId" }), "customerId", "right")
        .map(({ name, orders = 0 }) => ({ name, orders })),
    expected: () =>
      customers.map((c) => ({ name: c.name, orders: orders.filter((o) => o.customerId === c.id).length })),
  },
  "reconciles two systems with a full join": {
    chain: (at) => {
      const ordered = from(at("orders.csv"))
        .filter((o) => o.customerId > 3)
        .groupBy("customerId", { ordered: count() });
      const billed = from(at("invoices.csv")).groupBy("customerId", { billed: count() });
      return ordered.joinOn(billed, "customerId", "full").map((row) => ({
        customerId: row.customerId,
        state: row.ordered === undefined ? "billed only" : row.billed === undefined ? "ordered only" : "both",
      }));
    },
    expected: () => [
      ...[1, 2, 3].map((customerId) => ({ customerId, state: "billed only" })),
      ...[4, 5, 6].map((customerId) => ({ customerId, state: "both" })),
      ...[7, 8, 9, 10, 99].map((customerId) => ({ customerId, state: "ordered only" })),
    ],
  },
  "finds customers with a refund by a semi join": {
    chain: (at) =>
      from(at("customers.csv"))
        .joinOn(from(at("orders.csv")), { id: "customerId" }, "semi", {
          where: (_customer, order) => order.status === "refunded",
        })
        .select("name"),
    expected: () =>
      customers
        .filter((c) => orders.some((o) => o.customerId === c.id && o.status === "refunded"))
        .map(({ name }) => ({ name })),
  },
  "finds unsold products by an anti join": {
    chain: (at) =>
      from(at("products.jsonl"))
        .joinOn(from(at("orders.parquet")), "sku", "anti")
        .select("sku", "title"),
    expected: () => [{ sku: "ST-7", title: "Stand" }],
  },
  "merges both rows in the condition of a join": {
    chain: (at) =>
      from(at("orders.csv"))
        .joinOn(from(at("list-prices.csv")), "sku", "inner", {
          where: (order, period) => {
            const row = { ...order, ...period };
            return row.day >= row.validFrom && (!row.validTo || row.day < row.validTo);
          },
        })
        .select("id", "listPrice"),
    expected: () =>
      orders.flatMap((o) =>
        listPrices
          .filter((p) => p.sku === o.sku && +o.day >= +p.validFrom && +o.day < +(p.validTo ?? Infinity))
          .map((p) => ({ id: o.id, listPrice: p.listPrice })),
      ),
  },
  "gives a merged row to a predicate in a left join": {
    chain: (at) =>
      from(at("orders.csv"), csv({ fields: orderFields }))
        .joinOn(from(at("products.jsonl")), "sku", "left", {
          where: (order, product) => isProfitable(Object.assign({}, product, order)),
        })
        .groupBy({ profitable: (row) => row.title !== undefined }, { orders: count() }),
    expected: () =>
      perGroup(
        orders,
        (o) => o.price > productOf(o).cost + 2,
        (rows, o) => ({ profitable: o.price > productOf(o).cost + 2, orders: rows.length }),
      ),
  },
  "pairs the orders of a customer in a self join": {
    chain: (at) => {
      const placed = from(at("orders.csv")).select("id", "customerId", "channel");
      return placed
        .joinOn(placed, "customerId", "inner", {
          prefix: "later_",
          where: (a, b) => a.id < b.id && a.channel === b.channel,
        })
        .map((pair) => [pair.id, pair.later_id]);
    },
    expected: () =>
      orders.flatMap((a) =>
        orders
          .filter((b) => a.customerId === b.customerId && a.id < b.id && a.channel === b.channel)
          .map((b) => [a.id, b.id]),
      ),
  },
  "converts currencies with an as-of join": {
    chain: (at) =>
      from(at("invoices.csv"))
        .rename({ issued: "day" })
        .joinAsOf(from(at("rates.csv")), { by: "currency", on: "day" })
        .map(({ number, net, currency, rate }) => ({ number, euros: currency === "EUR" ? net : net * rate })),
    expected: () =>
      invoices.map((i) => ({
        number: i.number,
        euros:
          (i.cents / 100) *
          (rates.findLast((r) => r.currency === i.currency && r.day <= i.issued)?.rate ?? 1),
      })),
  },
  "joins three tables, one of them a broadcast array": {
    chain: (at) => {
      const fees = from([
        { channel: "web", fee: 0.5 },
        { channel: "app", fee: 1.5, waivedFor: "gold" },
        { channel: "store", fee: 0 },
      ]);
      return from(at("monthly/*.csv"))
        .drop("id")
        .joinOn(from(at("customers.csv")), { customerId: "id" })
        .joinOn(fees.broadcast(), "channel")
        .groupBy("country", {
          fees: sum((row) => (row.waivedFor && row.waivedFor === row.tier ? 0 : row.fee)),
        });
    },
    expected: () =>
      perGroup(
        orders.filter(customerOf),
        (o) => customerOf(o).country,
        (rows, o) => ({
          country: customerOf(o).country,
          fees: addUp(rows, (r) => ({ web: 0.5, app: customerOf(r).tier === "gold" ? 0 : 1.5 })[r.channel]),
        }),
      ),
  },
  "enriches rows from a side Map": {
    chain: (at) => {
      const people = from(at("customers.csv")).keyBy("id").toMap("people");
      return from(at("orders.csv"))
        .map((order, { people }) => ({ ...people.get(order.customerId), ...order }), { people })
        .filter((row) => row.tier === "gold")
        .map((row) => `${row.id}: ${row.name}`);
    },
    expected: () =>
      orders.filter((o) => customerOf(o)?.tier === "gold").map((o) => `${o.id}: ${customerOf(o).name}`),
  },
  "unites two exports with different columns": {
    chain: (at) => {
      const fields = { nr: "int32", kunde: "int32", betrag: "number" };
      return from(at("orders.csv"))
        .union(from(at("legacy.csv"), csv({ fields, delimiter: ";", decimal: "," })))
        .map((row) =>
          "nr" in row && row.nr != null
            ? { customer: row.kunde, amount: row.betrag }
            : { customer: row.customerId, amount: row.price * row.quantity },
        )
        .groupBy("customer", { spent: sum("amount") });
    },
    expected: () =>
      unique(orders.map((o) => o.customerId)).map((customer) => ({
        customer,
        spent:
          addUp(
            orders.filter((o) => o.customerId === customer),
            (o) => o.price * o.quantity,
          ) +
          addUp(
            legacyOrders.filter((o) => o.kunde === customer),
            (o) => o.betrag,
          ),
      })),
  },
  "joins rows with their own aggregate by a field and a date": {
    chain: (at) => {
      const all = from(at("orders.parquet"));
      const latest = all.groupBy("customerId", { day: max("day") });
      return all.joinOn(latest, ["customerId", "day"]).select("customerId", "id");
    },
    expected: () =>
      perGroup(
        orders,
        (o) => o.customerId,
        (rows, { customerId }) => ({ customerId, id: rows.at(-1).id }),
      ),
  },
};
