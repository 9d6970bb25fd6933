import { definePipeline, range, sum } from "fanfold";

/** Small enough for V8 to inline it into the generated loop of its stage. */
function checksum(seed: number): number {
  let state = seed;
  for (let i = 0; i < 20_000; i++) state = (Math.imul(state, 31) + i) | 0;
  return state & 7;
}

/** Counts the rows of this process, because any task may run first, and each starts at another number. */
let rows = 0;

export default definePipeline({
  name: "checksums",
  inputs: { numbers: range(0, 1e9) },
  plan: ({ numbers }) => ({
    sums: numbers
      .map((n) => {
        if (++rows === 1_000) console.error("under way");
        return { n, group: n % 3 };
      })
      .withFields({ sum: ({ n }) => checksum(n) })
      .groupBy("group", { total: sum("sum") }),
  }),
});
