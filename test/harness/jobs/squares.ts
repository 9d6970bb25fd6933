import { definePipeline, defineSource, type SourceContext, sum, tsv, words } from "fanfold";

const limitOf = ({ params }: SourceContext): number => Number((params as Record<string, string>)["limit"]);

/** Numbers up to a limit, ten in a split. */
const numbers = defineSource({
  name: "numbers",
  splits(context) {
    const { splitBytes = 10 } = context;
    const limit = limitOf(context);
    if (limit < 0) throw new RangeError("there are no such numbers");
    return Array.from({ length: Math.ceil(limit / splitBytes) }, (_, n) => ({
      from: n * splitBytes,
      to: Math.min(limit, (n + 1) * splitBytes),
    }));
  },
  *read({ from, to }, context) {
    if (to > limitOf(context)) throw new RangeError("a number is too large");
    for (let i = from; i < to; i += 1) yield { name: `n${i}`, i };
  },
});

/** Squares of the numbers that a file names. */
export default definePipeline({
  name: "squares",
  inputs: { numbers, wanted: words() },
  plan({ numbers: all, wanted }) {
    const squares = all.keyBy("name").mapValues(({ i }) => i * i);
    const named = wanted
      .keyBy(
        (name) => name,
        () => 1,
      )
      .reduce("wanted", sum());
    const found = named.join("find", squares).mapValues(([, square]) => square);
    return { squares: found.write(tsv()) };
  },
});
