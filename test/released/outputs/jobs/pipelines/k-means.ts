/** Groups points around a few centres: each goes to the nearest, each centre to the middle of its points, until none moves (Lloyd, 1982). */
import { all, csv, definePipeline, mean, topK } from "fanfold";

type Centre = readonly [x: number, y: number];

export default definePipeline({
  name: "k-means",
  inputs: { points: csv({ fields: { x: "number", y: "number" } }) },
  plan({ points }, { repeat, params }) {
    const k = Number(params["k"] ?? 4);
    const start = points.total("some points", topK(1_000, scattered)).map((some) => farApart(some, k));
    const centres = repeat("centres", start, 50, (last) => {
      const near = points.map((point, { last }) => ({ ...point, centre: nearest(point, last) }), { last });
      const moved = near
        .keyBy("centre")
        .reduce("middles", all({ x: mean("x"), y: mean("y") }))
        .mapValues(({ x, y }): Centre => [x, y])
        .toMap("new centres");
      const next = last.map((old, { moved }) => old.map((centre, i) => moved.get(i) ?? centre), { moved });
      const done = next.map((now, { last }) => now.every((to, i) => distance(to, last[i] ?? to) < 1e-3), {
        last,
      });
      return { next, done };
    });
    return { centres };
  },
});

const distance = (a: Centre, b: Centre): number => Math.hypot(a[0] - b[0], a[1] - b[1]);

interface Point {
  readonly x: number;
  readonly y: number;
}

/** A number that says nothing of where the point is: the largest are points from everywhere. */
const scattered = ({ x, y }: Point): number => (Math.sin(12.9898 * x + 78.233 * y) * 43_758.5453) % 1;

/** Each next one is that which is farthest from all before (Gonzalez, 1985). */
function farApart(points: readonly Point[], k: number): readonly Centre[] {
  const chosen: Centre[] = [];
  const room = ({ x, y }: Point): number => Math.min(...chosen.map((centre) => distance([x, y], centre)));
  while (chosen.length < Math.min(k, points.length)) {
    const next = points.reduce((best, point) => (room(point) > room(best) ? point : best));
    chosen.push([next.x, next.y]);
  }
  return chosen;
}

function nearest({ x, y }: Point, centres: readonly Centre[]): number {
  const distances = centres.map((centre) => distance([x, y], centre));
  return distances.indexOf(Math.min(...distances));
}
