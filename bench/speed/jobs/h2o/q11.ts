/** An inner join with a small table, on an integer. */
import { definePipeline, parquet } from "fanfold";
import { small, x } from "./tables.js";

export default definePipeline({
  name: "h2o-q11",
  inputs: { x, small },
  plan({ x, small }) {
    const renamed = small.map(({ id1, id4, v2 }) => ({ id1, small_id4: id4, v2 }));
    const answer = x.joinOn(renamed, "id1");
    return { answer: answer.write(parquet()) };
  },
});
