/** Eight large outputs of one task, which all fill their row groups, and a small one that is checked. */
import { definePipeline, parquet } from "fanfold";
import { orders } from "./tables.js";

export default definePipeline({
  name: "bound-q03",
  inputs: { notes: orders },
  plan({ notes }) {
    const texts = notes.map(({ order_id, customer_id }) => ({ order_id, long_id: customer_id.repeat(16) }));
    const outputs = Array.from({ length: 8 }, (_, n) => {
      const rest = texts.filter(({ order_id }) => order_id % 8 !== n);
      return [`without${n}`, rest.write(parquet())] as const;
    });
    const answer = texts.filter(({ order_id }) => order_id < 1000).write(parquet());
    return { ...Object.fromEntries(outputs), answer };
  },
});
