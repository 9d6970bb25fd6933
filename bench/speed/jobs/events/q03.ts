/** The sessions of each user. A pause of more than 30 minutes begins a new one. */
import { count, definePipeline, lag, parquet } from "fanfold";
import { events } from "./tables.js";

export default definePipeline({
  name: "events-q03",
  inputs: { events },
  plan({ events }) {
    const answer = events
      .map((event) => ({ user_id: event.actor.id, ms: Date.parse(event.created_at) }))
      .window({ by: "user_id", order: "ms" }, { before: lag("ms") })
      .filter(({ ms, before }) => before == null || ms - before > 1_800_000)
      .groupBy("user_id", { sessions: count() });
    return { answer: answer.write(parquet()) };
  },
});
