/** An HTTP access log in Apache's combined format. Its 1,000 routes, 7 statuses and 5 browsers make up to 35,000 groups. */
import { Random } from "./random.js";
import type { RecordGenerator } from "./record-generator.js";
import { ZipfSampler } from "./zipf-sampler.js";

const routeCount = 1_000;
const sections = ["products", "users", "orders", "search", "assets", "api/v1/items", "blog", "help"];
const methods = ["GET", "GET", "GET", "GET", "GET", "GET", "POST", "PUT"];
const statuses = [200, 200, 200, 200, 200, 200, 204, 301, 304, 403, 404, 500];
const agents = [
  "Mozilla/5.0 (Windows NT 10.0; Win64; x64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/120.0.0.0 Safari/537.36",
  "Mozilla/5.0 (X11; Linux x86_64; rv:121.0) Gecko/20100101 Firefox/121.0",
  "Mozilla/5.0 (iPhone; CPU iPhone OS 17_2 like Mac OS X) AppleWebKit/605.1.15 Version/17.2 Mobile/15E148 Safari/604.1",
  "Mozilla/5.0 (compatible; ExampleBot/2.1; +https://example.com/bot)",
  "curl/8.4.0",
];
/** One line in so many is cut short, and the parser drops it. */
const brokenInterval = 1_000;

export function combinedLogs(seed: number): RecordGenerator {
  const random = new Random(seed);
  const pick = <T>(choices: readonly T[]): T => choices[random.below(choices.length)]!;
  const routes = Array.from({ length: routeCount }, (_, rank) => `/${pick(sections)}/page${rank}`);
  const sampler = new ZipfSampler(routeCount, random);
  let ms = 0;
  return {
    write(target, at) {
      ms += random.below(20);
      const clock = [(ms / 3_600_000) % 24, (ms / 60_000) % 60, (ms / 1000) % 60];
      const time = `01/Jan/2024:${clock.map((part) => String(Math.floor(part)).padStart(2, "0")).join(":")} +0000`;
      const client = `10.${random.below(256)}.${random.below(256)}.${random.below(256)}`;
      const query = random.below(4) === 0 ? `?page=${random.below(50)}&sort=name` : "";
      const request = `${pick(methods)} ${routes[sampler.next()]}/${random.below(1_000_000)}${query} HTTP/1.1`;
      const status = pick(statuses);
      const bytes = status === 204 || status === 304 ? "-" : 200 + random.below(60_000);
      const line = `${client} - - [${time}] "${request}" ${status} ${bytes} "https://example.com/" "${pick(agents)}"`;
      return (
        at + target.write(`${random.below(brokenInterval) === 0 ? line.slice(0, 60) : line}\n`, at, "latin1")
      );
    },
  };
}
