/** Which words tell a text apart from the others: often in it, and in few others (term frequency, inverse document frequency). */
import { basename } from "node:path";
import { count, definePipeline, textLines, tsv } from "fanfold";

export default definePipeline({
  name: "tf-idf",
  inputs: { texts: textLines() },
  plan({ texts }) {
    const words = texts
      .withPath()
      .flatMap(([path, line]) =>
        (line.match(/\p{L}+/gu) ?? []).map((word) => ({ text: basename(path), word })),
      );
    const lengths = words.keyBy("text").reduce("length", count()).toMap("lengths");
    const scores = words
      .groupBy(["word", "text"], { n: count() })
      .keyBy("word")
      .groups(
        "score",
        function* (word, texts, { lengths }) {
          const all = [...texts];
          const rarity = Math.log(lengths.size / all.length);
          for (const { text, n } of all) yield [text, word, (n / (lengths.get(text) ?? 1)) * rarity] as const;
        },
        { side: { lengths } },
      );
    return { scores: scores.sortBy("best first", ([, , score]) => score, "descending").write(tsv()) };
  },
});
