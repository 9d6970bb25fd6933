/** Programs that allow for columns which are empty in some rows, or which this export lacks altogether. */
import { count, csv, from, guess, jsonLines, parquet, sum } from "fanfold";
import { contacts, customers, orders, readings } from "./data.mjs";
import { addUp, perGroup } from "./plain-loops.mjs";

const ORDER_DEFAULTS = Object.freeze({ currency: "EUR", shipping: 4.5, quantity: 1 });

const isBlank = (value) => value === undefined || value === null || value === "";
const coalesce = (...values) => values.find((value) => !isBlank(value));

function displayName(person) {
  if (person.nickname) return person.nickname;
  return person.title ? `${person.title} ${person.name}` : person.name;
}

export const optionalColumns = {
  "spreads a row over its defaults": {
    chain: (at) =>
      from(at("orders.csv"))
        .map((order) => ({ ...ORDER_DEFAULTS, ...order }))
        .groupBy("currency", { billed: sum((order) => order.price * order.quantity + order.shipping) }),
    expected: () => [{ currency: "EUR", billed: addUp(orders, (o) => o.price * o.quantity + 4.5) }],
  },
  "applies defaults with Object.assign inside a function": {
    chain: (at) =>
      from(at("customers.jsonl"), jsonLines()).map((customer) => {
        const full = Object.assign({ tier: "basic", language: "en" }, customer);
        return { id: full.id, template: `${full.tier}-${full.language}` };
      }),
    expected: () => customers.map((c) => ({ id: c.id, template: `${c.tier ?? "basic"}-en` })),
  },
  "gives absent columns defaults in the parameter": {
    chain: (at) =>
      from(at("orders.csv")).map(({ id, price, quantity, discount = 0, coupon = "none" }) => ({
        id,
        coupon,
        total: price * quantity - discount,
      })),
    expected: () =>
      orders.map((o) => ({ id: o.id, coupon: o.coupon ?? "none", total: o.price * o.quantity })),
  },
  "accepts the old and the new name of a column": {
    chain: (at) =>
      from(at("orders.parquet"))
        .withFields({
          units: (row) => row.qty ?? row.quantity,
          buyer: (row) => row.customerId ?? row.customer_id,
        })
        .groupBy("buyer", { units: sum("units") }),
    expected: () =>
      perGroup(
        orders,
        (o) => o.customerId,
        (rows, o) => ({ buyer: o.customerId, units: addUp(rows, (r) => r.quantity) }),
      ),
  },
  "leaves out deleted and test rows, of which this export has none": {
    chain: (at) =>
      from(at("customers.csv"))
        .filter((customer) => !customer.deletedAt && customer.isTest !== true)
        .groupBy("country", { customers: count() }),
    expected: () => ["DE", "FR", "US", "SE"].map((country) => ({ country, customers: 3 })),
  },
  "asks with `in` which unit a reading has": {
    chain: (at) =>
      from(at("readings.parquet"))
        .map((reading) => ({
          sensor: reading.sensor,
          degrees: "fahrenheit" in reading ? ((reading.fahrenheit - 32) * 5) / 9 : reading.celsius,
        }))
        .filter(({ degrees }) => degrees != null && degrees > 25),
    expected: () =>
      readings.filter((r) => r.celsius > 25).map((r) => ({ sensor: r.sensor, degrees: r.celsius })),
  },
  "checks types before it uses optional values": {
    chain: (at) =>
      from(at("contacts.csv"), guess({ fields: { phone: "string?" } })).map((contact) => ({
        id: contact.contactId,
        phone: typeof contact.phone === "string" ? contact.phone.replace(/\D/g, "") : null,
        score: typeof contact.score === "number" ? Math.round(contact.score) : -1,
        labels: Array.isArray(contact.labels) ? contact.labels.length : 0,
      })),
    expected: () =>
      contacts.map((c) => ({
        id: c.contactId,
        phone: c.phone && `4930555${c.contactId - 400}`,
        score: -1,
        labels: 0,
      })),
  },
  "chains optional calls on an empty and an absent column": {
    chain: (at) =>
      from(at("customers.csv"))
        .withFields({
          domain: (c) => (c.workEmail?.trim() || c.email)?.toLowerCase().split("@")[1] ?? "unknown",
        })
        .groupBy("domain", { people: count() }),
    expected: () => [
      { domain: "example.com", people: 5 },
      { domain: "example.org", people: 5 },
      { domain: "unknown", people: 2 },
    ],
  },
  "declares a column as optional that the file lacks": {
    chain: (at) =>
      from(
        at("customers.jsonl"),
        jsonLines({ fields: { id: "int32", tier: "string?", credit: "number?" } }),
      ).groupBy("tier", { limit: sum((customer) => 100 + (customer.credit ?? 0)) }),
    expected: () => [{ tier: "gold", limit: 400 }, { tier: "silver", limit: 400 }, { limit: 400 }],
  },
  "hands the row to a function that tests optional fields": {
    chain: (at) =>
      from(at("customers.csv"), csv()).map((person) => ({
        to: coalesce(person.billingEmail, person.email, "postal"),
        greeting: `Dear ${displayName(person)}`,
      })),
    expected: () => customers.map((c) => ({ to: c.email ?? "postal", greeting: `Dear ${c.name}` })),
  },
  "fills gaps with logical assignment": {
    chain: (at) =>
      from(at("orders.parquet"), parquet())
        .map((source) => {
          const order = { ...source };
          order.coupon ||= "NONE";
          order.warehouse ??= order.channel === "store" ? "local" : "central";
          return order;
        })
        .groupBy(["warehouse", "coupon"], { orders: count() }),
    expected: () =>
      perGroup(
        orders,
        (o) => [o.channel === "store", o.coupon],
        (rows, o) => ({
          warehouse: o.channel === "store" ? "local" : "central",
          coupon: o.coupon ?? "NONE",
          orders: rows.length,
        }),
      ),
  },
  "copies optional fields only where they exist": {
    chain: (at) =>
      from(at("customers.jsonl"), jsonLines()).map((c) => ({
        id: c.id,
        ...(c.tier && { tier: c.tier.toUpperCase() }),
        ...(c.vatId !== undefined ? { vatId: c.vatId } : {}),
        ...(Object.hasOwn(c, "address") && { city: c.address.city }),
      })),
    expected: () => customers.map((c) => ({ id: c.id, tier: c.tier?.toUpperCase() })),
  },
  "collects the problems of each row, and keeps the rows that have any": {
    chain: (at) => {
      const required = ["name", "email", "tier"];
      return from(at("customers.csv"))
        .map((row) => {
          const problems = required.filter((column) => isBlank(row[column]));
          if (row.age != null && row.age < 18) problems.push("age");
          return problems.length > 0 ? { ...row, error: problems.join("+") } : row;
        })
        .filter((row) => row.error !== undefined)
        .select("id", "error");
    },
    expected: () => [
      { id: 3, error: "tier" },
      { id: 4, error: "email" },
      { id: 6, error: "tier" },
      { id: 9, error: "email+tier" },
      { id: 12, error: "tier" },
    ],
  },
};
