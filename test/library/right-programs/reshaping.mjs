/** Programs that copy, extend and rename rows. */
import { count, csv, from, mean, sum, textLines } from "fanfold";
import { budgets, customers, orderFields, orders, products, requests } from "./data.mjs";
import { addUp, perGroup } from "./plain-loops.mjs";

const REGIONS = { DE: "Europe", FR: "Europe", SE: "Europe", US: "Americas" };
const DISCOUNTS = new Map([
  ["SPRING10", 0.1],
  ["VIP20", 0.2],
]);
const LOG_LINE = /^(?<method>\w+) (?<path>\S+) (?<status>\d+) (?<ms>\d+)ms$/;

const snakeCase = (name) => name.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
const pick = (object, keys) => Object.fromEntries(keys.map((key) => [key, object[key]]));
const pipe =
  (...steps) =>
  (row) =>
    steps.reduce((result, step) => step(result), row);

function withTotal(order) {
  return { ...order, total: order.price * order.quantity };
}

function withSize(order) {
  return { ...order, size: order.total >= 150 ? "large" : "small" };
}

class LineItem {
  constructor({ price, quantity, taxRate = 0.25 }) {
    this.net = price * quantity;
    this.taxRate = taxRate;
  }

  get gross() {
    return this.net * (1 + this.taxRate);
  }
}

