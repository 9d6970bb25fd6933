import { appendFileSync } from "node:fs";
import { definePipeline, wholeFiles } from "fanfold";

/** Measures documents by their text, and notes each call in the file `calls`. */
export default definePipeline({
  name: "keyed-calls",
  inputs: { documents: wholeFiles() },
  plan({ documents }, { params }) {
    const lengths = documents.mapAsync(
      "measure",
      async ({ text }) => {
        appendFileSync(params["calls"]!, `${text}\n`);
        return { text, length: text.length };
      },
      { cache: { key: ({ text }) => text || undefined } },
    );
    return { lengths: documents.joinOn(lengths.distinct(), "text").select("path", "length") };
  },
});
