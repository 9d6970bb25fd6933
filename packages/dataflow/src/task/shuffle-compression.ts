/** Decides whether a task compresses a segment that stays on its machine, where compression saves only disk space. */
import { diskOf } from "@fanfold/records";
import type { AttemptSettings } from "../attempt-settings.js";
import type { Compression } from "../segment/segment-writer.js";
import type { Partitioning } from "./attempt-options.js";

/** A smaller shuffle is not worth a tenth more CPU time, unless its disk is small too. */
const plainBytesMax = 256 * 2 ** 20;
/** A plan may have several shuffles on the disk at once. */
const plainShareMax = 1 / 8;

export type CompressionOptions = Pick<AttemptSettings, "workDir" | "taskIndex"> &
  Pick<Partial<Partitioning>, "compression" | "tasks" | "partitions">;

/**
 * Returns the compression of a segment with this many bytes, assuming that the stage's other tasks write as much.
 * It applies to the whole segment, because the sizes of its partitions are compared with each other.
 */
export function compressionOf(options: CompressionOptions, bytes: number): Compression {
  const { compression = "auto", tasks, taskIndex, partitions = 1, workDir } = options;
  if (compression !== "ifLarge") return compression;
  // Only the tasks of a pipeline are told their number.
  const stageBytes = bytes * (tasks ?? Math.max(taskIndex + 1, partitions));
  if (stageBytes > plainBytesMax) return "auto";
  return stageBytes > plainShareMax * (diskOf(workDir).freeBytes ?? Infinity) ? "auto" : "none";
}
