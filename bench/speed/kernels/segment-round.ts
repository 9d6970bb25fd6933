import { rmSync } from "node:fs";
import { join } from "node:path";
import type * as Dataflow from "../../../packages/dataflow/dist/index.js";
import { dataflow } from "./dataflow-classes.js";
import type { Round } from "./kernel-work.js";

type Writer = InstanceType<typeof dataflow.SegmentWriter>;
type Gatherer = InstanceType<typeof dataflow.BlockGatherer>;

export interface SegmentRound {
  readonly dir: string;
  readonly partitions: number;
  readonly gatherer: Gatherer | undefined;
  write(writer: Writer): void;
}

/** A round that writes a segment, whose digest is the answer. */
export function segmentRound({ dir, partitions, gatherer, write }: SegmentRound): Round {
  let written: Dataflow.SegmentSummary;
  return {
    run() {
      const options = { partitions, gatherer, compression: "none", isDigested: true } as const;
      const writer = new dataflow.SegmentWriter(join(dir, "segment"), options);
      write(writer);
      written = writer.finish();
    },
    answer() {
      rmSync(written.path);
      return written.digest;
    },
  };
}
