import { csv, definePipeline, sum } from "fanfold";

export default definePipeline({
  name: "given-users",
  inputs: {
    users: csv({ fields: { town: "string", age: "int32" } }),
    towns: csv({ fields: { town: "string", land: "string" } }),
  },
  plan: ({ users, towns }) => ({
    ages: users
      .filter(({ age }) => age > 0)
      .joinOn(towns, "town")
      .groupBy("land", { age: sum("age") }),
  }),
});
