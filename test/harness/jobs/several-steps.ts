/** A pipeline with a step of each kind, slow enough to be disturbed in any of them. */
import { count, definePipeline, splitFields, sum, textLines, tsv } from "fanfold";

export default definePipeline({
  name: "several-steps",
  inputs: { words: textLines(), names: splitFields({ delimiter: " ", fields: [0, 1] }) },
  plan({ words, names }, { repeat }) {
    const slowly = <T>(row: T): T => {
      const until = performance.now() + 1;
      while (performance.now() < until);
      return row;
    };
    const counted = words
      .map(slowly)
      .keyBy((word) => word)
      .reduce("count", count());
    const all = counted.map(([, n]) => slowly(n)).total("all", sum());
    const doubled = repeat("double", counted, 3, (last) =>
      last
        .map(slowly)
        .keyBy(
          ([word]) => word,
          ([, n]) => n * 2,
        )
        .reduce("again", sum()),
    );
    const named = doubled
      .join(
        "names",
        names.keyBy(([word]) => word),
        "left",
      )
      .map(([word, [n, name]], { all }) => [word, name?.[1] ?? "nobody", slowly(n) / all] as const, { all });
    return { shares: named.sortBy("greatest first", ([word, , share]) => [-share, word]).write(tsv()) };
  },
});
