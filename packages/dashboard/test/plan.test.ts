import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { layOutGraph } from "../src/charts/graph-layout.js";
import { joinBox, joinTop, layOutPlan, stepBox } from "../src/charts/plan-layout.js";
import { stepColor } from "../src/charts/step-colors.js";
import { foldPlan, loopProgress, stageInRound } from "../src/parts/plan-steps.js";

/** A stage is its name, the stages whose rows it reads, and those whose values it reads. */
function planOf(...stages: [name: string, rows?: number[], values?: number[]][]) {
  return stages.map(([name, rows = [], values = []], id) => ({
    id,
    name,
    kind: "reduce" as const,
    input: {
      type: "exchanges" as const,
      tasks: "partitions" as const,
      reads: rows.map((stage) => ({ from: [{ stage, exchange: 0 }] })),
    },
    output: { type: "sink" as const },
    after: [...rows, ...values],
  }));
}

const looping = foldPlan(
  planOf(
    ["in"],
    ["n", [0]],
    ["in", [], [1]],
    ["l/a#1", [2]],
    ["l/b#1", [3], [1]],
    ["in", [], [4]],
    ["l/a#2", [5]],
    ["l/b#2", [6], [1]],
    ["in", [], [7]],
    ["l/a#3", [8]],
    ["l/b#3", [9], [1]],
    ["l/last", [4, 7, 10]],
  ),
);

describe("the steps of a plan", () => {
  it("have each step of a loop once, and no name twice", () => {
    const told = looping.steps.map(({ fullName, stages, sources }) => {
      const from = [...sources].map(([step, isSide]) => `${isSide ? "value of " : ""}${step.name}`);
      return `${fullName}: ${stages} from ${from.join(", ")}`;
    });
    expect(told).toEqual([
      "in: 0 from ",
      "n: 1 from in",
      "in (pass 2): 2 from value of n",
      "l/a: 3,6,9 from in (pass 2), in (read again)",
      "l/b: 4,7,10 from a, value of n",
      "l/in (read again): 5,8 from ",
      "l/last: 11 from b",
    ]);
  });

  it("fold a loop within a loop into the outer one", () => {
    const { loops } = foldPlan(
      planOf(["l/m#1/a#1"], ["l/m#1/a#2", [0]], ["l/m#2/a#1", [1]], ["pass#1", [2]]),
    );
    expect(loops.map(({ name, rounds, steps }) => [name, rounds, steps.map((step) => step.name)])).toEqual([
      ["l", 2, ["m/a"]],
    ]);
  });

  it("tell the round of a loop", () => {
    const stagesAt = (running: number, skippedFrom = 99) =>
      looping.stepOf.map((_, id) => ({
        id,
        startedMs: id <= running ? 1 : null,
        finishedMs: id < running ? 2 : null,
        ...(id >= skippedFrom && { isSkipped: true }),
      })) as never;
    const textAt = (stages: never) => loopProgress(looping.loops[0]!, looping, stages).text;
    expect([1, 4, 6, 12].map((running) => textAt(stagesAt(running)))).toEqual([
      "not started, 3 rounds",
      "round 1 of 3",
      "round 2 of 3",
      "round 3 of 3",
    ]);
    expect(textAt(stagesAt(12, 8))).toBe("ended after round 2 of 3");
    expect(stageInRound(looping.stepOf[4]!, 2, looping, stagesAt(6))).toBe(7);
  });

  it("never share a colour", () => {
    expect(new Set(Array.from({ length: 1_000 }, (_, step) => stepColor(step).fill)).size).toBe(1_000);
  });
});

/** Adds broadcast joins to a stage. Each is its name and the stage that writes its table. */
function withJoins(stage: ReturnType<typeof planOf>[number], ...joins: [name: string, table: number][]) {
  const ids = joins.map((_, index) => 10 + index);
  return {
    ...stage,
    within: [{ name: "order by x", step: 9 }, ...joins.map(([name], index) => ({ name, step: ids[index]! }))],
    values: joins.map(([, table]) => ({ from: [{ stage: table, exchange: 0 }] })),
    steps: {
      head: 0,
      exchanges: [],
      outputs: [],
      values: ids,
      broadcasts: ids.map((step) => ({ step, side: 1 })),
    },
  };
}

