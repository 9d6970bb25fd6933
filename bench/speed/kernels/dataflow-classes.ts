/** The classes of `dataflow` and `records` that kernels serve, as they are compiled: the barrels omit many of them. */

import type * as Accumulating from "../../../packages/dataflow/dist/aggregate/accumulators.js";
import type * as Combining from "../../../packages/dataflow/dist/aggregate/combine-groups.js";
import type * as Folding from "../../../packages/dataflow/dist/aggregate/fold-group.js";
import type * as HashAggregations from "../../../packages/dataflow/dist/aggregate/hash-aggregation.js";
import type * as GroupStreams from "../../../packages/dataflow/dist/group/group-stream.js";
import type * as PartitionChoosers from "../../../packages/dataflow/dist/group/partition-chooser.js";
import type * as Barrel from "../../../packages/dataflow/dist/index.js";
import type * as BlockGatherers from "../../../packages/dataflow/dist/segment/block-gatherer.js";
import type * as SegmentWriters from "../../../packages/dataflow/dist/segment/segment-writer.js";
import type * as PartitionMerges from "../../../packages/dataflow/dist/shuffle/partition-merge.js";
import type * as RecordBuffers from "../../../packages/dataflow/dist/shuffle/record-buffer.js";
import type * as ShortKeyLists from "../../../packages/dataflow/dist/shuffle/short-keys.js";
import type * as KeyEncoders from "../../../packages/records/dist/codec/key-encoder.js";
import type * as ValueEncoders from "../../../packages/records/dist/codec/value-encoder.js";
import type * as NumericTables from "../../../packages/records/dist/hash/numeric-table.js";
import type * as SortedTables from "../../../packages/records/dist/hash/sorted-entries.js";
import type * as Records from "../../../packages/records/dist/index.js";
import type * as Kernels from "../../../packages/records/dist/kernel/kernel.js";
import type * as TextNumberers from "../../../packages/records/dist/scan/text-numberer.js";

export type Dataflow = typeof Barrel &
  typeof Records &
  typeof Accumulating &
  typeof BlockGatherers &
  typeof Combining &
  typeof Folding &
  typeof HashAggregations &
  typeof GroupStreams &
  typeof Kernels &
  typeof KeyEncoders &
  typeof NumericTables &
  typeof PartitionChoosers &
  typeof PartitionMerges &
  typeof RecordBuffers &
  typeof SegmentWriters &
  typeof ShortKeyLists &
  typeof SortedTables &
  typeof TextNumberers &
  typeof ValueEncoders;

const files = [
  "records/dist/index",
  "dataflow/dist/index",
  "dataflow/dist/segment/block-gatherer",
  "dataflow/dist/aggregate/accumulators",
  "dataflow/dist/aggregate/combine-groups",
  "dataflow/dist/aggregate/fold-group",
  "dataflow/dist/aggregate/hash-aggregation",
  "dataflow/dist/group/group-stream",
  "records/dist/kernel/kernel",
  "records/dist/codec/key-encoder",
  "records/dist/hash/numeric-table",
  "dataflow/dist/group/partition-chooser",
  "dataflow/dist/shuffle/partition-merge",
  "dataflow/dist/shuffle/record-buffer",
  "dataflow/dist/segment/segment-writer",
  "dataflow/dist/shuffle/short-keys",
  "records/dist/hash/sorted-entries",
  "records/dist/scan/text-numberer",
  "records/dist/codec/value-encoder",
];

const folder = new URL("../../../../packages/", import.meta.url);
const modules = await Promise.all(files.map((file) => import(new URL(`${file}.js`, folder).href)));

export const dataflow: Dataflow = Object.assign({}, ...modules);
