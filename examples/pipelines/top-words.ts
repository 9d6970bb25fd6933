/** The words that each author uses most, and those that all of them together do. Files are named `author-title.txt`. */
import { basename } from "node:path";
import { count, definePipeline, sum, textLines, topK } from "fanfold";

export default definePipeline({
  name: "top-words",
  inputs: { books: textLines() },
  plan({ books }) {
    const counts = books
      .withPath()
      .flatMap(([path, line]) =>
        (line.match(/\p{L}+/gu) ?? []).map((word) => ({ author: authorOf(path), word })),
      )
      .groupBy(["author", "word"], { n: count() });
    const mostUsed = topK(10, ({ n }: { word: string; n: number }) => n);
    const byAuthor = counts
      .keyBy(
        ({ author }) => author,
        ({ word, n }) => ({ word, n }),
      )
      .reduce("top by author", mostUsed);
    const overall = counts.groupBy("word", { n: sum("n") }).total("top of all", mostUsed);
    return { byAuthor, overall };
  },
});

const authorOf = (path: string): string => basename(path).split("-")[0] ?? "";
