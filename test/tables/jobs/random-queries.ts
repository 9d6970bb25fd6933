/** One output for each of the seeds, which are separated by commas. Two inputs have declared fields, and two do not. */
import { definePipeline, jsonLines } from "fanfold";
import { randomQuery } from "../random-queries.js";
import type { Row } from "../random-tables.js";

export default definePipeline({
  name: "random-queries",
  inputs: {
    a: jsonLines({ fields: { k: "number?", s: "string?", x: "number?" } }),
    b: jsonLines({ fields: { k: "number?", t: "string?", f: "boolean?" } }),
    c: jsonLines<Row>(),
    d: jsonLines<Row>(),
  },
  plan(inputs, { params }) {
    const seeds = String((params as Row)["seeds"]).split(",");
    const answers = seeds.map((seed) => [`seed${seed}`, randomQuery(Number(seed), inputs).rows]);
    return { ...inputs, ...Object.fromEntries(answers) };
  },
});
