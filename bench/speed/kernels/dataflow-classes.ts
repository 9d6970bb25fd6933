/** The classes of `dataflow` that kernels serve, as they are compiled: its barrel keeps most of them to itself. */

import type * as KeyEncoders from "../../../packages/dataflow/dist/codec/key-encoder.js";
import type * as ValueEncoders from "../../../packages/dataflow/dist/codec/value-encoder.js";
import type * as RecordBuffers from "../../../packages/dataflow/dist/collect/record-buffer.js";
import type * as ShortKeyLists from "../../../packages/dataflow/dist/collect/short-keys.js";
import type * as TextNumberers from "../../../packages/dataflow/dist/collect/text-numberer.js";
import type * as Accumulating from "../../../packages/dataflow/dist/fold/accumulators.js";
import type * as Combining from "../../../packages/dataflow/dist/fold/combine-groups.js";
import type * as Folding from "../../../packages/dataflow/dist/fold/fold-group.js";
import type * as HashAggregations from "../../../packages/dataflow/dist/fold/hash-aggregation.js";
import type * as GroupStreams from "../../../packages/dataflow/dist/group/group-stream.js";
import type * as PartitionChoosers from "../../../packages/dataflow/dist/group/partition-chooser.js";
import type * as NumericTables from "../../../packages/dataflow/dist/hash/numeric-table.js";
import type * as SortedTables from "../../../packages/dataflow/dist/hash/sorted-entries.js";
import type * as Barrel from "../../../packages/dataflow/dist/index.js";
import type * as Kernels from "../../../packages/dataflow/dist/kernel/kernel.js";
import type * as PartitionMerges from "../../../packages/dataflow/dist/merge/partition-merge.js";
import type * as BlockGatherers from "../../../packages/dataflow/dist/segment/block-gatherer.js";
import type * as SegmentWriters from "../../../packages/dataflow/dist/segment/segment-writer.js";

export type Dataflow = typeof Barrel &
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
  "index",
  "segment/block-gatherer",
  "fold/accumulators",
  "fold/combine-groups",
  "fold/fold-group",
  "fold/hash-aggregation",
  "group/group-stream",
  "kernel/kernel",
  "codec/key-encoder",
  "hash/numeric-table",
  "group/partition-chooser",
  "merge/partition-merge",
  "collect/record-buffer",
  "segment/segment-writer",
  "collect/short-keys",
  "hash/sorted-entries",
  "collect/text-numberer",
  "codec/value-encoder",
];

const folder = new URL("../../../../packages/dataflow/dist/", import.meta.url);
const modules = await Promise.all(files.map((file) => import(new URL(`${file}.js`, folder).href)));

export const dataflow: Dataflow = Object.assign({}, ...modules);
