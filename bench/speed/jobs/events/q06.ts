/** JSON to nested Parquet. */
import { definePipeline, parquet } from "fanfold";
import { events } from "./tables.js";

export default definePipeline({
  name: "events-q06",
  inputs: { events },
  plan({ events }) {
    const answer = events.select("id", "actor", "repo", "payload", "org");
    return { answer: answer.write(parquet()) };
  },
});
