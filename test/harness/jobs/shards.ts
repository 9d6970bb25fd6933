import { csv, definePipeline, inArchives, jsonLines, parquet, textLines, tsv, wholeFiles } from "fanfold";

export default definePipeline({
  name: "shards",
  inputs: { pages: inArchives(jsonLines({ fields: { id: "int32", text: "string" } })) },
  plan: ({ pages }) => {
    // The column `late` is missing from the first files, and appears in the middle of one.
    const uneven = pages.map(({ id }) => (id < 2_500 ? { id } : { id, late: "x" }));
    const members = pages.flatMap(({ id, text }) => [
      { path: `ä/${id}.txt`, text },
      { path: `ä/${id}.meta.json`, text: `${id}` },
    ]);
    const none = pages.filter(({ id }) => id < 0);
    return {
      zstd: pages.write(jsonLines({ compression: "zstd" }), { bytesPerFile: "100K" }),
      gzip: pages.write(csv({ compression: "gzip" }), { rowsPerFile: 1_300 }),
      table: pages.write(parquet({ compression: "zstd" }), { bytesPerFile: "100K" }),
      uneven: uneven.write(parquet({ compression: "zstd" }), { rowsPerFile: 1_000 }),
      one: pages.select("id").write(csv(), { files: 1 }),
      shuffled: pages
        .map(({ id }) => String(id))
        .shuffle(1)
        .write(textLines(), { files: 3 }),
      shards: members.write(inArchives(wholeFiles()), { bytesPerFile: "1M" }),
      unsized: none.write(tsv({ compression: "zstd" })),
      empty: none.write(csv({ compression: "gzip" }), { rowsPerFile: 5 }),
    };
  },
});
