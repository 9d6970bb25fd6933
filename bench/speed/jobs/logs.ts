/** Requests and bytes by route, status and browser. The user's parser is most of the work. */
import { count, definePipeline, sum, textLines, tsv } from "fanfold";
import { parseRequest } from "../plain/parse-request.js";

// biome-ignore lint/style/noDefaultExport: a pipeline is its file's default export.
export default definePipeline({
  name: "bench-logs",
  inputs: { lines: textLines() },
  plan({ lines }) {
    const totals = lines
      .map((line) => parseRequest(line))
      .filter((request) => request !== undefined)
      .groupBy(["route", "status", "browser"], { requests: count(), bytes: sum("bytes") })
      .map(({ route, status, browser, requests, bytes }) => [route, status, browser, requests, bytes]);
    return { totals: totals.write(tsv()) };
  },
});
