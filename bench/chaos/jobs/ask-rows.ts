import { definePipeline, textLines } from "fanfold";

export default definePipeline({
  name: "ask-rows",
  inputs: { rows: textLines() },
  plan: ({ rows }, { params }) => ({
    answers: rows
      .mapAsync(
        "ask",
        async (row, { signal }) => {
          const response = await fetch(`${params["url"]}/${row}`, { signal });
          const text = await response.text();
          if (!response.ok) throw Object.assign(new Error(`HTTP ${response.status}`), { response });
          return `${row} ${text}`;
        },
        {
          concurrency: 50,
          rateLimit: { limit: Number(params["rate"]), per: "1s" },
          retries: 5,
          cache: { version: "1" },
        },
      )
      .map((answer) => {
        if (params["bug"] === "yes") throw new Error("a bug in a later step");
        return answer;
      })
      .write(textLines()),
  }),
});
