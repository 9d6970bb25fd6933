/** Draws the plan of a job from left to right: a box per step and broadcast join, an arrow per shuffle or side value, a frame per loop. */
import type { JobSummary, StageSummary } from "@fanfold/scheduler";
import { useSignal } from "@preact/signals";
import type { CSSProperties, JSX } from "preact";
import { useEffect, useMemo, useRef } from "preact/hooks";
import { countText, shortCount } from "../figures.js";
import { type FoldedPlan, hasBegun, loopProgress, type Step, stageInRound } from "../parts/plan-steps.js";
import { hrefOf } from "../place.js";
import type { Point, Size } from "./graph-layout.js";
import { type Arrow, framePadding, joinBox, joinTop, layOutPlan, stepBox } from "./plan-layout.js";
import { stepColor } from "./step-colors.js";

/** A plan that is too wide shrinks to this scale at most, and then scrolls. */
const scaleMin = 0.76;

interface PlanGraphProps {
  readonly job: JobSummary;
  readonly folded: FoldedPlan;
  /** For each skewed stage: the ratio of its slowest task's duration to the median. */
  readonly skews: ReadonlyMap<number, number>;
}

export function PlanGraph({ job, folded, skews }: PlanGraphProps): JSX.Element {
  const frame = useRef<HTMLDivElement>(null);
  const room = useSignal(Number.POSITIVE_INFINITY);
  useEffect(() => {
    const observer = new ResizeObserver(([entry]) => {
      if (entry !== undefined) room.value = entry.contentRect.width;
    });
    if (frame.current !== null) observer.observe(frame.current);
    return () => observer.disconnect();
  }, []);
  const { width, height, boxes, frames, arrows } = useMemo(() => layOutPlan(folded), [folded]);
  const scale = Math.max(scaleMin, Math.min(1, room.value / width));
  const progress = new Map(folded.loops.map((loop) => [loop, loopProgress(loop, folded, job.stages)]));
  const isCut = width * scale > room.value + 1;
  useEffect(() => showActive(frame.current), [isCut]);
  return (
    <div class="plan">
      <div class="plan-scroll" ref={frame}>
        <div style={sized({ width: width * scale, height: height * scale })} class="plan-size">
          <div class="plan-canvas" style={{ ...sized({ width, height }), transform: `scale(${scale})` }}>
            {[...frames].map(([loop, place]) => (
              <section key={loop.name} class="loop" style={placed(place)} aria-label={`Loop ${loop.name}`}>
                <p>
                  <b>{loop.name}</b> <span>{progress.get(loop)?.text}</span>
                </p>
              </section>
            ))}
            <Arrows arrows={arrows} frames={[...frames.values()]} size={{ width, height }} />
            {folded.steps.map((step) => {
              const round = (step.loop && progress.get(step.loop)?.round) ?? 0;
              const id = stageInRound(step, round, folded, job.stages);
              const isLater = folded.roundOf[id]! > Math.max(1, round) && job.stages[id]?.isSkipped !== true;
              return (
                <StepBox
                  key={step.id}
                  job={job}
                  step={step}
                  stageId={id}
                  dueRound={isLater ? folded.roundOf[id] : undefined}
                  skew={skews.get(id)}
                  at={boxes.get(step)!}
                />
              );
            })}
          </div>
        </div>
      </div>
      {isCut && <p class="note">Scroll sideways for the rest of the plan.</p>}
    </div>
  );
}

/** Scrolls to the step that runs or has failed; within a loop, to the loop's title. */
function showActive(frame: HTMLElement | null): void {
  const active = frame?.querySelector(".step-box.busy, .step-box.failed")?.getBoundingClientRect();
  if (frame === null || active === undefined) return;
  const loops = [...frame.querySelectorAll(".loop")].map((loop) => loop.getBoundingClientRect());
  const { left, right } =
    loops.find((loop) => loop.left <= active.left && active.right <= loop.right) ?? active;
  const own = frame.getBoundingClientRect();
  frame.scrollLeft += left - own.left - Math.max(16, (own.width - (right - left)) / 2);
}

function sized({ width, height }: Size): CSSProperties {
  return { width: `${width}px`, height: `${height}px` };
}

function placed(box: Point & Size): CSSProperties {
  return { left: `${box.x}px`, top: `${box.y}px`, ...sized(box) };
}

