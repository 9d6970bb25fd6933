/**
 * Draws the task stream. To stay smooth with a hundred thousand attempts, it visits only the visible ones,
 * and merges neighbours that share pixels into one bar. So the work depends on the screen's size, not the
 * job's.
 */

import { type StepColor, stepColor } from "./step-colors.js";
import {
  firstEnding,
  type Lane,
  markText,
  niceStep,
  type StreamLayout,
  stateTones,
} from "./stream-layout.js";

export const laneHeight = 22;
export const axisHeight = 24;
export const gutter = 132;
const barHeight = 17;
/** The minimum width of a bar that is labelled with the name of its step. */
const labelWidthMin = 36;
const stripePeriod = 8;
/** The opacity of the other steps while one is highlighted. */
const dimmedAlpha = 0.15;

export interface StreamView {
  /** The time at the left edge. */
  fromMs: number;
  msPerPixel: number;
  /** The vertical scroll offset in pixels. */
  top: number;
  width: number;
  height: number;
}

export interface StreamPalette {
  /** The colours, indexed by the values in `StreamLayout.tone`. */
  readonly tones: readonly StepColor[];
  readonly text: string;
  readonly muted: string;
  readonly line: string;
  readonly band: string;
  readonly back: string;
  readonly font: string;
}

export function paletteOf(element: Element, steps: number): StreamPalette {
  const style = getComputedStyle(element);
  const color = (name: string): string => style.getPropertyValue(name).trim();
  return {
    tones: [
      ...Array.from({ length: steps }, (_, step) => stepColor(step)),
      ...stateTones.map((tone) => ({ fill: color(`--tone-${tone}`), text: color("--on-tone") })),
    ],
    text: color("--text"),
    muted: color("--muted"),
    line: color("--line"),
    band: color("--band"),
    back: color("--panel"),
    font: style.fontFamily,
  };
}

interface Marked {
  readonly row: number | undefined;
  /** The step that is highlighted. */
  readonly step: number | undefined;
  readonly nowMs: number;
}

export function paintStream(
  canvas: CanvasRenderingContext2D,
  layout: StreamLayout,
  view: StreamView,
  palette: StreamPalette,
  marked: Marked,
): void {
  canvas.fillStyle = palette.back;
  canvas.fillRect(0, 0, view.width, view.height);
  const first = Math.max(0, Math.floor(view.top / laneHeight));
  const last = Math.min(layout.lanes.length, Math.ceil((view.top + view.height - axisHeight) / laneHeight));
  paintBands(canvas, layout, view, palette, first, last);
  paintAxis(canvas, layout, view, palette);
  canvas.save();
  canvas.beginPath();
  canvas.rect(gutter, axisHeight, view.width - gutter, view.height - axisHeight);
  canvas.clip();
  for (let lane = first; lane < last; lane++) {
    const y = axisHeight + lane * laneHeight - view.top + (laneHeight - barHeight) / 2;
    paintLane(canvas, layout, layout.lanes[lane]!, view, palette, { ...marked, y });
  }
  canvas.restore();
  if (marked.row !== undefined) paintMark(canvas, layout, view, palette, marked.row, marked.nowMs);
  paintLabels(canvas, layout, view, palette, first, last);
}

function paintLane(
  canvas: CanvasRenderingContext2D,
  { start, end, tone, step, stepNames }: StreamLayout,
  lane: Lane,
  view: StreamView,
  palette: StreamPalette,
  { y, nowMs, step: highlighted }: Marked & { readonly y: number },
): void {
  const rightMs = view.fromMs + (view.width - gutter) * view.msPerPixel;
  let from = -1;
  let to = -1;
  let color = -1;
  let last = -1;
  const flush = (): void => {
    const { fill, text } = palette.tones[color] ?? {};
    if (fill === undefined || text === undefined) return;
    const left = Math.max(gutter, from);
    const width = Math.max(1, Math.min(to, view.width) - left);
    canvas.globalAlpha = (highlighted ?? step[last]) === step[last] ? 1 : dimmedAlpha;
    canvas.fillStyle = fill;
    canvas.fillRect(left, y, width, barHeight);
    if (end[last] === Number.POSITIVE_INFINITY) paintStripes(canvas, left, y, width);
    const name = stepNames[step[last]!] ?? "";
    if (width >= labelWidthMin && canvas.measureText(name).width + 8 <= width) {
      canvas.fillStyle = text;
      canvas.fillText(name, left + 4, y + barHeight / 2 + 0.5);
    }
    canvas.globalAlpha = 1;
  };
  for (let i = firstEnding(lane, end, view.fromMs); i < lane.rows.length; i++) {
    const row = lane.rows[i]!;
    const startMs = start[row]!;
    if (startMs > rightMs) break;
    const x0 = gutter + (startMs - view.fromMs) / view.msPerPixel;
    const x1 = gutter + (Math.min(end[row]!, nowMs) - view.fromMs) / view.msPerPixel;
    // A hairline between neighbours, where there is room for it.
    const right = x1 - x0 > 3 ? x1 - 0.75 : x1;
    if (tone[row] === color && x0 - to < 0.5 && end[row] !== Number.POSITIVE_INFINITY)
      to = Math.max(to, right);
    else if (x1 - x0 < 1 && x0 - from < 1 && color >= 0) {
      // If several attempts share a pixel, show the failed one.
      color = Math.max(color, tone[row]!);
      to = Math.max(to, right);
    } else {
      flush();
      [from, to, color, last] = [x0, right, tone[row]!, row];
    }
  }
  flush();
}

