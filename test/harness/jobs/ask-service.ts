import { definePipeline, textLines } from "fanfold";

export default definePipeline({
  name: "ask-service",
  inputs: { lines: textLines() },
  plan({ lines }, { params }) {
    const { url, version, bug, gate } = params;
    const answers = lines.mapAsync(
      "ask",
      async (line, { signal, counters }) => {
        const response = await fetch(`${url}/${line}`, { signal });
        const text = await response.text();
        if (!response.ok) throw Object.assign(new Error(text), { status: response.status });
        counters.add("answers");
        return `${line} ${text}`;
      },
      { concurrency: 6, ...(version === undefined ? {} : { cache: { version } }) },
    );
    const checked = answers.map((answer) => {
      if (bug !== undefined) throw new Error("a bug");
      return answer;
    });
    // The test holds the job here, after the first output is written.
    const held = checked.limit(1).mapAsync("hold", async () => gate && (await fetch(gate)).text());
    const late = checked.map((answer) => answer, { held: held.keyBy(() => 0).toMap("held") });
    return { answers: checked.write(textLines()), late: late.write(textLines()) };
  },
});
