/** The latest whole event of each repository. */
import { definePipeline, parquet } from "fanfold";
import { events } from "./tables.js";

export default definePipeline({
  name: "events-q04",
  inputs: { events },
  plan({ events }) {
    const answer = events
      .withFields({ repo_id: (event) => event.repo.id })
      .distinctOn("repo_id", { order: "-id" })
      .select("id", "actor", "repo", "payload");
    return { answer: answer.write(parquet()) };
  },
});
