/** Reads the files that its parent names. It is a process of its own, so that the parent survives an endless loop or a lack of memory. */
import { createRecordSource, planSplits } from "../../packages/tables/dist/index.js";

console.warn = () => {};

async function read({ path, reader, splitBytes, limits }) {
  const source = createRecordSource(reader, limits);
  let records = 0;
  for (const split of await planSplits({ inputs: [path], reader, splitBytes })) {
    try {
      for await (const batch of source.batches(split)) {
        records += batch.records.length;
        if (batch.records.length > 0) batch.offsetOf(batch.records.length - 1);
      }
    } catch (error) {
      throw error?.name === "FanfoldError" ? await source.withLine(error, split) : error;
    }
  }
  return records;
}

/** The limit on the heap does not cover buffers. */
const residentKibMax = 1024 * 1024;

function report(outcome) {
  if (process.resourceUsage().maxRSS <= residentKibMax) return process.send(outcome);
  // The peak never falls, so the next file needs a new process.
  process.exit(3);
}

process.on("message", (request) =>
  read(request).then(
    (records) => report({ records }),
    (error) => {
      const isRefusal = error?.name === "FanfoldError" && error.code !== "INTERNAL";
      report(isRefusal ? { refusal: error.message } : { fault: String(error?.stack ?? error) });
    },
  ),
);
