/** Runs one phase of a merge into a table. The table's own code reads the groups, because it awaits files between them. */

import { GroupStream } from "../group/group-stream.js";
import { GroupValues } from "../group/group-values.js";
import type { MergeTask } from "../program/merge-port.js";
import { onDisk } from "../segment/work-area.js";
import { PartitionFeed } from "./partition-feed.js";

export class MergeFeed extends PartitionFeed {
  async run(): Promise<void> {
    const { segments, program, taskIndex, partitions = 1, workDir } = this.options;
    const { merges, memory, pace } = this.attempt;
    const groups = new GroupStream((await this.openSide(segments, {}, 1)).stream);
    this.groups = groups;
    await merges?.run(program.merge!, {
      groups: eachOf(groups),
      emit: this.chain.take!,
      count: (name, rows) => this.attempt.context.counters.add(name, rows),
      index: taskIndex,
      partitions,
      workDir: onDisk(workDir),
      memory,
      rest: () => pace.restWhenDue(),
    });
  }
}

function* eachOf(groups: GroupStream): MergeTask["groups"] {
  while (groups.nextGroup()) yield [groups.keyOfGroup(), new GroupValues(groups)];
}
