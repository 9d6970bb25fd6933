/** The tables that the programs read. Expected answers are computed from these arrays, and never from the files. */
import { mkdirSync, writeFileSync } from "node:fs";
import { from, parquet } from "fanfold";

export const DAY = 86_400_000;
export const isoDay = (date) => date.toISOString().slice(0, 10);
const after = (start, days) => new Date(+new Date(start) + days * DAY);
const times = (length, make) => Array.from({ length }, (_, i) => make(i));

const skus = ["KB-1", "MS-2", "MN-3", "CB-4", "DK-5", "LP-6"];
const statuses = ["paid", "shipped", "shipped", "cancelled", "shipped", "refunded", "paid"];

/** Prices are unique, and so are the days of one customer. Customer 99 does not exist; 11 and 12 order nothing. */
export const orders = times(60, (i) => {
  const day = after("2026-01-03", 3 * Math.floor(i / 2));
  const status = statuses[i % 7];
  return {
    id: 1001 + i,
    customerId: i % 17 === 16 ? 99 : 1 + ((i * 7) % 10),
    sku: skus[(i * 5 + (i >> 3)) % 6],
    quantity: 1 + ((i * 3) % 5),
    price: 5 + ((i * 37) % 61) * 1.25,
    status,
    channel: ["web", "app", "store"][i % 3],
    day,
    ...(status === "shipped" && { shippedOn: after(day, i % 5) }),
    ...(i % 4 === 0 && { coupon: i % 8 === 0 ? "SPRING10" : "VIP20" }),
  };
});

export const customers = ["Ada Byron", "Bo Lind", "Cy Okoro", "Di Rossi", "Ed Novak", "Flo Marsh"]
  .concat("Gus Weber", "Hal Ito", "Ida Berg", "Jo Silva", "Kai Moor", "Liv Dahl")
  .map((name, i) => ({
    id: i + 1,
    name,
    ...(i % 5 !== 3 && { email: `${name.replace(" ", ".")}@Example.${i % 2 ? "org" : "com"}` }),
    country: ["DE", "FR", "US", "SE"][i % 4],
    ...(i % 3 !== 2 && { tier: i % 3 ? "silver" : "gold" }),
    signedUp: after("2025-10-14", 11 * i),
  }));

export const products = [
  {
    sku: "KB-1",
    title: "Keyboard",
    category: "input",
    cost: 21,
    tags: ["usb", "office"],
    size: { w: 44, h: 3 },
  },
  { sku: "MS-2", title: "Mouse", category: "input", cost: 8.5, tags: ["usb", "wireless"] },
  { sku: "MN-3", title: "Monitor", category: "display", cost: 60, tags: ["office"], size: { w: 61, h: 37 } },
  { sku: "CB-4", title: "Cable", category: "parts", cost: 1.25, tags: [] },
  { sku: "DK-5", title: "Dock", category: "parts", cost: 33, tags: ["usb"], size: { w: 12, h: 2 } },
  { sku: "LP-6", title: "Lamp", category: "desk", cost: 14, tags: ["office", "led"] },
  { sku: "ST-7", title: "Stand", category: "desk", cost: 11, tags: ["office"], size: { w: 25, h: 15 } },
];

/** Two periods for each of five products. The second has no end. */
export const listPrices = skus.slice(0, 5).flatMap((sku, i) => [
  { sku, validFrom: after("2026-01-10", i), validTo: after("2026-02-14", i), listPrice: 30 + 4 * i },
  { sku, validFrom: after("2026-02-14", i), listPrice: 36.5 + 4 * i },
]);

export const events = times(48, (i) => {
  const type = ["view", "view", "click", "view", "purchase", "search", "click"][i % 7];
  return {
    eventId: `e${100 + i}`,
    userId: 1 + (i % 5),
    type,
    at: new Date(Date.UTC(2026, 2, 14, 21, 5 * i + 40 * Math.floor(i / 12), i)),
    page: {
      path: ["/", "/shop", "/shop/cart", "/help"][i % 4],
      ...(i % 3 === 0 && { referrer: i % 2 ? "https://news.example.org/a" : "https://example.com/?q=1" }),
    },
    ...(i % 6 !== 5 && { device: { os: ["ios", "android", "linux"][i % 3], mobile: i % 3 < 2 } }),
    ...(type === "purchase" && {
      items: times(1 + (i % 3), (n) => ({ sku: skus[(i + n) % 6], units: n + 1, cents: 250 * (n + 2) })),
    }),
    props: type === "search" ? { query: `term ${i % 2}`, hits: i % 4 } : i % 2 ? { variant: "b" } : {},
  };
});

