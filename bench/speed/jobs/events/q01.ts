/** A count by a nested field. */
import { count, definePipeline, parquet } from "fanfold";
import { events } from "./tables.js";

export default definePipeline({
  name: "events-q01",
  inputs: { events },
  plan({ events }) {
    const answer = events
      .filter((event) => event.type === "PushEvent")
      .map((event) => ({ repo_id: event.repo.name }))
      .groupBy("repo_id", { pushes: count() });
    return { answer: answer.write(parquet()) };
  },
});
