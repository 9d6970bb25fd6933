/** Places the steps of a plan. A loop is laid out by itself, and is then one node among the steps outside it. Pure. */
import type { FoldedPlan, Loop, Step } from "../parts/plan-steps.js";
import { type Edge, type GraphLayout, layOutGraph, type Point, type Size } from "./graph-layout.js";

export const stepBox: Size = { width: 128, height: 106 };
/** The boxes of a step's broadcast joins are stacked below its own box, because they run in its tasks. */
export const joinBox: Size = { width: stepBox.width, height: 74 };
/** The room between a loop's frame and its steps: for the title above, and for the arrow to the next round around and below. */
export const framePadding = { top: 36, side: 26, bottom: 36 } as const;

export interface Arrow {
  readonly points: readonly Point[];
  /** Whether the arrow carries only a side value or a broadcast table. */
  readonly isSide: boolean;
}

export interface PlanLayout extends Size {
  readonly boxes: ReadonlyMap<Step, Point>;
  readonly frames: ReadonlyMap<Loop, Point & Size>;
  readonly arrows: readonly Arrow[];
}

interface PlanEdge extends Edge {
  readonly isSide: boolean;
}

export function layOutPlan({ steps, loops }: FoldedPlan): PlanLayout {
  const inners = new Map(
    loops.map((loop) => {
      const nodeOf = (step: Step): number => loop.steps.indexOf(step);
      return [loop, layOutGraph(loop.steps.map(sizeOf), edgesOf(loop.steps, nodeOf, loop))];
    }),
  );
  const nodes = [...new Set(steps.map((step) => step.loop ?? step))];
  const sizes = nodes.map((node) => ("rounds" in node ? framed(inners.get(node)!) : sizeOf(node)));
  const outer = layOutGraph(
    sizes,
    edgesOf(steps, (step) => nodes.indexOf(step.loop ?? step), undefined),
  );
  const boxes = new Map<Step, Point>();
  const frames = new Map<Loop, Point & Size>();
  const arrows = arrowsOf(outer, { x: 0, y: 0 });
  for (const [i, node] of nodes.entries()) {
    const corner = outer.corners[i]!;
    if (!("rounds" in node)) {
      boxes.set(node, corner);
      continue;
    }
    const [inner, size] = [inners.get(node)!, sizes[i]!];
    const origin = { x: corner.x + (size.width - inner.width) / 2, y: corner.y + framePadding.top };
    frames.set(node, { ...corner, ...size });
    for (const [at, step] of node.steps.entries()) boxes.set(step, shifted(inner.corners[at]!, origin));
    arrows.push(...arrowsOf(inner, origin));
  }
  return { width: outer.width, height: outer.height, boxes, frames, arrows };
}

/** Returns the distance from the top of a step's box to the box of its join with this index. */
export function joinTop(index: number): number {
  return stepBox.height + index * joinBox.height;
}

function sizeOf({ joins }: Step): Size {
  return { width: stepBox.width, height: joinTop(joins.size) };
}

/** The minimum width of a loop's frame, because the title of a loop with one step is wider than the step. */
const frameWidthMin = 280;

function framed({ width, height }: Size): Size {
  const { top, side, bottom } = framePadding;
  return { width: Math.max(frameWidthMin, width + 2 * side), height: height + top + bottom };
}

/**
 * Returns one edge from each node to each box that reads it, in the graph of `loop` or in the outer one. `nodeOf` gives -1 for a step
 * outside the graph.
 */
function edgesOf(steps: readonly Step[], nodeOf: (step: Step) => number, loop: Loop | undefined): PlanEdge[] {
  const edges = new Map<string, PlanEdge>();
  for (const step of steps) {
    const add = (source: Step, isSide: boolean, top: number, { height }: Size): void => {
      const [from, to] = [nodeOf(source), nodeOf(step)];
      if (from < 0 || from === to) return;
      // From outside a loop, edges end at its frame.
      const part = step.loop === loop ? { top, height } : undefined;
      const key = `${from} ${to} ${part?.top}`;
      edges.set(key, { from, to, ...(part && { part }), isSide: isSide && (edges.get(key)?.isSide ?? true) });
    };
    for (const [source, isSide] of step.sources) add(source, isSide, 0, stepBox);
    for (const [index, writers] of [...step.joins.values()].entries())
      for (const writer of writers) add(writer, true, joinTop(index), joinBox);
  }
  return [...edges.values()];
}

function arrowsOf({ routes }: GraphLayout<PlanEdge>, origin: Point): Arrow[] {
  return routes.map(({ edge, points }) => ({
    isSide: edge.isSide,
    points: points.map((point) => shifted(point, origin)),
  }));
}

function shifted(point: Point, by: Point): Point {
  return { x: point.x + by.x, y: point.y + by.y };
}
