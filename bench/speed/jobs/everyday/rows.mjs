// The program's own rows, which are the same for all contenders.
import { readFileSync } from "node:fs";

const scale = Number(readFileSync("scale", "utf8"));
export const scaled = (count) => Math.ceil(count * scale);
export const times = (length, make) => Array.from({ length }, (_, n) => make(n));
const mixed = (n) => Math.imul(n ^ (n >>> 7), 0x9e3779b1) >>> 8;
export const sale = (id) => ({
  id,
  shop: mixed(id) % 1_000,
  user: `user ${mixed(id + 1) % 20_000}`,
  cents: mixed(id + 2) % 10_000,
});
export const sales = () => times(scaled(200_000), sale);
export const shops = () => times(1_000, (shop) => ({ shop, town: `town ${shop % 50}` }));
export const kinds = ["card", "cash", "gift"];
export const steps = times(30, (n) => [`f${n}`, (row) => row.cents + n]);

export function* generated() {
  for (let n = 0, count = scaled(500_000); n < count; n += 1) yield sale(n);
}

export const optionalNames = times(16, (n) => `o${n}`);
export const optional = () =>
  times(scaled(100_000), (id) => {
    const row = { id, cents: id % 100 };
    for (let n = 0; n < 16; n += 1) if ((mixed(id) >> n) & 1) row[optionalNames[n]] = n;
    return row;
  });
