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
      .keyBy(["author", "word"])
      .reduce("count", count());
    const byAuthor = counts
      .keyBy(
        ([[author]]) => author,
        ([[, word], n]) => ({ word, n }),
      )
      .reduce(
        "top by author",
        topK(10, ({ n }) => n),
      );
    const overall = counts
      .keyBy(
        ([[, word]]) => word,
        ([, n]) => n,
      )
      .reduce("count of all", sum())
      .map(([word, n]) => ({ word, n }))
      .total(
        "top of all",
        topK(10, ({ n }) => n),
      );
    return { byAuthor, overall };
  },
});

const authorOf = (path: string): string => basename(path).split("-")[0] ?? "";
