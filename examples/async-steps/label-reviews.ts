/**
 * Labels reviews through an OpenAI-compatible service. Without `url`, a mock on this machine answers.
 *
 *   fanfold run label-reviews.ts data/reviews.csv --out labels
 *   OPENAI_API_KEY=… fanfold run label-reviews.ts data/reviews.csv --out labels --set url=https://api.openai.com/v1 --set model=gpt-4o-mini
 */
import { count, csv, definePipeline } from "fanfold";
import { startMockService } from "./mock-service.js";

const labels = ["positive", "negative", "neutral"];
const prompt = `Label the product review. Answer with one word: ${labels.join(", ")}.`;

interface Completion {
  readonly choices: readonly { readonly message: { readonly content: string | null } }[];
  readonly usage?: { readonly total_tokens: number };
}

export default definePipeline({
  name: "label-reviews",
  inputs: { reviews: csv({ fields: { id: "int32", text: "string" } }) },
  plan({ reviews }, { params: { url, model = "mock", concurrency = "16", perMinute = "3000" } }) {
    const labelled = reviews.mapAsync(
      "classify",
      async ({ id, text }, { resource: service, signal, counters }) => {
        const key = process.env["OPENAI_API_KEY"];
        const messages = [
          { role: "system", content: prompt },
          { role: "user", content: text },
        ];
        const response = await fetch(`${service.url}/chat/completions`, {
          method: "POST",
          headers: {
            "content-type": "application/json",
            ...(url && key && { authorization: `Bearer ${key}` }),
          },
          body: JSON.stringify({ model, messages }),
          signal,
        });
        if (!response.ok)
          throw Object.assign(new Error(`HTTP ${response.status}: ${await response.text()}`), { response });
        const { choices, usage } = (await response.json()) as Completion;
        counters.add("tokens", usage?.total_tokens ?? 0);
        const answer = choices[0]?.message.content?.toLowerCase() ?? "";
        return { id, label: labels.find((label) => answer.includes(label)) ?? "unclear" };
      },
      {
        open: async () => (url === undefined ? await startMockService() : { url: url.replace(/\/$/, "") }),
        concurrency: Number(concurrency),
        rateLimit: { limit: Number(perMinute), per: "1m" },
        timeout: "60s",
        // Another model or prompt gets other results.
        cache: { version: `${model}: ${prompt}` },
      },
    );
    return { labels: labelled.write(csv()), totals: labelled.groupBy("label", { reviews: count() }) };
  },
});
