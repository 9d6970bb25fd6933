/** Turns a CPU profile into a call tree, a list of hot functions, and a `.cpuprofile` file, for the page and the terminal. */

/** The same shape as in package `protocol`, which this package may not import. */
export interface SampledFunction {
  readonly name: string;
  readonly url: string;
  readonly line: number;
  readonly column: number;
  readonly origin: "user" | "package" | "fanfold" | "runtime";
}

export interface Samples {
  readonly frames: readonly SampledFunction[];
  /** The nodes of the call tree. Each comes after its parent. */
  readonly nodes: readonly { readonly parent: number; readonly frame: number }[];
  readonly samples: readonly number[];
  readonly deltasUs: readonly number[];
}

export interface FunctionSamples {
  readonly frame: SampledFunction;
  /** Samples in the function itself. */
  self: number;
  /** Samples in the function itself and in the functions that it calls. */
  total: number;
}

export interface CallNode extends FunctionSamples {
  /** The functions that this one calls, those with the most samples first. */
  readonly children: CallNode[];
}

const engineFrame: SampledFunction = { name: "Fanfold", url: "", line: 0, column: 0, origin: "fanfold" };

/**
 * Builds the call tree. With `foldsEngine`, consecutive calls within Fanfold, and Node's calls on its behalf,
 * become one node.
 */
export function callTree({ frames, nodes, samples }: Samples, foldsEngine: boolean): CallNode {
  const root: CallNode = { frame: frames[nodes[0]!.frame]!, self: 0, total: 0, children: [] };
  const parents = new Map<CallNode, CallNode>();
  const shown = [root];
  for (const node of nodes.slice(1)) {
    const [parent, own] = [shown[node.parent]!, frames[node.frame]!];
    const isPlumbing =
      own.origin === "runtime" && (parent.frame === engineFrame || (parent === root && !isState(own)));
    const frame = foldsEngine && (own.origin === "fanfold" || isPlumbing) ? engineFrame : own;
    let child =
      frame === engineFrame && parent.frame === frame
        ? parent
        : parent.children.find((each) => each.frame === frame);
    if (child === undefined) {
      child = { frame, self: 0, total: 0, children: [] };
      parent.children.push(child);
      parents.set(child, parent);
    }
    shown.push(child);
  }
  for (const node of samples) shown[node]!.self += 1;
  for (const node of [root, ...parents.keys()].reverse()) {
    node.total = node.children.reduce((sum, { total }) => sum + total, node.self);
    node.children.sort((a, b) => b.total - a.total);
  }
  return root;
}

/** Whether a frame is not a real function. V8 reports time outside of functions under these names. */
function isState({ name }: SampledFunction): boolean {
  return name === "(idle)" || name === "(program)" || name === "(garbage collector)";
}

/** Returns the functions with samples, by their own time. A recursive function counts once per sample. */
export function hotFunctions(root: CallNode): FunctionSamples[] {
  const found = new Map<SampledFunction, FunctionSamples & { depth: number }>();
  const visit = ({ frame, self, total, children }: CallNode): void => {
    const sums = found.get(frame) ?? { frame, self: 0, total: 0, depth: 0 };
    found.set(frame, sums);
    sums.self += self;
    if (sums.depth === 0) sums.total += total;
    sums.depth += 1;
    for (const child of children) visit(child);
    sums.depth -= 1;
  };
  for (const child of root.children) visit(child);
  return [...found.values()]
    .filter(({ total }) => total > 0)
    .map(({ frame, self, total }) => ({ frame, self, total }))
    .sort((a, b) => b.self - a.self || b.total - a.total);
}

/** Returns `/home/me/job.ts:12`, or an empty text for a function without a file. */
export function sourcePlace({ url, line }: SampledFunction): string {
  if (url === "") return "";
  const path = url.replace(/^file:\/\//, "");
  try {
    return `${decodeURIComponent(path)}:${line}`;
  } catch {
    return `${path}:${line}`;
  }
}

export function sampledMs({ deltasUs }: Samples): number {
  // The first delta is the time that V8 took to start.
  return deltasUs.slice(1).reduce((sum, us) => sum + us, 0) / 1_000;
}

/** Returns the content of a `.cpuprofile` file: `Profiler.Profile` of the Chrome DevTools Protocol. */
export function cpuProfileFile({ frames, nodes, samples, deltasUs }: Samples): string {
  const written = nodes.map(({ frame }, index) => {
    const { name: functionName, url, line, column } = frames[frame]!;
    const callFrame = { functionName, scriptId: "0", url, lineNumber: line - 1, columnNumber: column - 1 };
    return { id: index + 1, callFrame, hitCount: 0, children: [] as number[] };
  });
  for (const [index, { parent }] of nodes.entries()) if (index > 0) written[parent]!.children.push(index + 1);
  for (const node of samples) written[node]!.hitCount += 1;
  const timeDeltas = deltasUs.map((us, index) => (index === 0 ? 0 : us));
  return JSON.stringify({
    nodes: written,
    startTime: 0,
    endTime: timeDeltas.reduce((sum, us) => sum + us, 0),
    samples: samples.map((node) => node + 1),
    timeDeltas,
  });
}