/** Amounts are in cents here, so that the expected answers need no decimal type. */
export const invoices = times(24, (i) => ({
  number: `INV-${200 + i}`,
  customerId: 1 + (i % 6),
  cents: 1990 + ((i * 7919) % 50_000),
  currency: ["EUR", "USD", "SEK", "EUR"][i % 4],
  issued: after("2026-01-15", 3 * i),
  due: after("2026-02-14", 3 * i),
  ...(i % 3 !== 1 && { paidOn: after("2026-02-14", 3 * i + (i % 5) - 2) }),
}));
export const money = (cents) => (cents / 100).toFixed(2);

export const rates = ["USD", "SEK"].flatMap((currency, c) =>
  times(4, (i) => ({ currency, day: after("2026-01-13", 20 * i), rate: (c ? 0.125 : 0.75) + i / 64 })),
);

export const readings = times(36, (i) => ({
  sensor: `s${i % 3}`,
  at: new Date(Date.UTC(2026, 4, 1, 4 * Math.floor(i / 3))),
  ...(i % 7 !== 4 && { celsius: 12 + ((i * 11) % 37) / 2 }),
}));

export const budgets = [
  { team: "data", q1: 120, q2: 135, q3: 90, q4: 160 },
  { team: "web", q1: 80, q3: 85, q4: 70 },
  { team: "ops", q1: 45, q2: 50, q3: 55 },
];

/** Each person has several versions, which agree in `email` and `company`. */
export const contacts = times(20, (i) => ({
  contactId: 500 + i,
  email: `user${i % 7}@example.com`,
  company: ["Acme", "Globex", "Initech"][(i % 7) % 3],
  ...(i % 3 !== 0 && { phone: `+49 30 555-${100 + i}` }),
  source: ["form", "import", "fair", "call"][i % 4],
  updatedAt: new Date(Date.UTC(2026, 1, 1 + ((i * 9) % 20), 9, 30)),
}));

export const legacyOrders = times(8, (i) => ({
  nr: 900 + i,
  kunde: 1 + (i % 4),
  betrag: 10.5 + 7 * i,
  datum: after("2025-12-05", 3 * i),
}));

export const requests = times(30, (i) => ({
  method: i % 4 ? "GET" : "POST",
  path: ["/api/orders", "/api/users", "/health"][i % 3],
  status: [200, 200, 404, 200, 500][i % 5],
  ms: 10 + ((i * 13) % 90),
}));

const cell = (value) =>
  value instanceof Date ? (+value % DAY ? value.toISOString() : isoDay(value)) : (value ?? "");
const lines = (rows) => `${rows.join("\n")}\n`;
const jsonText = (rows) => lines(rows.map((row) => JSON.stringify(row)));
const csvText = (header, rows) =>
  lines([header, ...rows.map((row) => header.split(",").map((name) => cell(row[name])))]);

export const orderFields = {
  id: "int32",
  customerId: "int32",
  sku: "string",
  quantity: "int32",
  price: "number",
  status: "string",
  channel: "string",
  day: "date",
  shippedOn: "date?",
  coupon: "string?",
};

export async function writeInputs(at) {
  const orderHeader = Object.keys(orderFields).join();
  const german = ({ nr, kunde, betrag, datum }) =>
    [nr, kunde, betrag.toFixed(2).replace(".", ","), isoDay(datum).split("-").reverse().join(".")].join(";");
  const texts = {
    "orders.csv": csvText(orderHeader, orders),
    "monthly/first.csv": csvText(orderHeader, orders.slice(0, 20)),
    "monthly/second.csv": csvText(orderHeader, orders.slice(20, 40)),
    "monthly/third.csv": csvText(orderHeader, orders.slice(40)),
    "customers.csv": csvText("id,name,email,country,tier,signedUp", customers),
    "customers.jsonl": jsonText(customers),
    "products.jsonl": jsonText(products),
    "list-prices.csv": csvText("sku,validFrom,validTo,listPrice", listPrices),
    "events.jsonl": jsonText(events),
    "invoices.csv": csvText(
      "number,customerId,net,currency,issued,due,paidOn",
      invoices.map((invoice) => ({ ...invoice, net: money(invoice.cents) })),
    ),
    "rates.csv": csvText("currency,day,rate", rates),
    "budgets.csv": csvText("team,q1,q2,q3,q4", budgets),
    "contacts.csv": csvText("contactId,email,company,phone,source,updatedAt", contacts),
    "legacy.csv": lines(["nr;kunde;betrag;datum", ...legacyOrders.map(german)]),
    "access.log": lines(
      requests.map(({ method, path, status, ms }) => `${method} ${path} ${status} ${ms}ms`),
    ),
  };
  mkdirSync(at("monthly"));
  for (const [name, text] of Object.entries(texts)) writeFileSync(at(name), text);
  await from(orders).save(at("orders.parquet"), parquet({ fields: orderFields }));
  await from(readings).save(
    at("readings.parquet"),
    parquet({ fields: { sensor: "string", at: "timestamp", celsius: "number?" } }),
  );
}
