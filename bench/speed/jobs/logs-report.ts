/** A sorted report from text lines. The build runs it incrementally, to record V8's compiled code for such runs. */
import { count, definePipeline, sum, textLines, tsv } from "fanfold";
import { parseRequest } from "../plain/parse-request.js";

// biome-ignore lint/style/noDefaultExport: a pipeline is its file's default export.
export default definePipeline({
  name: "bench-logs-report",
  inputs: { lines: textLines() },
  plan: ({ lines }) => ({
    report: lines
      .map((line) => parseRequest(line))
      .filter((request) => request !== undefined)
      .groupBy(["route", "status"], { requests: count(), bytes: sum("bytes") })
      .orderBy(["-requests", "route"])
      .map(({ route, status, requests, bytes }) => [route, status, requests, bytes])
      .write(tsv()),
  }),
});
