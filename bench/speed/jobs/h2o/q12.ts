/** An inner join with a medium table, on an integer. */
import { definePipeline, parquet } from "fanfold";
import { medium, x } from "./tables.js";

export default definePipeline({
  name: "h2o-q12",
  inputs: { x, medium },
  plan({ x, medium }) {
    const renamed = medium.map(({ id1, id2, id4, id5, v2 }) => ({
      id2,
      medium_id1: id1,
      medium_id4: id4,
      medium_id5: id5,
      v2,
    }));
    const answer = x.joinOn(renamed, "id2");
    return { answer: answer.write(parquet()) };
  },
});
