/** Delivers the joined pairs of one partition of two shuffles. */

import { aggregationOf } from "../aggregate/aggregation.js";
import { KeyCheck } from "../checks/key-check.js";
import { GroupStream } from "../group/group-stream.js";
import {
  JoinedGroups,
  type JoinOptions,
  type JoinSide,
  type Remainder,
  type TakeJoined,
} from "../join/joined-groups.js";
import { PartitionFeed } from "./partition-feed.js";

export class JoinFeed extends PartitionFeed {
  async run(): Promise<void> {
    const { segments, others = [], workDir, program } = this.options;
    const { kind, step, folds } = program.join!;
    const sides: JoinSide[] = [];
    for (const [index, slices] of [segments, others].entries()) {
      const fold = folds[index];
      const { stream } = await this.openSide(slices, { reduce: fold?.shuffle.reduce }, 2);
      const groups = new GroupStream(stream);
      sides.push({
        groups,
        fold: fold && {
          fold: aggregationOf(fold.shuffle).groupFold(this.attempt),
          finish: fold.open(this.attempt),
        },
      });
    }
    const heldBytesMax = this.attempt.memory.reserve("joinedKey").bytes;
    const keys = new KeyCheck(this.attempt.observer, step, "join");
    const joined = new JoinedGroups(sides[0]!, sides[1]!, {
      kind,
      keys,
      workDir,
      heldBytesMax,
      takeCandidates: this.#candidateTaker(),
    });
    this.use(joined);
    const take = this.#tried(this.chain.take!);
    const takeShared = this.#tried(this.chain.takeShared ?? this.chain.take!);
    await this.eachGroup(joined, () => {
      const remainder = joined.give(take, takeShared);
      return remainder && this.#finishKey(remainder);
    });
  }

  /** If the job skips bad records, an error skips a left row with all its matches, because those cannot be determined. */
  #candidateTaker(): JoinOptions["takeCandidates"] {
    const take = this.chain.takeCandidates;
    return (
      take &&
      ((left, rights) => {
        if (this.tried === undefined) take(left, rights);
        else this.tried.row(() => take(left, rights), [left, undefined]);
      })
    );
  }

  async #finishKey(first: Remainder): Promise<void> {
    for (let next = first; next !== undefined; next = next()) await this.attempt.pace.restWhenDue();
  }

  /** If the job skips bad records, wraps `take` so that an error skips only the joined row that caused it. */
  #tried(take: TakeJoined): TakeJoined {
    const { tried } = this;
    return tried === undefined ? take : (key, pair) => tried.row(() => take(key, pair), pair);
  }
}
