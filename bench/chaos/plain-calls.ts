/** The same calls as `jobs/ask-rows.ts` in one process, by p-map. Arguments: the URL, the number of rows, the calls per second. */
import pMap from "p-map";
import pRetry from "p-retry";
import pThrottle from "p-throttle";

const [url, rows, rate] = process.argv.slice(2);
const ask = pThrottle({ limit: Number(rate), interval: 1_000, strict: true })(async (row: number) => {
  const response = await fetch(`${url}/${row}`);
  const text = await response.text();
  if (!response.ok) throw new Error(`HTTP ${response.status}`);
  return `${row} ${text}`;
});
const all = Array.from({ length: Number(rows) }, (_, row) => row);
await pMap(all, (row) => pRetry(() => ask(row), { retries: 5, minTimeout: 125, randomize: true }), {
  concurrency: 50,
});
