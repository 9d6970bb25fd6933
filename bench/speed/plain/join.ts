/** Orders with the countries of their customers, in a plain program: `node join.js ORDERS OUTPUT CUSTOMERS` */
import { createReadStream, readFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { openLines } from "./write-pairs.js";

const [input = "", output = "", others = ""] = process.argv.slice(2);
const countries = new Map<string, string>();
for (const line of readFileSync(others, "latin1").split("\n")) countries.set(line.slice(0, 7), line.slice(8));
const lines = createInterface({ input: createReadStream(input), crlfDelay: Number.POSITIVE_INFINITY });
const joined = openLines(output);
lines.on("line", (line) => {
  const [customer = "", amount = ""] = line.split(",");
  const country = countries.get(customer);
  if (country !== undefined) joined.write(`${customer}\t${amount}\t${country}\n`);
});
lines.on("close", () => joined.close());
