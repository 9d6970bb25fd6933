import { count, from, sum } from "fanfold";
import { kafka } from "fanfold/kafka";

export const features = {
  "read-kafka": {
    rows: (size) =>
      from(kafka({ topic: `orders-${size}` })).groupBy("status", { n: count(), v: sum("items") }),
    inputs: [],
    writes: "array",
    share: 0.3,
  },
};
