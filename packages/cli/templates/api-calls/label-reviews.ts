import { csv, definePipeline, jsonLines } from "fanfold";
import { startMockApi } from "./mock-api.ts";

export default definePipeline({
  name: "label-reviews",
  inputs: { reviews: csv({ fields: { id: "int32", text: "string" } }) },
  plan({ reviews }, { params }) {
    // To call your own service instead of the mock, add: --set url=https://…
    const url = params["url"];
    const labelled = reviews.mapAsync(
      "classify",
      async ({ id, text }, { resource: api, signal }) => {
        const response = await fetch(api.url, { method: "POST", body: text, signal });
        // With the response attached, Fanfold retries 429 and 5xx, and obeys Retry-After.
        if (!response.ok) throw Object.assign(new Error(`HTTP ${response.status}`), { response });
        const { label } = (await response.json()) as { label: string };
        return { id, label, text };
      },
      {
        // Runs once per process. Create an API client here; its close() is called when the job ends.
        open: async () => (url === undefined ? await startMockApi() : { url }),
        // These limits apply to the whole job, on any number of workers.
        concurrency: 8,
        rateLimit: { limit: 50, per: "1s" },
        timeout: "30s",
        // A second run calls the API only for new rows. Change the version when you change the call.
        cache: { version: `1 ${url ?? "mock"}` },
      },
    );
    return { reviews: labelled.write(jsonLines()) };
  },
});
