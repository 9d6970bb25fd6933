/** Describes a quarantined worker, which gets no tasks. */
import { quarantineText } from "@fanfold/history";
import type { ClusterSummary } from "fanfold";
import { durationText } from "./figures.js";

type Worker = Pick<ClusterSummary["workers"][number], "workerId" | "quarantine" | "problem">;

/** Formats the remaining time of a quarantine. */
export function remainingText({ untilMs }: { readonly untilMs: number }, nowMs: number = Date.now()): string {
  return durationText(Math.max(0, untilMs - nowMs));
}

/** Describes a worker's quarantine in one line. Returns no line if the worker is not quarantined. */
export function quarantineLine(worker: Worker): string[] {
  return quarantineText(worker, Date.now(), { duration: durationText });
}