describe("the broadcast joins of a plan", () => {
  it("each have a box, at which the arrow from its table ends, without crossings", () => {
    const plan = planOf(["a"], ["b"], ["c"], ["sum", [0], [1, 2]]);
    const folded = foldPlan(plan.with(3, withJoins(plan[3]!, ["join c", 2], ["join b", 1])));
    const sum = folded.steps[3]!;
    expect([...sum.joins.keys()]).toEqual(["join c", "join b"]);
    const { boxes, arrows } = layOutPlan(folded);
    const drawn = arrows
      .toSorted((a, b) => a.points[0]!.y - b.points[0]!.y)
      .map(({ points, isSide }) => [
        folded.steps.find((step) => Math.abs(boxes.get(step)!.y + stepBox.height / 2 - points[0]!.y) < 1)
          ?.name,
        isSide,
        Math.round(points.at(-1)!.y - boxes.get(sum)!.y),
      ]);
    expect(drawn).toEqual([
      ["a", false, stepBox.height / 2],
      ["c", true, joinTop(0) + joinBox.height / 2],
      ["b", true, joinTop(1) + joinBox.height / 2],
    ]);
  });

  it("have one box for all rounds of a loop", () => {
    const plan = planOf(["t"], ["in", [], [0]], ["l/a#1", [1], [0]], ["l/a#2", [2], [0]]);
    const { steps } = foldPlan([
      plan[0]!,
      withJoins(plan[1]!, ["m/look up#1", 0], ["m/look up#2", 0]),
      withJoins(plan[2]!, ["l/add#1", 0]),
      withJoins(plan[3]!, ["l/add#2", 0]),
    ]);
    expect(steps.map(({ joins }) => [...joins.keys()])).toEqual([[], ["m/look up"], ["add"]]);
  });
});

describe("the drawing of a plan", () => {
  it("has the steps of a loop inside its frame, and all others outside", () => {
    const { boxes, frames } = layOutPlan(looping);
    const [frame] = frames.values();
    const inside = [...boxes].filter(
      ([, { x, y }]) =>
        x + stepBox.width > frame!.x &&
        x < frame!.x + frame!.width &&
        y + stepBox.height > frame!.y &&
        y < frame!.y + frame!.height,
    );
    expect(inside.map(([step]) => step)).toEqual(looping.loops[0]?.steps);
  });

  it("leads every arrow to the right, from its source to its reader, and through no box", async () => {
    const size = fc.record({
      width: fc.integer({ min: 20, max: 400 }),
      height: fc.integer({ min: 20, max: 200 }),
    });
    const pairs = fc.array(fc.tuple(fc.nat(), fc.nat()), { maxLength: 25 });
    await fc.assert(
      fc.property(fc.array(size, { minLength: 1, maxLength: 12 }), pairs, (sizes, given) => {
        const edges = given
          .map(([a, b]) => ({ from: a % sizes.length, to: b % sizes.length }))
          .filter(({ from, to }) => from < to);
        const { corners, routes, width, height } = layOutGraph(sizes, edges);
        const boxes = corners.map(({ x, y }, i) => ({
          x,
          y,
          right: x + sizes[i]!.width,
          bottom: y + sizes[i]!.height,
        }));
        const overlapping = (x: number, y: number, right: number, bottom: number) =>
          boxes.filter((box) => box.x < right && x < box.right && box.y < bottom && y < box.bottom);
        for (const box of boxes) {
          expect(overlapping(box.x, box.y, box.right, box.bottom)).toEqual([box]);
          expect(Math.min(box.x, box.y, width - box.right, height - box.bottom)).toBeGreaterThan(-1e-6);
        }
        expect(routes).toHaveLength(edges.length);
        for (const { edge, points } of routes) {
          expect([points[0]?.x, points.at(-1)?.x]).toEqual([boxes[edge.from]?.right, boxes[edge.to]?.x]);
          for (const [i, { x, y }] of points.slice(1).entries()) {
            const last = points[i]!;
            expect(x).toBeGreaterThanOrEqual(last.x);
            expect(overlapping(last.x, Math.min(y, last.y), x, Math.max(y, last.y))).toEqual([]);
          }
        }
      }),
    );
  });

  it("has no crossings in a tree of joins", () => {
    const edges = [4, 5, 4, 5, 6, 6].map((to, from) => ({ from, to }));
    const { corners } = layOutGraph(
      Array.from({ length: 7 }, () => stepBox),
      edges,
    );
    const readers = [0, 1, 2, 3]
      .sort((a, b) => corners[a]!.y - corners[b]!.y)
      .map((from) => corners[edges[from]!.to]!.y);
    expect(readers).toEqual(readers.toSorted((a, b) => a - b));
  });
});
