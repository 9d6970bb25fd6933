/** Programs that rank rows, compare neighbours and remove duplicates. Each has one answer in any order of its input. */
import {
  count,
  fillDown,
  from,
  lag,
  lead,
  mean,
  overGroup,
  rank,
  rolling,
  rowNumber,
  running,
  sum,
} from "fanfold";
import { contacts, customers, events, orders, products, readings } from "./data.mjs";
import { addUp, descending, perGroup, unique } from "./plain-loops.mjs";

const SESSION_GAP = 30 * 60_000;
const newestFirst = descending(contacts, (c) => c.updatedAt);

export const windowsAndDuplicates = {
  "computes the change from the previous order": {
    chain: (at) =>
      from(at("orders.csv"))
        .window({ by: "customerId", order: "day" }, { previous: lag("price"), nextDay: lead("day") })
        .map(({ id, price, previous, nextDay }) => ({
          id,
          change: previous === undefined ? null : price - previous,
          isLast: !nextDay,
        })),
    expected: () =>
      perGroup(
        orders,
        (o) => o.customerId,
        (rows) =>
          rows.map((o, n) => ({
            id: o.id,
            change: n ? o.price - rows[n - 1].price : null,
            isLast: n === rows.length - 1,
          })),
      ),
  },
  "cuts events into sessions": {
    chain: (at) =>
      from(at("events.jsonl"))
        .window({ by: "userId", order: "at" }, { before: lag("at") })
        .withFields({ starts: ({ at, before }) => (!before || at - before > SESSION_GAP ? 1 : 0) })
        .window({ by: "userId", order: "at" }, { session: running(sum("starts")) })
        .groupBy(["userId", "session"], { events: count() }),
    expected: () =>
      perGroup(
        events,
        (e) => e.userId,
        (rows, { userId }) => {
          const sessions = [];
          for (const [n, e] of rows.entries()) {
            if (n === 0 || e.at - rows[n - 1].at > SESSION_GAP)
              sessions.push({ userId, session: sessions.length + 1, events: 0 });
            sessions.at(-1).events++;
          }
          return sessions;
        },
      ),
  },
  "fills gaps, and smooths the readings": {
    chain: (at) =>
      from(at("readings.parquet"))
        .window({ by: "sensor", order: "at" }, { filled: fillDown("celsius") })
        .window({ by: "sensor", order: "at" }, { smooth: rolling(mean("filled"), { rows: 3 }) })
        .select("sensor", "at", "smooth"),
    expected: () =>
      perGroup(
        readings,
        (r) => r.sensor,
        (rows) => {
          const filled = [];
          return rows.map(({ sensor, at, celsius }) => {
            filled.push(celsius ?? filled.at(-1));
            return { sensor, at, smooth: addUp(filled.slice(-3), Number) / Math.min(3, filled.length) };
          });
        },
      ),
  },
  "ranks with ties after a join": {
    chain: (at) =>
      from(at("orders.csv"))
        .joinOn(from(at("products.jsonl")), "sku")
        .window({ by: "category", order: "-quantity" }, { place: rank(), units: overGroup(sum("quantity")) })
        .filter(({ place }) => place === 1)
        .map((row) => ({ id: row.id, share: row.quantity / row.units })),
    expected: () =>
      perGroup(
        orders,
        (o) => products.find((p) => p.sku === o.sku).category,
        (rows) =>
          rows
            .filter((o) => rows.every((r) => r.quantity <= o.quantity))
            .map((o) => ({ id: o.id, share: o.quantity / addUp(rows, (r) => r.quantity) })),
      ),
  },
  "keeps the newest version by its row number": {
    chain: (at) =>
      from(at("contacts.csv"))
        .window({ by: "email", order: "-updatedAt" }, { rn: rowNumber() })
        .filter((row) => row.rn === 1)
        .select("email", "contactId"),
    expected: () =>
      perGroup(
        newestFirst,
        (c) => c.email,
        (_, { email, contactId }) => ({ email, contactId }),
      ),
  },
  "keeps a running total of daily sums": {
    chain: (at) =>
      from(at("monthly/*.csv"))
        .groupBy("day", { units: sum("quantity") })
        .window({ order: "day" }, { soFar: running(sum("units")) })
        .orderBy("day"),
    isOrdered: true,
    expected: () =>
      perGroup(
        orders,
        (o) => o.day,
        (rows, { day }) => ({
          day,
          units: addUp(rows, (o) => o.quantity),
          soFar: addUp(
            orders.filter((o) => o.day <= day),
            (o) => o.quantity,
          ),
        }),
      ),
  },
  "applies changes to a snapshot with a union and an ordered distinctOn": {
    chain: (at) => {
      const snapshot = from(at("customers.csv")).map(({ id, country }) => ({ id, country, version: 0 }));
      const changes = from([
        { id: 2, country: "BE", version: 1 },
        { id: 2, country: "NL", version: 2 },
        { id: 5, version: 1, deleted: true },
        { id: 13, country: "AT", version: 1 },
      ]);
      return snapshot
        .union(changes)
        .distinctOn("id", { order: "-version" })
        .filter((row) => !row.deleted)
        .select("id", "country");
    },
    expected: () => [
      ...customers
        .filter((c) => c.id !== 5)
        .map(({ id, country }) => ({ id, country: id === 2 ? "NL" : country })),
      { id: 13, country: "AT" },
    ],
  },
  "drops the rows that two overlapping exports share": {
    chain: (at) =>
      from(at("monthly/first.csv"))
        .union(from(at("orders.csv")))
        .distinctOn("id")
        .select("id", "price", "day"),
    expected: () => orders.map(({ id, price, day }) => ({ id, price, day })),
  },
  "keeps any row of a person after a union, and reads only what they share": {
    chain: (at) => {
      const all = from(at("contacts.csv"));
      return all
        .filter((c) => c.source === "form")
        .union(all.filter((c) => c.phone))
        .distinctOn("email")
        .map((contact) => ({ email: contact.email, company: contact.company.toUpperCase() }));
    },
    expected: () =>
      perGroup(
        contacts.filter((c) => c.source === "form" || c.phone),
        (c) => c.email,
        (_, c) => ({ email: c.email, company: c.company.toUpperCase() }),
      ),
  },
  "counts buyers by country with distinctOn after a join": {
    chain: (at) =>
      from(at("orders.parquet"))
        .joinOn(from(at("customers.csv")).rename({ id: "customerId" }), "customerId")
        .distinctOn("customerId")
        .groupBy("country", { buyers: count() }),
    expected: () =>
      perGroup(
        customers.slice(0, 10),
        (c) => c.country,
        (rows, { country }) => ({ country, buyers: rows.length }),
      ),
  },
  "lists the distinct pairs of a field and an optional one": {
    chain: (at) => from(at("orders.csv")).select("channel", "coupon").distinct(),
    expected: () =>
      perGroup(
        orders,
        (o) => [o.channel, o.coupon],
        (_, { channel, coupon }) => ({ channel, coupon }),
      ),
  },
  "takes the five dearest orders after a join": {
    chain: (at) =>
      from(at("orders.csv"))
        .joinOn(from(at("products.jsonl")), "sku")
        .orderBy("-price")
        .limit(5)
        .map(({ title, price }) => ({ title, price })),
    isOrdered: true,
    expected: () =>
      descending(orders, (o) => o.price)
        .slice(0, 5)
        .map((o) => ({ title: products.find((p) => p.sku === o.sku).title, price: o.price })),
  },
  "cuts a sort among ties, and reads only the sorted field": {
    chain: (at) =>
      from(at("orders.csv"))
        .joinOn(from(at("products.jsonl")), "sku")
        .orderBy("-day")
        .limit(5)
        .map((order) => order.day),
    isOrdered: true,
    expected: () =>
      orders
        .slice(-5)
        .reverse()
        .map((o) => o.day),
  },
  "merges the versions of a contact, oldest first": {
    chain: (at) =>
      from(at("contacts.csv"))
        .keyBy("email")
        .groups(
          "merge",
          (email, versions) => {
            const merged = { email, sources: [] };
            for (const version of versions) {
              if (version.phone) merged.hasPhone = true;
              if (!merged.sources.includes(version.source)) merged.sources.push(version.source);
              merged.id = version.contactId;
            }
            return [merged];
          },
          { order: (version) => version.updatedAt.getTime() },
        ),
    expected: () =>
      perGroup(
        newestFirst.toReversed(),
        (c) => c.email,
        (rows, { email }) => ({
          email,
          sources: unique(rows.map((c) => c.source)),
          hasPhone: rows.some((c) => c.phone) || undefined,
          id: rows.at(-1).contactId,
        }),
      ),
  },
};