function Arrows(props: {
  readonly arrows: readonly Arrow[];
  readonly frames: readonly (Point & Size)[];
  readonly size: Size;
}): JSX.Element {
  return (
    <svg {...props.size} aria-hidden="true">
      <marker
        id="arrowhead"
        markerWidth="7"
        markerHeight="8"
        refX="1"
        refY="4"
        markerUnits="userSpaceOnUse"
        orient="auto"
      >
        <path d="M0 0L7 4L0 8z" />
      </marker>
      {props.arrows.map(({ points, isSide }, i) => (
        <path key={i} class={isSide ? "edge side-value" : "edge"} d={pathThrough(points)} />
      ))}
      {props.frames.map(({ x, y, width, height }) => {
        const [left, right] = [x + 9, x + width - 9];
        const [middle, bottom] = [y + height / 2, y + height - framePadding.bottom / 2];
        const d = `M${x + width - framePadding.side} ${middle}H${right - 6}q6 0 6 6V${bottom - 6}q0 6 -6 6H${left + 6}q-6 0 -6 -6V${middle + 6}q0 -6 6 -6h3`;
        return (
          <g key={`${x} ${y}`}>
            <path class="edge" d={d} />
            <text x={x + width / 2} y={bottom + 4}>
              next round
            </text>
          </g>
        );
      })}
    </svg>
  );
}

const arrowheadLength = 6;

function pathThrough(given: readonly Point[]): string {
  const end = given.at(-1)!.x - arrowheadLength;
  const points = given.map(({ x, y }) => ({ x: Math.min(x, end), y }));
  const parts = points.map(({ x, y }, i) => {
    const last = points[i - 1];
    if (last === undefined) return `M${x} ${y}`;
    if (i % 2 === 1) return x === last.x ? "" : `H${x}`;
    const middle = (last.x + x) / 2;
    return `C${middle} ${last.y} ${middle} ${y} ${x} ${y}`;
  });
  return parts.join("");
}

/** The `margin-top` of `.join-box`. */
const joinGap = 6;

function StepBox(props: {
  readonly job: JobSummary;
  readonly step: Step;
  readonly stageId: number;
  /** Set if the step first runs in a later round than the current one. */
  readonly dueRound: number | undefined;
  readonly skew: number | undefined;
  readonly at: Point;
}): JSX.Element {
  const { job, step, stageId, dueRound, skew, at } = props;
  const stage = job.stages[stageId];
  const within = stage?.within === undefined ? "" : `\nAlso runs: ${stage.within.join("; ")}`;
  const size = { width: stepBox.width, height: joinTop(step.joins.size) };
  return (
    <a
      href={hrefOf(["jobs", job.id, "stages", stageId])}
      class={`step-box ${toneOf(stage)}`}
      style={{ ...placed({ ...at, ...size }), "--step": stepColor(step.id).fill }}
      title={`${step.fullName}${within}`}
    >
      <b>{withSignsKept(step.name)}</b> <span>{tasksText(stage)}</span>{" "}
      {dueRound === undefined ? <Detail stage={stage} skew={skew} /> : <span>in round {dueRound}</span>}
      <span class="meter">
        <span style={{ width: `${100 * (stage?.share ?? 0)}%` }} />
      </span>
      {[...step.joins.keys()].map((name) => (
        <span
          key={name}
          class="join-box"
          style={{ height: `${joinBox.height - joinGap}px` }}
          title={`${name}: a broadcast join in the tasks of ${step.fullName}`}
        >
          <b>{name}</b> <span>broadcast</span>
        </span>
      ))}
    </a>
  );
}

/**
 * Splits a step's name for display, so that no line breaks between a descending field of `orderBy` and its
 * minus sign.
 */
function withSignsKept(name: string): (string | JSX.Element)[] {
  return name.split(/(?<= )(-\S+)/).map((part, i) => (i % 2 === 0 ? part : <span key={i}>{part}</span>));
}

function tasksText(stage: StageSummary | undefined): string {
  if (stage?.isSkipped) return "skipped";
  if (stage === undefined) return "not planned yet";
  return `${countText(stage.done)} / ${countText(stage.tasks)} tasks`;
}

function Detail({
  stage,
  skew,
}: {
  readonly stage: StageSummary | undefined;
  readonly skew: number | undefined;
}): JSX.Element | null {
  if (!hasBegun(stage)) return null;
  if (stage.failed > 0) return <span class="bad">{countText(stage.failed)} failed</span>;
  if (stage.calls !== undefined) return <span>{shortCount(stage.calls.called)} called</span>;
  // Next to reused tasks, every task that runs looks slow.
  if (stage.incremental?.reused) return <span>{shortCount(stage.incremental.reused)} reused</span>;
  if (skew !== undefined) return <span class="skew">skew {skew.toFixed(1)} ×</span>;
  return <span>{stage.recordsIn === 1 ? "1 record" : `${shortCount(stage.recordsIn)} records`}</span>;
}

function toneOf(stage: StageSummary | undefined): string {
  if (!hasBegun(stage)) return "waiting";
  if (stage.finishedMs !== null) return "done";
  if (stage.running > 0) return "busy";
  return stage.failed > 0 ? "failed" : "waiting";
}
