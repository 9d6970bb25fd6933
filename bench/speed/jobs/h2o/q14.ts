/** An inner join with a medium table, on a string. */
import { definePipeline, parquet } from "fanfold";
import { medium, x } from "./tables.js";

export default definePipeline({
  name: "h2o-q14",
  inputs: { x, medium },
  plan({ x, medium }) {
    const renamed = medium.map(({ id1, id2, id4, id5, v2 }) => ({
      id5,
      medium_id1: id1,
      medium_id2: id2,
      medium_id4: id4,
      v2,
    }));
    const answer = x.joinOn(renamed, "id5");
    return { answer: answer.write(parquet()) };
  },
});
