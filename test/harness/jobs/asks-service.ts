/** Asks a service about some of its records. */
import { defineJob, type Emit, textLines, tsv } from "fanfold";

export default defineJob({
  name: "asks-service",
  input: textLines(),
  async map(line, emit: Emit<string, string>, context) {
    if (!line.startsWith("?")) return emit(line, "known");
    const answer = await fetch(`${context.params["url"]}/${line.slice(1)}`);
    emit(line, await answer.text());
  },
  output: tsv(),
});
