/** Three leaves of nested Parquet. */
import { count, definePipeline, max, parquet } from "fanfold";
import { stored } from "./tables.js";

export default definePipeline({
  name: "events-q07",
  inputs: { stored },
  plan({ stored }) {
    const answer = stored
      .map(({ actor, repo, payload }) => ({ repo_id: repo.name, user: actor.id, action: payload.action }))
      .filter(({ action }) => action === "opened")
      .groupBy("repo_id", { issues: count(), newest: max("user") });
    return { answer: answer.write(parquet()) };
  },
});
