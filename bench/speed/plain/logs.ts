/** Requests and bytes by route, status and browser, in a plain program: readline and a Map. `node logs.js INPUT OUTPUT` */
import { createReadStream } from "node:fs";
import { createInterface } from "node:readline";
import { parseRequest } from "./parse-request.js";
import { writePairs } from "./write-pairs.js";

const [input = "", output = ""] = process.argv.slice(2);
const totals = new Map<string, { requests: number; bytes: number }>();
const lines = createInterface({ input: createReadStream(input), crlfDelay: Number.POSITIVE_INFINITY });
lines.on("line", (line) => {
  const request = parseRequest(line);
  if (request === undefined) return;
  const key = `${request.route}\t${request.status}\t${request.browser}`;
  const total = totals.get(key);
  if (total === undefined) totals.set(key, { requests: 1, bytes: request.bytes });
  else {
    total.requests += 1;
    total.bytes += request.bytes;
  }
});
lines.on("close", () =>
  writePairs(
    output,
    Array.from(totals, ([key, { requests, bytes }]) => [key, `${requests}\t${bytes}`]),
  ),
);
