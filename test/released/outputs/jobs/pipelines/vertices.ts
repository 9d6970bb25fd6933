/** Graphs as lines of numbers: a vertex, and the vertices that its edges lead to. */
import { collect, count, type Keyed, min, type PlainParams, type PlanTools, type Rows } from "fanfold";

/** Every vertex that is named anywhere, with the vertices that its edges lead to. */
export function verticesOf(lines: Rows<string>): Keyed<number, readonly number[]> {
  return lines
    .flatMap((line) => {
      const [from = Number.NaN, ...to] = line.trim().split(/\s+/).map(Number);
      return [{ id: from, to }, ...to.map((id) => ({ id, to: [] as number[] }))];
    })
    .keyBy("id", "to")
    .reduce("vertices", collect())
    .mapValues((lists) => lists.flat());
}

export interface Edge {
  readonly to: number;
  /** What the value of a vertex grows by on the way to the next. */
  readonly length: number;
}

/**
 * Hands the value of each vertex on along its edges, and keeps the least that a vertex gets, until nothing changes. Only vertices whose
 * value has changed in the round before hand it on. A graph with longer paths needs `--set rounds=200`.
 */
export function leastAlongEdges(
  { repeat, params }: Pick<PlanTools<PlainParams>, "repeat" | "params">,
  edges: Keyed<number, readonly Edge[]>,
  start: Keyed<number, number>,
): Keyed<number, number> {
  const first = start.mapValues((value) => ({ value, isNew: value < Number.POSITIVE_INFINITY }));
  return repeat("rounds", first, Number(params["rounds"] ?? 100), (last) => {
    const offers = edges
      .join(
        "edges",
        last.filter(([, { isNew }]) => isNew),
      )
      .flatMap(([, [all, { value }]]) => all.map(({ to, length }) => ({ to, value: value + length })))
      .keyBy("to", "value")
      .reduce("least", min());
    const next = last
      .join("offers", offers, "left")
      .mapValues(([{ value }, offer = Number.POSITIVE_INFINITY]) => ({
        value: Math.min(value, offer),
        isNew: offer < value,
      }));
    const done = next
      .filter(([, { isNew }]) => isNew)
      .total("changes", count())
      .map((changes) => changes === 0);
    return { next, done };
  }).mapValues(({ value }) => value);
}
