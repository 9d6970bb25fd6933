import { count, csv, definePipeline, sum, textLines, tsv } from "fanfold";

/** Two outputs, two inputs that may have bad rows, and a loop that does not come to its end. */
export default definePipeline({
  name: "two-outputs",
  inputs: { words: textLines(), prices: csv({ fields: { word: "string", price: "number" } }) },
  plan({ words, prices }, { repeat }) {
    const checked = words.map((word) => {
      if (word === "bad") throw new Error("a bad word");
      return word;
    });
    const counted = checked.keyBy((word) => word).reduce("count", count());
    const grown = repeat("grow", counted, 2, (last) => {
      const next = last.mapValues((n) => n + 1).reduce("same", sum());
      return { next, done: next.total("all", count()).map((n) => n < 0) };
    });
    const priced = prices.keyBy("word", "price").reduce("prices", sum());
    return { grown: grown.write(tsv()), priced: priced.write(tsv()) };
  },
});
