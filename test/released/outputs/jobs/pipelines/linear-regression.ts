/** Fits a line to points by least squares. Deviations from the means keep it accurate far from the origin, as with timestamps. */
import { all, csv, definePipeline, mean, sum } from "fanfold";

export default definePipeline({
  name: "linear-regression",
  inputs: { points: csv({ fields: { x: "number", y: "number" } }) },
  plan({ points }) {
    const centre = points.total("means", all({ x: mean("x"), y: mean("y") }));
    const line = points
      .map(({ x, y }, { centre }) => ({ dx: x - centre.x, dy: y - centre.y }), { centre })
      .map(({ dx, dy }) => ({ xx: dx * dx, xy: dx * dy }))
      .total("deviations", all({ xx: sum("xx"), xy: sum("xy") }))
      .map(({ xx, xy }) => xy / xx)
      .map((slope, { centre }) => ({ slope, intercept: centre.y - slope * centre.x }), { centre });
    return { line };
  },
});
