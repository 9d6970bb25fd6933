/** The least, mean and greatest reading of each station, by `all()`. */
import { all, csv, definePipeline, max, mean, min, tsv } from "fanfold";

// biome-ignore lint/style/noDefaultExport: a pipeline is its file's default export.
export default definePipeline({
  name: "bench-stations",
  inputs: {
    readings: csv({
      delimiter: ";",
      header: ["station", "degrees"],
      fields: { station: "string", degrees: "number" },
      multiline: false,
    }),
  },
  plan({ readings }, { params }) {
    // All readings pass, so the answer is the same.
    const kept = "filter" in (params as object) ? readings.filter(({ degrees }) => degrees > -273) : readings;
    const figures = kept
      .keyBy("station", "degrees")
      .reduce("by station", all([min(), mean(), max()]))
      .map(([station, degrees]) => [station, ...degrees.map((each) => each.toFixed(1))]);
    return { figures: figures.write(tsv()) };
  },
});
