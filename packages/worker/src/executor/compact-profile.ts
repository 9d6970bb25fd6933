/** Converts a V8 profile to the form that is sent, with a bounded number of nodes. */
import type { Profiler } from "node:inspector";
import type { CpuProfile, ProfileFrame } from "@fanfold/protocol";
import type { FrameResolver } from "./profile-frames.js";

/**
 * The maximum number of nodes that are kept, because recursive code can have a different stack in every
 * sample. Each kept node may get one extra child that stands for the dropped ones.
 */
export const keptNodesMax = 4_000;

const restFrame: ProfileFrame = { name: "(rare calls)", url: "", line: 0, column: 0, origin: "runtime" };

interface Visited {
  readonly node: Profiler.ProfileNode;
  readonly parent: Visited | undefined;
  samples: number;
  /** The index of the node in the compacted profile that gets this node's samples. */
  index: number;
}

export function compactProfile(raw: Profiler.Profile, resolve: FrameResolver): CpuProfile {
  const { samples = [], timeDeltas = [] } = raw;
  const tree = parentsFirst(raw.nodes);
  const byId = new Map(tree.map((each) => [each.node.id, each]));
  for (const id of samples) (byId.get(id) ?? tree[0]!).samples += 1;
  for (const { parent, samples } of tree.toReversed()) if (parent !== undefined) parent.samples += samples;
  // The sort is stable, so a kept node's parent is kept too.
  const kept = new Set(tree.toSorted((a, b) => b.samples - a.samples).slice(0, keptNodesMax));

  const frames: ProfileFrame[] = [];
  const nodes: CpuProfile["nodes"][number][] = [];
  const frameIndexes = new Map<string, number>();
  const add = (parent: number, frame: ProfileFrame): number => {
    const key = JSON.stringify(frame);
    return (
      nodes.push({ parent, frame: frameIndexes.getOrInsertComputed(key, () => frames.push(frame) - 1) }) - 1
    );
  };
  const rests = new Map<Visited, number>();
  for (const each of tree) {
    const { parent } = each;
    if (parent === undefined || kept.has(each))
      each.index = add(parent?.index ?? 0, resolve(each.node.callFrame));
    else if (!kept.has(parent)) each.index = parent.index;
    else {
      each.index = rests.getOrInsertComputed(parent, () => add(parent.index, restFrame));
    }
  }
  return {
    frames,
    nodes,
    samples: samples.map((id) => byId.get(id)?.index ?? 0),
    // Samples of different threads of V8 can be out of order.
    deltasUs: samples.map((_, i) => Math.max(0, timeDeltas[i] ?? 0)),
  };
}

function parentsFirst(nodes: readonly Profiler.ProfileNode[]): Visited[] {
  const byId = new Map(nodes.map((node) => [node.id, node]));
  const tree: Visited[] = [{ node: nodes[0]!, parent: undefined, samples: 0, index: 0 }];
  for (const parent of tree) {
    for (const id of parent.node.children ?? [])
      tree.push({ node: byId.get(id)!, parent, samples: 0, index: 0 });
  }
  return tree;
}
