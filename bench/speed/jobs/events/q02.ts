/** A count of the elements of a nested list. */
import { count, definePipeline, parquet } from "fanfold";
import { events } from "./tables.js";

export default definePipeline({
  name: "events-q02",
  inputs: { events },
  plan({ events }) {
    const answer = events
      .flatMap(({ payload }) => (payload.commits ?? []).map(({ author }) => ({ author_id: author.name })))
      .groupBy("author_id", { commits: count() });
    return { answer: answer.write(parquet()) };
  },
});
