/** Programs that read objects and arrays inside rows. */
import { count, countDistinct, from, jsonLines, list, optional, struct, sum } from "fanfold";
import { events, products } from "./data.mjs";
import { addUp, perGroup, unique } from "./plain-loops.mjs";

const purchases = events.filter((e) => e.type === "purchase");
const get = (object, path, fallback) =>
  path.split(".").reduce((value, key) => value?.[key], object) ?? fallback;

function flatten(object, prefix = "", into = {}) {
  for (const key in object) {
    const value = object[key];
    if (value && typeof value === "object" && !Array.isArray(value)) flatten(value, `${prefix}${key}_`, into);
    else into[prefix + key] = value;
  }
  return into;
}

export const nestedJson = {
  "groups by an optional nested field": {
    chain: (at) =>
      from(at("events.jsonl")).groupBy(
        { os: (event) => event.device?.os ?? "unknown", country: (event) => event.geo?.country ?? "n/a" },
        { users: countDistinct("userId") },
      ),
    expected: () =>
      perGroup(
        events,
        (e) => e.device?.os,
        (rows, e) => ({
          os: e.device ? e.device.os : "unknown",
          country: "n/a",
          users: unique(rows.map((r) => r.userId)).length,
        }),
      ),
  },
  "explodes line items, and keeps the fields of their parent": {
    chain: (at) =>
      from(at("events.jsonl"), jsonLines())
        .flatMap(({ items = [], ...event }) =>
          items.map((item, index) => ({ ...event, ...item, line: index + 1 })),
        )
        .map((row) => ({ key: `${row.eventId}/${row.line}`, cents: row.units * row.cents })),
    expected: () =>
      purchases.flatMap((e) =>
        e.items.map((item, n) => ({ key: `${e.eventId}/${n + 1}`, cents: item.units * item.cents })),
      ),
  },
  "destructures nested objects with defaults": {
    chain: (at) =>
      from(at("events.jsonl"), jsonLines()).map(
        ({
          eventId,
          page: { path, referrer = "direct" },
          device: { mobile = false } = {},
          consent: { ads = false } = {},
        }) => ({ eventId, path, referrer, mobile, ads }),
      ),
    expected: () =>
      events.map((e) => ({
        eventId: e.eventId,
        path: e.page.path,
        referrer: e.page.referrer ?? "direct",
        mobile: e.device?.mobile === true,
        ads: false,
      })),
  },
  "flattens rows recursively, and reads the flat names": {
    chain: (at) =>
      from(at("events.jsonl"), jsonLines())
        .map((event) => flatten(event))
        .filter((row) => row.device_mobile)
        .groupBy("page_path", { hits: count() }),
    expected: () =>
      perGroup(
        events.filter((e) => e.device?.mobile),
        (e) => e.page.path,
        (rows, e) => ({ page_path: e.page.path, hits: rows.length }),
      ),
  },
  "maps columns by a table of paths": {
    chain: (at) => {
      const mapping = {
        id: "eventId",
        variant: "props.variant",
        firstSku: "items.0.sku",
        campaign: "utm.campaign",
      };
      return from(at("events.jsonl")).map((event) =>
        Object.fromEntries(Object.entries(mapping).map(([column, path]) => [column, get(event, path, "-")])),
      );
    },
    expected: () =>
      events.map((e) => ({
        id: e.eventId,
        variant: e.props.variant ?? "-",
        firstSku: e.items ? e.items[0].sku : "-",
        campaign: "-",
      })),
  },
  "reduces a declared list of structs": {
    chain: (at) => {
      const fields = { userId: "int32", items: optional(list(struct({ units: "int32", cents: "int32" }))) };
      return from(at("events.jsonl"), jsonLines({ fields }))
        .filter((event) => event.items?.length)
        .withFields({
          basket: ({ items }) => items.reduce((total, { units, cents }) => total + units * cents, 0),
        })
        .groupBy("userId", { cents: sum("basket") });
    },
    expected: () =>
      perGroup(
        purchases,
        (e) => e.userId,
        (rows, { userId }) => ({
          userId,
          cents: addUp(
            rows.flatMap((e) => e.items),
            (item) => item.units * item.cents,
          ),
        }),
      ),
  },
  "switches on the type of an event, one of which never occurs": {
    chain: (at) =>
      from(at("events.jsonl")).flatMap((event) => {
        switch (event.type) {
          case "purchase":
            return [{ id: event.eventId, detail: `${event.items.length} items` }];
          case "search":
            return [{ id: event.eventId, detail: event.props.query }];
          case "refund":
            return [{ id: event.eventId, detail: event.reason }];
          default:
            return [];
        }
      }),
    expected: () => [
      ...purchases.map((e) => ({ id: e.eventId, detail: `${e.items.length} items` })),
      ...events.filter((e) => e.type === "search").map((e) => ({ id: e.eventId, detail: e.props.query })),
    ],
  },
  "edits a deep clone": {
    chain: (at) =>
      from(at("products.jsonl"), jsonLines())
        .map((product) => {
          const copy = structuredClone(product);
          copy.size ??= { w: 10, h: 10 };
          copy.size.area = copy.size.w * copy.size.h;
          copy.shipping = { oversize: copy.size.area > 300 };
          if (copy.shipping.oversize) copy.tags.push("freight");
          return copy;
        })
        .map(({ sku, size, tags }) => ({ sku, area: size.area, tags })),
    expected: () =>
      products.map((p) => {
        const area = p.size ? p.size.w * p.size.h : 100;
        return { sku: p.sku, area, tags: area > 300 ? [...p.tags, "freight"] : p.tags };
      }),
  },
  "counts the hosts of referrers, declared by a path": {
    chain: (at) =>
      from(
        at("events.jsonl"),
        jsonLines({ fields: { referrer: { path: "page.referrer", type: "string?" } } }),
      ).groupBy(
        { host: ({ referrer }) => (referrer ? new URL(referrer).hostname : "(direct)") },
        { visits: count() },
      ),
    expected: () => [
      { host: "(direct)", visits: 32 },
      { host: "example.com", visits: 8 },
      { host: "news.example.org", visits: 8 },
    ],
  },
  "parses embedded JSON, and sets aside what is broken": {
    chain: () =>
      from([
        { offset: 1, body: '{"action":"add","units":3}' },
        { offset: 2, body: '{"action":"add"' },
        { offset: 3, body: '{"action":"remove"}' },
      ])
        .map(({ body, ...envelope }) => {
          try {
            return { ...envelope, ...JSON.parse(body) };
          } catch {
            return { ...envelope, isBroken: true };
          }
        })
        .filter((message) => !message.isBroken)
        .map(({ offset, action, units = 1 }) => ({ offset, change: action === "add" ? units : -units })),
    expected: () => [
      { offset: 1, change: 3 },
      { offset: 3, change: -1 },
    ],
  },
};
