/** `fanfold snapshot`: writes a consistent snapshot of the running cluster to a file. */
import { FanfoldError } from "@fanfold/job";
import { checkClusterSnapshot } from "@fanfold/protocol";
import { CoordinatorClient } from "fanfold/internal";
import { type ClusterOptions, targetOf } from "../connection/target.js";
import { counted } from "../display/figures.js";
import { terminalSafe } from "../display/terminal-safe.js";
import { writeSnapshotFile } from "../files/snapshot-file.js";

export interface SnapshotCommandOptions extends ClusterOptions {
  readonly out: string;
  readonly json: boolean;
  /** Milliseconds. */
  readonly timeout: number;
}

/** The longest time that a coordinator waits for a snapshot. */
const timeoutMsMax = 60_000;

export async function takeSnapshot(options: SnapshotCommandOptions): Promise<void> {
  if (options.timeout > timeoutMsMax)
    throw new FanfoldError("USAGE", `--timeout can be at most ${timeoutMsMax / 1_000}s.`);
  const client = await CoordinatorClient.connect(targetOf(options));
  const startedMs = performance.now();
  try {
    const result = await client.request({ type: "takeSnapshot", timeoutMs: options.timeout });
    if (result.type !== "snapshot")
      throw new FanfoldError("INTERNAL", "Unexpected reply from the coordinator: expected a snapshot.");
    const { takenMs, picture } = result;
    const takenAt = new Date(takenMs).toISOString();
    writeSnapshotFile(options.out, { takenAt, picture });
    const tookMs = Math.round(performance.now() - startedMs);
    const inFlight = picture.parts.flatMap(({ channels }) =>
      channels.flatMap((channel) => channel.inFlight),
    ).length;
    const violations = checkClusterSnapshot(picture).length;
    const summary = {
      out: options.out,
      snapshot: picture.snapshot,
      takenAt,
      tookMs,
      nodes: picture.parts.length,
      inFlight,
      violations,
    };
    if (options.json) process.stdout.write(`${JSON.stringify(summary, null, 2)}\n`);
    else {
      const text = `${options.out}: ${counted(picture.parts.length, "node")}, ${counted(inFlight, "message")} in flight, taken in ${tookMs} ms`;
      process.stdout.write(`${terminalSafe(text)}\n`);
    }
  } finally {
    client.close();
  }
}