function paintStripes(canvas: CanvasRenderingContext2D, left: number, y: number, width: number): void {
  canvas.save();
  canvas.beginPath();
  canvas.rect(left, y, width, barHeight);
  canvas.clip();
  canvas.beginPath();
  for (let x = left - barHeight; x < left + width; x += stripePeriod) {
    canvas.moveTo(x, y + barHeight + 1);
    canvas.lineTo(x + barHeight, y - 1);
  }
  canvas.strokeStyle = "rgb(255 255 255 / 0.35)";
  canvas.lineWidth = stripePeriod / 3;
  canvas.stroke();
  canvas.restore();
}

function paintBands(
  canvas: CanvasRenderingContext2D,
  { lanes }: StreamLayout,
  view: StreamView,
  palette: StreamPalette,
  first: number,
  last: number,
): void {
  let isOdd = false;
  for (let lane = 0; lane < last; lane++) {
    if (lanes[lane]?.worker !== lanes[lane - 1]?.worker) isOdd = !isOdd;
    if (lane < first || !isOdd) continue;
    canvas.fillStyle = palette.band;
    canvas.fillRect(0, axisHeight + lane * laneHeight - view.top, view.width, laneHeight);
  }
}

function paintAxis(
  canvas: CanvasRenderingContext2D,
  layout: StreamLayout,
  view: StreamView,
  palette: StreamPalette,
): void {
  const span = (view.width - gutter) * view.msPerPixel;
  const step = niceStep(span, (view.width - gutter) / 90);
  const begin = Math.ceil((view.fromMs - layout.fromMs) / step) * step;
  canvas.font = `11px ${palette.font}`;
  canvas.textBaseline = "middle";
  canvas.textAlign = "left";
  for (let ms = begin; ms <= view.fromMs - layout.fromMs + span; ms += step) {
    const x = Math.round(gutter + (ms + layout.fromMs - view.fromMs) / view.msPerPixel) + 0.5;
    canvas.fillStyle = palette.line;
    canvas.fillRect(x - 0.5, axisHeight - 6, 1, view.height);
    canvas.fillStyle = palette.muted;
    canvas.fillText(ms < 0 ? "" : markText(ms, step), x + 4, axisHeight / 2);
  }
}

/** Draws the lanes' labels on top of the bars. */
function paintLabels(
  canvas: CanvasRenderingContext2D,
  { lanes }: StreamLayout,
  view: StreamView,
  palette: StreamPalette,
  first: number,
  last: number,
): void {
  canvas.font = `11px ${palette.font}`;
  canvas.textBaseline = "middle";
  canvas.fillStyle = palette.back;
  canvas.fillRect(0, 0, gutter - 6, axisHeight);
  for (let lane = first; lane < last; lane++) {
    const { worker = "", slot = 0 } = lanes[lane] ?? {};
    const y = axisHeight + lane * laneHeight - view.top + laneHeight / 2;
    if (y < axisHeight) continue;
    canvas.textAlign = "right";
    canvas.fillStyle = palette.muted;
    canvas.fillText(String(slot), gutter - 10, y);
    if (lane > first && lanes[lane - 1]?.worker === worker) continue;
    canvas.textAlign = "left";
    canvas.fillStyle = palette.text;
    canvas.fillText(worker, 8, y, gutter - 40);
  }
}

function paintMark(
  canvas: CanvasRenderingContext2D,
  layout: StreamLayout,
  view: StreamView,
  palette: StreamPalette,
  row: number,
  nowMs: number,
): void {
  const lane = layout.lanes.findIndex(({ rows }) => rows.includes(row));
  if (lane < 0) return;
  const x0 = gutter + (layout.start[row]! - view.fromMs) / view.msPerPixel;
  const x1 = gutter + (Math.min(layout.end[row]!, nowMs) - view.fromMs) / view.msPerPixel;
  const y = axisHeight + lane * laneHeight - view.top + (laneHeight - barHeight) / 2;
  canvas.strokeStyle = palette.text;
  canvas.lineWidth = 1.5;
  canvas.strokeRect(
    Math.max(gutter, x0) - 1,
    y - 1,
    Math.max(2, x1 - Math.max(gutter, x0)) + 2,
    barHeight + 2,
  );
}
