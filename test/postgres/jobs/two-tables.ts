import { appendFileSync } from "node:fs";
import { definePipeline } from "fanfold";
import { postgres, postgresSink } from "fanfold/postgres";

export default definePipeline({
  name: "two-tables",
  inputs: { orders: postgres({ table: "orders", fields: { id: "int32" }, splits: 2 }) },
  plan({ orders }, { params }) {
    const traced = orders.map(({ id }) => {
      if (id % 500 === 0) appendFileSync((params as { trace: string }).trace, `${id}\n`);
      return { id };
    });
    return {
      few: traced.filter(({ id }) => id <= 10).write(postgresSink({ table: "few" })),
      many: traced.write(postgresSink({ table: "many" })),
    };
  },
});
