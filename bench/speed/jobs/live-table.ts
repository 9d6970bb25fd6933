/** The parameter `options` has those of the sink, as JSON. */
import { definePipeline } from "fanfold";
import { postgres, postgresSink } from "fanfold/postgres";

// biome-ignore lint/style/noDefaultExport: a pipeline is its file's default export.
export default definePipeline({
  name: "live-table",
  inputs: { users: postgres({ table: "fanfold_bench.users", fields: { id: "int32", email: "string" } }) },
  plan: ({ users }, { params }) => ({
    users: users
      .map(({ id, email }) => ({ id, domain: email.split("@")[1]!.toLowerCase() }))
      .write(postgresSink({ table: "fanfold_bench.users", ...JSON.parse(params["options"]!) })),
  }),
});