export const reshaping = {
  "adds a total by a spread, and filters by it": {
    chain: (at) =>
      from(at("orders.csv"))
        .map((order) => ({ ...order, total: order.price * order.quantity }))
        .filter((order) => order.total > 200)
        .select("id", "total"),
    expected: () =>
      orders.map((o) => ({ id: o.id, total: o.price * o.quantity })).filter((o) => o.total > 200),
  },
  "extends a copy from Object.assign, and reads what it added": {
    chain: (at) =>
      from(at("orders.csv"), csv({ fields: orderFields }))
        .map((order) => {
          const copy = Object.assign({}, order);
          copy.gross = copy.price * copy.quantity;
          copy.fee = copy.channel === "app" ? copy.gross * 0.25 : 0;
          copy.net = copy.gross - copy.fee;
          return copy;
        })
        .groupBy("channel", { net: sum("net") }),
    expected: () =>
      perGroup(
        orders,
        (o) => o.channel,
        (rows, { channel }) => ({
          channel,
          net: addUp(rows, (o) => o.price * o.quantity * (channel === "app" ? 0.75 : 1)),
        }),
      ),
  },
  "flags some copies, and tests the flag in the next step": {
    chain: (at) =>
      from(at("orders.parquet"))
        .map((order) => {
          const out = { ...order };
          if (out.quantity >= 4) out.bulk = true;
          if (out.bulk && out.price > 50) out.review = "manual";
          return out;
        })
        .filter((order) => order.bulk)
        .map(({ id, review = "auto" }) => ({ id, review })),
    expected: () =>
      orders
        .filter((o) => o.quantity >= 4)
        .map((o) => ({ id: o.id, review: o.price > 50 ? "manual" : "auto" })),
  },
  "removes personal fields with a rest pattern": {
    chain: (at) =>
      from(at("customers.csv")).map(({ name, email, ...rest }) => ({
        ...rest,
        initials: name
          .split(" ")
          .map((part) => part[0])
          .join(""),
        reachable: Boolean(email),
      })),
    expected: () =>
      customers.map((c) => ({
        id: c.id,
        country: c.country,
        tier: c.tier,
        signedUp: c.signedUp,
        initials: c.name.replace(/[^A-Z]/g, ""),
        reachable: "email" in c,
      })),
  },
  "renames all keys to snake case, and groups by a new name": {
    chain: (at) =>
      from(at("orders.csv"))
        .map((row) => Object.fromEntries(Object.entries(row).map(([key, value]) => [snakeCase(key), value])))
        .filter((row) => row.shipped_on)
        .groupBy("customer_id", { shipped: count() }),
    expected: () =>
      perGroup(
        orders.filter((o) => o.shippedOn),
        (o) => o.customerId,
        (rows, o) => ({ customer_id: o.customerId, shipped: rows.length }),
      ),
  },
  "composes small functions, each of which reads the last one's field": {
    chain: (at) =>
      from(at("monthly/*.csv")).map(pipe(withTotal, withSize)).groupBy("size", { orders: count() }),
    expected: () =>
      perGroup(
        orders,
        (o) => o.price * o.quantity >= 150,
        (rows, o) => ({ size: o.price * o.quantity >= 150 ? "large" : "small", orders: rows.length }),
      ),
  },
  "changes its row in place": {
    chain: (at) =>
      from(at("orders.csv"))
        .map((order) => {
          order.discount = DISCOUNTS.get(order.coupon) ?? 0;
          order.charged = order.price * (1 - order.discount);
          delete order.coupon;
          return order;
        })
        .filter(({ discount }) => discount > 0)
        .select("id", "charged"),
    expected: () =>
      orders
        .filter((o) => o.coupon)
        .map((o) => ({ id: o.id, charged: o.price * (o.coupon === "VIP20" ? 0.8 : 0.9) })),
  },
  "looks up a region in an object, and picks columns by a list": {
    chain: (at) =>
      from(at("customers.jsonl"))
        .withFields({ region: (customer) => REGIONS[customer.country] || "Other" })
        .map((customer) => pick(customer, ["id", "region", "tier"])),
    expected: () =>
      customers.map((c) => ({ id: c.id, region: c.country === "US" ? "Americas" : "Europe", tier: c.tier })),
  },
  "converts the text cells of an undeclared CSV by a table of parsers": {
    chain: (at) => {
      const parsers = { id: Number, quantity: Number, price: Number.parseFloat };
      return from(at("orders.csv"), csv())
        .map((raw) => {
          const row = {};
          for (const [column, text] of Object.entries(raw))
            row[column] = parsers[column] ? parsers[column](text) : text.trim() || null;
          return row;
        })
        .filter((row) => row.coupon === null && row.quantity > 3)
        .select("id", "price");
    },
    expected: () => orders.filter((o) => !o.coupon && o.quantity > 3).map(({ id, price }) => ({ id, price })),
  },
  "parses log lines with named groups": {
    chain: (at) =>
      from(at("access.log"), textLines())
        .map((line) => LOG_LINE.exec(line)?.groups)
        .filter(Boolean)
        .map((hit) => ({ ...hit, status: Number(hit.status), ms: Number(hit.ms) }))
        .groupBy("path", { errors: count((hit) => hit.status >= 500), ms: mean("ms") }),
    expected: () =>
      perGroup(
        requests,
        (r) => r.path,
        (rows, { path }) => ({
          path,
          errors: rows.filter((r) => r.status === 500).length,
          ms: addUp(rows, (r) => r.ms) / rows.length,
        }),
      ),
  },
  "passes each row to a class with a default": {
    chain: (at) =>
      from(at("orders.parquet")).map((order) => ({ id: order.id, gross: new LineItem(order).gross })),
    expected: () => orders.map((o) => ({ id: o.id, gross: o.price * o.quantity * 1.25 })),
  },
  "unpivots quarters with Object.entries": {
    chain: (at) =>
      from(at("budgets.csv")).flatMap(({ team, ...quarters }) =>
        Object.entries(quarters)
          .filter(([, amount]) => amount != null)
          .map(([quarter, amount]) => ({ team, quarter, amount })),
      ),
    expected: () =>
      budgets.flatMap((b) =>
        ["q1", "q2", "q3", "q4"]
          .filter((q) => q in b)
          .map((quarter) => ({ team: b.team, quarter, amount: b[quarter] })),
      ),
  },
  "adds columns with computed names in a loop": {
    chain: (at) =>
      from(at("budgets.csv"))
        .map((row) => {
          const next = { ...row, ytd0: 0 };
          for (let q = 1; q <= 4; q++) next[`ytd${q}`] = next[`ytd${q - 1}`] + (row[`q${q}`] ?? 0);
          return next;
        })
        .select("team", "ytd2", "ytd4"),
    expected: () => [
      { team: "data", ytd2: 255, ytd4: 505 },
      { team: "web", ytd2: 80, ytd4: 235 },
      { team: "ops", ytd2: 95, ytd4: 150 },
    ],
  },
  "merges overrides from a Map into the rows of an array": {
    chain: () => {
      const overrides = new Map([
        ["MS-2", { cost: 7, clearance: true }],
        ["LP-6", { title: "Desk lamp" }],
      ]);
      return from(products)
        .map((product) => ({ ...product, ...overrides.get(product.sku) }))
        .map((product) => ({
          label: product.clearance ? `${product.title} (sale)` : product.title,
          cost: product.cost,
        }));
    },
    expected: () =>
      products.map((p) => ({
        label: { "MS-2": "Mouse (sale)", "LP-6": "Desk lamp" }[p.sku] ?? p.title,
        cost: p.sku === "MS-2" ? 7 : p.cost,
      })),
  },
};
