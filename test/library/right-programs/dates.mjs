/** Programs that compare and compute dates, which are declared, guessed or parsed. */
import { count, csv, from, jsonLines, max, mean, min, sum } from "fanfold";
import { customers, DAY, events, invoices, isoDay, legacyOrders, orderFields, orders } from "./data.mjs";
import { addUp, ascending, perGroup } from "./plain-loops.mjs";

const REPORT_DAY = new Date("2026-04-01T00:00:00Z");
const HOLIDAYS = new Set(["2026-01-06", "2026-02-14", "2026-03-08"]);

const daysBetween = (start, end) => Math.round((end - start) / DAY);
const isSameDay = (a, b) => a?.getTime() === b?.getTime();
const toDate = (value) => (value instanceof Date ? value : new Date(value));

function startOfWeek(date) {
  const monday = new Date(date);
  monday.setUTCDate(monday.getUTCDate() - ((monday.getUTCDay() + 6) % 7));
  return monday;
}

export const dates = {
  "keeps a month of guessed dates with >= and <": {
    chain: (at) => {
      const [start, end] = [new Date("2026-02-01"), new Date("2026-03-01")];
      return from(at("orders.csv"))
        .filter(({ day }) => day >= start && day < end)
        .select("id", "day");
    },
    expected: () => orders.filter((o) => o.day.getUTCMonth() === 1).map(({ id, day }) => ({ id, day })),
  },
  "compares two declared dates by getTime": {
    chain: (at) =>
      from(at("orders.csv"), csv({ fields: orderFields }))
        .filter((order) => isSameDay(order.day, order.shippedOn))
        .select("id"),
    expected: () => orders.filter((o) => o.shippedOn - o.day === 0).map(({ id }) => ({ id })),
  },
  "compares dates for equality with a unary plus": {
    chain: (at) =>
      from(at("invoices.csv")).groupBy([], {
        onTheDay: count(({ paidOn, due }) => paidOn !== undefined && +paidOn === +due),
        late: count(({ paidOn, due }) => paidOn !== undefined && paidOn > due),
        open: count(({ paidOn }) => paidOn === undefined),
      }),
    expected: () => [
      {
        onTheDay: invoices.filter((i) => i.paidOn - i.due === 0).length,
        late: invoices.filter((i) => i.paidOn - i.due > 0).length,
        open: 8,
      },
    ],
  },
  "subtracts dates for a lead time": {
    chain: (at) =>
      from(at("orders.parquet"))
        .filter((order) => order.shippedOn != null)
        .groupBy("channel", { days: mean((order) => daysBetween(order.day, order.shippedOn)) }),
    expected: () =>
      perGroup(
        orders.filter((o) => o.shippedOn),
        (o) => o.channel,
        (rows, { channel }) => ({
          channel,
          days: addUp(rows, (o) => (o.id - 1001) % 5) / rows.length,
        }),
      ),
  },
  "groups by a computed Monday": {
    chain: (at) =>
      from(at("orders.csv"))
        .withFields({ week: ({ day }) => startOfWeek(day) })
        .groupBy("week", { units: sum("quantity") })
        .orderBy("week"),
    isOrdered: true,
    expected: () => {
      // The fifth day of 1970 was a Monday.
      const weekOf = (o) => new Date(+o.day - ((+o.day - 4 * DAY) % (7 * DAY)));
      return perGroup(orders, weekOf, (rows, o) => ({
        week: weekOf(o),
        units: addUp(rows, (r) => r.quantity),
      }));
    },
  },
  "compares the text of a date with text": {
    chain: (at) =>
      from(at("orders.csv"))
        .map((order) => ({ ...order, day: order.day.toISOString().slice(0, 10) }))
        .filter((order) => order.day === "2026-01-03" || order.day >= "2026-03-25" || HOLIDAYS.has(order.day))
        .select("id", "day"),
    expected: () =>
      orders
        .filter((o) => o.id <= 1002 || o.day >= Date.UTC(2026, 2, 25) || HOLIDAYS.has(isoDay(o.day)))
        .map((o) => ({ id: o.id, day: isoDay(o.day) })),
  },
  "compares ISO text from an undeclared CSV": {
    chain: (at) =>
      from(at("orders.csv"), csv())
        .filter((row) => row.shippedOn !== "" && row.shippedOn !== row.day && row.day < "2026-02-01")
        .map((row) => Number(row.id)),
    expected: () => orders.filter((o) => o.shippedOn > o.day && o.day.getUTCMonth() === 0).map((o) => o.id),
  },
  "parses timestamps itself, and counts by the hour": {
    chain: (at) =>
      from(at("events.jsonl"), jsonLines())
        .map((event) => ({ ...event, at: toDate(event.at) }))
        .filter(
          (event) =>
            !Number.isNaN(event.at.getTime()) && event.at.getTime() >= Date.parse("2026-03-15T00:00:00Z"),
        )
        .groupBy({ hour: (event) => event.at.getUTCHours() }, { events: count() }),
    expected: () =>
      perGroup(
        events.filter((e) => e.at.getUTCDate() === 15),
        (e) => e.at.getUTCHours(),
        (rows, e) => ({ hour: e.at.getUTCHours(), events: rows.length }),
      ),
  },
  "reads German dates, and compares them with a number": {
    chain: (at) =>
      from(
        at("legacy.csv"),
        csv({ fields: { nr: "int32", datum: "date" }, delimiter: ";", dateFormat: "dd.MM.yyyy" }),
      )
        .filter(({ datum }) => datum >= Date.UTC(2025, 11, 14))
        .map(({ nr, datum }) => ({ nr, isWeekend: [0, 6].includes(datum.getUTCDay()) })),
    expected: () => legacyOrders.slice(3).map(({ nr }) => ({ nr, isWeekend: nr === 903 || nr === 905 })),
  },
  "sorts open invoices into age buckets": {
    chain: (at) =>
      from(at("invoices.csv"))
        .filter((invoice) => !invoice.paidOn)
        .map((invoice) => {
          const overdue = daysBetween(invoice.extendedUntil ?? invoice.due, REPORT_DAY);
          if (overdue <= 0) return { ...invoice, bucket: "current" };
          return { ...invoice, overdue, bucket: overdue > 30 ? "over 30" : "1-30" };
        })
        .groupBy("bucket", { invoices: count() }),
    // They are overdue by 43, 34, 25, 16, 7, -2, -11 and -20 days.
    expected: () => [
      { bucket: "over 30", invoices: 2 },
      { bucket: "1-30", invoices: 3 },
      { bucket: "current", invoices: 3 },
    ],
  },
  "keeps the rows near the latest date, which is a side value": {
    chain: (at) => {
      const all = from(at("orders.parquet"));
      const latest = all.total("latest", max("day"));
      return all
        .filter(({ day }, { latest }) => latest - day < 7 * DAY, { latest })
        .map(({ id, day }, { latest }) => ({ id, isLatest: day.valueOf() === latest.valueOf() }), { latest });
    },
    expected: () => orders.slice(-6).map(({ id }) => ({ id, isLatest: id >= 1059 })),
  },
  "measures the time from signing up to the first order": {
    chain: (at) =>
      from(at("orders.csv"))
        .groupBy("customerId", { firstOrder: min("day") })
        .joinOn(from(at("customers.csv")), { customerId: "id" })
        .map(({ name, firstOrder, signedUp }) => ({
          name,
          since: new Date(Math.min(firstOrder, signedUp)),
          waited: firstOrder > signedUp ? daysBetween(signedUp, firstOrder) : 0,
        })),
    expected: () =>
      customers.slice(0, 10).map((c) => {
        const { day } = orders.find((o) => o.customerId === c.id);
        return {
          name: c.name,
          since: ascending([day, c.signedUp], Number)[0],
          waited: Math.max(0, (day - c.signedUp) / DAY),
        };
      }),
  },
  "expands periods into days with a generator": {
    chain: () =>
      from([
        { room: "A", arrival: new Date("2026-06-29"), departure: new Date("2026-07-02") },
        { room: "B", arrival: new Date("2026-07-01"), departure: new Date("2026-07-03") },
      ])
        .flatMap(function* ({ room, arrival, departure }) {
          for (let night = arrival; night < departure; night = new Date(night.getTime() + DAY))
            yield { room, night };
        })
        .groupBy("night", { rooms: count() }),
    expected: () =>
      Object.entries({ "06-29": 1, "06-30": 1, "07-01": 2, "07-02": 1 }).map(([day, rooms]) => ({
        night: new Date(`2026-${day}`),
        rooms,
      })),
  },
};
