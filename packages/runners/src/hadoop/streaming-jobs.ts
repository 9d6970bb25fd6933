/**
 * The stages of a job as jobs of Hadoop Streaming, which have map tasks and then reduce tasks. A stage that reads others runs as reduce
 * tasks. Its map tasks are those of the stages that it reads, or they pass on the blocks that earlier jobs have stored.
 */
import type { EngineStage } from "../engine-plan.js";

export interface StreamingJob {
  /** The stages that run as the map tasks. */
  readonly maps: readonly EngineStage[];
  /** The stages whose stored blocks the map tasks forward. Used if the map tasks run no stage themselves. */
  readonly passes: readonly EngineStage[];
  /** The stage that runs as the reduce tasks. */
  readonly reduces?: EngineStage;
  /** The stage whose blocks later jobs need. */
  readonly stores?: EngineStage;
}

/** Returns the Hadoop jobs, in the order in which they run. */
export function streamingJobs(stages: readonly EngineStage[]): readonly StreamingJob[] {
  const running = stages.filter(({ tasks }) => tasks > 0);
  const sourcesOf = ({ reads }: EngineStage): readonly EngineStage[] =>
    running.filter(({ id }) => reads.some(({ stage }) => stage === id));
  const readersOf = ({ id }: EngineStage): readonly EngineStage[] =>
    running.filter(({ reads }) => reads.some(({ stage }) => stage === id));
  const isOnlyFor = (reader: EngineStage, source: EngineStage): boolean =>
    source.reads.length === 0 && !source.isAwaited && readersOf(source).every(({ id }) => id === reader.id);
  const runsSources = (reader: EngineStage): boolean =>
    sourcesOf(reader).every((source) => isOnlyFor(reader, source));

  return running.flatMap((stage): readonly StreamingJob[] => {
    const readers = readersOf(stage);
    const stores = readers.length > 0 ? { stores: stage } : {};
    if (stage.reads.length > 0) {
      const sources = sourcesOf(stage);
      const before = runsSources(stage) ? { maps: sources, passes: [] } : { maps: [], passes: sources };
      return [{ ...before, reduces: stage, ...stores }];
    }
    const isPartOfAnother = readers.length === 1 && runsSources(readers[0]!);
    return isPartOfAnother ? [] : [{ maps: [stage], passes: [], ...stores }];
  });
}
