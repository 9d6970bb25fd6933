/** Programs that aggregate. */
import {
  collect,
  count,
  csv,
  defineAggregator,
  distinct,
  first,
  from,
  last,
  max,
  maxBy,
  mean,
  median,
  min,
  pivot,
  sum,
  topK,
} from "fanfold";
import { contacts, customers, orderFields, orders, products, readings } from "./data.mjs";
import { addUp, ascending, descending, perGroup, unique } from "./plain-loops.mjs";

const revenueOf = ({ price, quantity }) => price * quantity;

export const grouping = {
  "filters groups by their aggregates": {
    chain: (at) =>
      from(at("orders.csv"))
        .groupBy("customerId", {
          orders: count(),
          cancelled: count((o) => o.status === "cancelled"),
          revenue: sum(revenueOf),
        })
        .filter((group) => group.cancelled > 0)
        .map((group) => ({ ...group, perOrder: group.revenue / group.orders })),
    expected: () =>
      perGroup(
        orders,
        (o) => o.customerId,
        (rows, { customerId }) => {
          const cancelled = rows.filter((o) => o.status === "cancelled").length;
          const revenue = addUp(rows, revenueOf);
          return cancelled
            ? { customerId, orders: rows.length, cancelled, revenue, perOrder: revenue / rows.length }
            : [];
        },
      ),
  },
  "summarizes readings that have gaps": {
    chain: (at) =>
      from(at("readings.parquet")).groupBy("sensor", {
        low: min("celsius"),
        high: max("celsius"),
        usual: mean("celsius"),
        middle: median("celsius"),
        gaps: count((reading) => reading.celsius == null),
      }),
    expected: () =>
      perGroup(
        readings,
        (r) => r.sensor,
        (rows, { sensor }) => {
          const values = ascending(
            rows.flatMap((r) => r.celsius ?? []),
            Number,
          );
          const n = values.length;
          return {
            sensor,
            low: values[0],
            high: values[n - 1],
            usual: addUp(values, Number) / n,
            middle: (values[(n - 1) >> 1] + values[n >> 1]) / 2,
            gaps: rows.length - n,
          };
        },
      ),
  },
  "pivots channels into columns, and reads them": {
    chain: (at) =>
      from(at("orders.csv"), csv({ fields: orderFields }))
        .groupBy("sku", {
          ...pivot("channel", ["web", "app", "store"], sum("quantity")),
          all: sum("quantity"),
        })
        .map(({ sku, web, app, all }) => ({ sku, online: (web + app) / all })),
    expected: () =>
      perGroup(
        orders,
        (o) => o.sku,
        (rows, { sku }) => ({
          sku,
          online:
            addUp(rows, (o) => (o.channel === "store" ? 0 : o.quantity)) / addUp(rows, (o) => o.quantity),
        }),
      ),
  },
  "builds its aggregators from a list": {
    chain: (at) => {
      const states = ["paid", "shipped", "disputed"];
      const counts = Object.fromEntries(
        states.map((state) => [state, count((order) => order.status === state)]),
      );
      return from(at("monthly/*.csv")).groupBy({ month: ({ day }) => day.getUTCMonth() + 1 }, counts);
    },
    expected: () =>
      perGroup(
        orders,
        (o) => o.day.getUTCMonth(),
        (rows, o) => ({
          month: o.day.getUTCMonth() + 1,
          paid: rows.filter((r) => r.status === "paid").length,
          shipped: rows.filter((r) => r.status === "shipped").length,
          disputed: 0,
        }),
      ),
  },
  "takes the first and last of fields that are the same in a group, after a join": {
    chain: (at) =>
      from(at("orders.csv"))
        .drop("id")
        .joinOn(from(at("customers.csv")), { customerId: "id" })
        .groupBy("customerId", { name: first("name"), signedUp: last("signedUp"), units: sum("quantity") }),
    expected: () =>
      customers.slice(0, 10).map(({ id, name, signedUp }) => ({
        customerId: id,
        name,
        signedUp,
        units: addUp(
          orders.filter((o) => o.customerId === id),
          (o) => o.quantity,
        ),
      })),
  },
  "takes a whole first row after a join, and reads only what the group shares": {
    chain: (at) =>
      from(at("orders.parquet"))
        .joinOn(from(at("products.jsonl")), "sku")
        .groupBy("sku", { sample: first(), orders: count() })
        .map(({ sample, orders }) => `${sample.title}: ${orders}`),
    expected: () =>
      products.slice(0, 6).map((p) => `${p.title}: ${orders.filter((o) => o.sku === p.sku).length}`),
  },
  "collects values after a join, and sorts them": {
    chain: (at) =>
      from(at("orders.csv"))
        .joinOn(from(at("products.jsonl")), "sku")
        .groupBy("customerId", { ids: collect("id"), categories: distinct("category") })
        .map(({ customerId, ids, categories }) => ({
          customerId,
          ids: ids.toSorted((a, b) => a - b),
          categories: [...categories].sort().join("|"),
        })),
    expected: () =>
      perGroup(
        orders,
        (o) => o.customerId,
        (rows, { customerId }) => ({
          customerId,
          ids: rows.map((o) => o.id),
          categories: unique(rows.map((o) => products.find((p) => p.sku === o.sku).category))
            .sort()
            .join("|"),
        }),
      ),
  },
  "finds the dearest orders with maxBy and topK": {
    chain: (at) =>
      from(at("orders.csv"))
        .groupBy("channel", { best: maxBy("price"), podium: topK(3, "price") })
        .map(({ channel, best, podium }) => ({
          channel,
          sku: best?.sku,
          ids: podium.map((order) => order.id),
        })),
    expected: () =>
      perGroup(
        descending(orders, (o) => o.price),
        (o) => o.channel,
        (rows, { channel, sku }) => ({ channel, sku, ids: rows.slice(0, 3).map((o) => o.id) }),
      ),
  },
  "tallies into an object with its own aggregator": {
    chain: (at) => {
      const sources = defineAggregator({
        initial: () => ({}),
        add: (tally, { source }) => ({ ...tally, [source]: (tally[source] ?? 0) + 1 }),
        merge: (a, b) => {
          for (const [source, n] of Object.entries(b)) a[source] = (a[source] || 0) + n;
          return a;
        },
      });
      return from(at("contacts.csv"))
        .groupBy("company", { sources })
        .map(({ company, sources }) => ({ company, forms: sources.form ?? 0, ads: sources.ad ?? 0 }));
    },
    expected: () =>
      perGroup(
        contacts,
        (c) => c.company,
        (rows, { company }) => ({
          company,
          forms: rows.filter((c) => c.source === "form").length,
          ads: 0,
        }),
      ),
  },
  "adds subtotals by a union, and labels them": {
    chain: (at) => {
      const all = from(at("orders.csv"));
      const figures = { units: sum("quantity") };
      return all
        .groupBy(["channel", "status"], figures)
        .union(all.groupBy("channel", figures), all.groupBy([], figures))
        .map(({ channel = "all", status = "all", units }) => ({ label: `${channel}/${status}`, units }));
    },
    expected: () =>
      [(o) => `${o.channel}/${o.status}`, (o) => `${o.channel}/all`, () => "all/all"].flatMap((labelOf) =>
        perGroup(orders, labelOf, (rows, o) => ({
          label: labelOf(o),
          units: addUp(rows, (r) => r.quantity),
        })),
      ),
  },
  "counts tags, and lists the most frequent": {
    chain: (at) =>
      from(at("products.jsonl"))
        .flatMap((product) => (product.tags ?? []).map((tag) => ({ tag })))
        .groupBy("tag", { products: count() })
        .orderBy(["-products", "tag"])
        .limit(3),
    isOrdered: true,
    expected: () => [
      { tag: "office", products: 4 },
      { tag: "usb", products: 3 },
      { tag: "led", products: 1 },
    ],
  },
};
