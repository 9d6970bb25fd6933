/** Programs that compute with decimals, and programs whose answer is the files that they write. */
import { count, csv, Decimal, decimal, from, guess, jsonLines, max, parquet, sum } from "fanfold";
import { customers, events, invoices, isoDay, money, orderFields, orders } from "./data.mjs";
import { addUp, descending, perGroup } from "./plain-loops.mjs";

const invoiceFields = {
  number: "string",
  customerId: "int32",
  net: decimal(12, 2),
  currency: "string",
  paidOn: "date?",
};
const VAT = { EUR: "0.19", SEK: "0.25" };

export const moneyAndWrites = {
  "adds tax to decimals by a table of rates": {
    chain: (at) =>
      from(at("invoices.csv"), csv({ fields: invoiceFields })).map((invoice) => {
        const tax = invoice.net.times(VAT[invoice.currency] ?? 0).round(2);
        return { number: invoice.number, gross: invoice.net.plus(tax).toString() };
      }),
    expected: () =>
      invoices.map(({ number, cents, currency }) => ({
        number,
        gross: money(cents + Math.round((cents * { EUR: 19, SEK: 25, USD: 0 }[currency]) / 100)),
      })),
  },
  "sums the open decimals of each customer, which may be none": {
    chain: (at) =>
      from(at("invoices.csv"), csv({ fields: invoiceFields }))
        .groupBy("customerId", { open: sum((invoice) => (invoice.paidOn ? undefined : invoice.net)) })
        .map(({ customerId, open }) => ({ customerId, open: Decimal.from(open).round(2).toString() })),
    expected: () =>
      perGroup(
        invoices,
        (i) => i.customerId,
        (rows, { customerId }) => ({
          customerId,
          open: money(addUp(rows, (i) => (i.paidOn ? 0 : i.cents))),
        }),
      ),
  },
  "compares decimals with limits and with their maximum": {
    chain: (at) => {
      const all = from(at("invoices.csv"), guess({ fields: { net: decimal(12, 2) } }));
      const largest = all.total("largest", max("net"));
      return all
        .filter(({ net }) => net.compare("100.00") >= 0)
        .map(
          ({ number, net }, { largest }) => ({
            number,
            isLarge: Number(net) > 400,
            isLargest: net.equals(largest),
          }),
          { largest },
        );
    },
    expected: () =>
      descending(invoices, (i) => i.cents)
        .filter((i) => i.cents >= 10_000)
        .map((i, n) => ({ number: i.number, isLarge: i.cents > 40_000, isLargest: n === 0 })),
  },
  "makes decimals from text, and orders by their sum": {
    chain: (at) =>
      from(at("invoices.csv"), csv())
        .withFields({ amount: (row) => Decimal.from(row.net).minus(row.credit || "0") })
        .groupBy("currency", { total: sum("amount") })
        .orderBy("-total")
        .map(({ currency, total }) => `${total} ${currency}`),
    isOrdered: true,
    expected: () =>
      descending(
        perGroup(
          invoices,
          (i) => i.currency,
          (rows, { currency }) => ({ currency, cents: addUp(rows, (i) => i.cents) }),
        ),
        (group) => group.cents,
      ).map(({ currency, cents }) => `${money(cents)} ${currency}`),
  },
  "counts in whole cents as bigints": {
    chain: (at) =>
      from(at("invoices.csv"))
        .map((invoice) => ({ ...invoice, cents: BigInt(Math.round(invoice.net * 100)) }))
        .groupBy("currency", { cents: sum("cents") })
        .map(({ currency, cents }) => ({ currency, whole: Number(cents / 100n) })),
    expected: () =>
      perGroup(
        invoices,
        (i) => i.currency,
        (rows, { currency }) => ({
          currency,
          whole: Math.floor(addUp(rows, (i) => i.cents) / 100),
        }),
      ),
  },
  "writes a sorted report of decimals as CSV": {
    chain: (at) =>
      from(at("invoices.csv"), csv({ fields: invoiceFields }))
        .groupBy("customerId", { invoices: count(), net: sum("net") })
        .orderBy("customerId"),
    writes: { format: "csv", writer: () => csv() },
    isOrdered: true,
    expected: () =>
      perGroup(
        invoices,
        (i) => i.customerId,
        (rows, { customerId }) => ({
          customerId: String(customerId),
          invoices: "4",
          net: money(addUp(rows, (i) => i.cents)),
        }),
      ),
  },
  "writes chosen columns of a left join as CSV": {
    chain: (at) =>
      from(at("orders.csv"), csv({ fields: orderFields })).joinOn(
        from(at("customers.csv")).select("id", "name").rename({ id: "customerId" }),
        "customerId",
        "left",
      ),
    writes: { format: "csv", writer: () => csv({ columns: ["id", "day", "name", "coupon"] }) },
    expected: () =>
      orders.map((o) => ({
        id: String(o.id),
        day: isoDay(o.day),
        name: customers[o.customerId - 1]?.name ?? "",
        coupon: o.coupon ?? "",
      })),
  },
  "writes a fixed layout with a column that stays empty": {
    chain: (at) =>
      from(at("customers.csv")).map((customer) => ({
        "Customer No": `C${String(customer.id).padStart(4, "0")}`,
        Email: customer.email?.toLowerCase() ?? "",
        Fax: customer.fax ?? "",
      })),
    writes: { format: "csv", writer: () => csv() },
    expected: () =>
      customers.map((c) => ({
        "Customer No": `C${`000${c.id}`.slice(-4)}`,
        Email: (c.email ?? "").toLowerCase(),
        Fax: "",
      })),
  },
  "writes redacted events as JSON lines": {
    chain: (at) =>
      from(at("events.jsonl"), jsonLines()).map((event) => {
        const { userId, ip: _ip, cookie: _cookie, ...safe } = event;
        return { ...safe, bucket: userId % 2 };
      }),
    writes: { format: "jsonl", writer: () => jsonLines() },
    expected: () =>
      events.map((e) => ({ ...e, at: e.at.toISOString(), userId: undefined, bucket: e.userId % 2 })),
  },
  "writes cleaned rows as declared Parquet": {
    chain: (at) =>
      from(at("orders.csv"))
        .filter(({ status }) => !["cancelled", "refunded"].includes(status))
        .map((order) =>
          Object.assign(order, { total: order.price * order.quantity, note: order.note ?? null }),
        ),
    writes: {
      format: "parquet",
      writer: () =>
        parquet({ fields: { id: "int32", total: "number", shippedOn: "date?", note: "string?" } }),
    },
    expected: () =>
      orders
        .filter((o) => o.status === "paid" || o.status === "shipped")
        .map((o) => ({ id: o.id, total: o.price * o.quantity, shippedOn: o.shippedOn })),
  },
  "writes checked rows from a branch of a split as Parquet": {
    chain: (at) =>
      from(at("orders.parquet"))
        .check("orders", {
          unique: "id",
          every: { "has no negative refund": (order) => (order.refund ?? 0) >= 0 },
        })
        .split({ held: (order) => order.onHold === true, closed: (order) => order.status !== "paid" })
        .rest.select("id", "day", "coupon"),
    writes: { format: "parquet", writer: () => parquet() },
    expected: () =>
      orders.filter((o) => o.status === "paid").map(({ id, day, coupon }) => ({ id, day, coupon })),
  },
};
