/** Counts the pushes to each repository, from nested events without declared fields. */
import { count, definePipeline, jsonLines } from "fanfold";

interface Event {
  readonly type: string;
  readonly repo: { readonly name: string };
}

// biome-ignore lint/style/noDefaultExport: a pipeline is its file's default export.
export default definePipeline({
  name: "events-by-repo",
  inputs: { events: jsonLines<Event>() },
  plan: ({ events }) => ({
    pushes: events
      .filter((event) => event.type === "PushEvent")
      .map((event) => ({ repo: event.repo.name }))
      .groupBy("repo", { pushes: count() }),
  }),
});
