/** Sorts whole rows by their time, with a function of the user's before the shuffle. */
import { csv, from, parquet } from "fanfold";

const fields = { id: "number", at: "number", session: "string", url: "string", note: "string" } as const;

export const sorted = from("events.csv", csv({ fields }))
  .withFields({ letters: ({ note }) => note.length })
  .orderBy(["at", "id"]);

export default sorted.write(parquet());
