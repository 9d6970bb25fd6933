/** A join that carries payloads: each issue event, with the number of pushes to its repository. */
import { count, definePipeline, parquet } from "fanfold";
import { events } from "./tables.js";

export default definePipeline({
  name: "events-q05",
  inputs: { events },
  plan({ events }) {
    const ofType = (type: string) => events.filter((event) => event.type === type);
    const pushes = ofType("PushEvent")
      .map((event) => ({ repo_id: event.repo.id }))
      .groupBy("repo_id", { pushes: count() });
    const answer = ofType("IssuesEvent")
      .map(({ id, repo, payload }) => ({ id, repo_id: repo.id, payload }))
      .joinOn(pushes, "repo_id");
    return { answer: answer.write(parquet()) };
  },
});
