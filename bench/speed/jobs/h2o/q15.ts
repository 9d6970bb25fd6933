/** An inner join of two large tables, on an integer. */
import { definePipeline, parquet } from "fanfold";
import { big, x } from "./tables.js";

export default definePipeline({
  name: "h2o-q15",
  inputs: { x, big },
  plan({ x, big }) {
    const renamed = big.map(({ id1, id2, id3, id4, id5, id6, v2 }) => ({
      id3,
      big_id1: id1,
      big_id2: id2,
      big_id4: id4,
      big_id5: id5,
      big_id6: id6,
      v2,
    }));
    const answer = x.joinOn(renamed, "id3");
    return { answer: answer.write(parquet()) };
  },
});
