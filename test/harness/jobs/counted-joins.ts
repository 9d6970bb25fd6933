import { count, definePipeline, jsonLines, range } from "fanfold";

/** A join with a small table writes its output. Then a join with a table of 4 MB, which waits for a count, needs the same rows. */
export default definePipeline({
  name: "counted-joins",
  inputs: { items: range(100), tags: range(300), texts: range(100) },
  plan({ items, tags, texts }, { params }) {
    const bad = Number((params as { bad?: string }).bad);
    const read = items.map((item, _, { counters }) => {
      counters.add("read");
      return { item };
    });
    const early = read
      .joinOn(tags.map((tag) => ({ tag, item: tag % 100 })).broadcast(), "item")
      .map((row, _, { counters }) => {
        if (row.tag === bad) throw new Error("a bad tag");
        counters.add("matched");
        return row;
      });
    const all = texts
      .map((item) => ({ item }))
      .distinct()
      .total("all", count());
    const wide = texts.map((item, { all }) => ({ item, text: `${all}`.padEnd(40_000) }), { all });
    const late = read.joinOn(wide.broadcast(), "item").map(({ text }, _, { counters }) => {
      counters.add("late");
      return text.length;
    });
    return { early: early.write(jsonLines()), late: late.write(jsonLines()) };
  },
});
