/** The visible part of the task stream, which the mouse, wheel and keys move. Pure. */
import { gutter, type StreamView } from "./stream-painter.js";

/** The maximum zoom: one microsecond per pixel. */
const msPerPixelMin = 0.001;
/** The factor by which the time axis is extended, to leave room for a stream that still grows. */
const slack = 1.02;

/** Returns the view that shows the whole stream. */
export function fitted(view: StreamView, fromMs: number, toMs: number): StreamView {
  const width = Math.max(1, view.width - gutter);
  const span = Math.max(1, toMs - fromMs) * slack;
  return { ...view, fromMs, msPerPixel: span / width };
}

/** Zooms in (`factor` below 1) or out, keeping the point at `x` fixed. */
export function zoomed(view: StreamView, factor: number, x: number, spanMaxMs: number): StreamView {
  const width = Math.max(1, view.width - gutter);
  const most = (spanMaxMs * 1.5) / width;
  const msPerPixel = Math.min(most, Math.max(msPerPixelMin, view.msPerPixel * factor));
  const at = Math.max(0, x - gutter);
  return { ...view, msPerPixel, fromMs: view.fromMs + at * (view.msPerPixel - msPerPixel) };
}

export function moved(view: StreamView, pixels: number): StreamView {
  return { ...view, fromMs: view.fromMs + pixels * view.msPerPixel };
}
