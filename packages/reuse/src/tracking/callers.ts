/** Finds the line of user code that has called a built-in, and names it for users. */
import { findSourceMap, type SourceMapping } from "node:module";
import { basename } from "node:path";
import { fileURLToPath } from "node:url";
import { engineRoot } from "./engine-root.js";

export interface Caller {
  /** The runtime's name of the file; empty for code that was compiled from a text. */
  readonly file: string;
  /** Both count from 1. */
  readonly line: number;
  readonly column: number;
}

export type Entry = (...given: never) => unknown;

const bundleFile = /[\da-f]{64}[^/]*\.mjs\?load=\d+$/;
/**
 * The number of stack frames that are searched for a caller. It is enough for Node's deepest calls, those of
 * an HTTPS request.
 */
const framesMax = 20;

/**
 * Returns the nearest caller outside Node if it is user code. Fanfold calls the same built-ins.
 *
 * @param entry the wrapper that was called; its frame and those above it are left out
 * @param hasOtherFiles whether code outside the bundle may be the user's too. Otherwise it belongs to a store.
 */
export function userCallerOf(entry: Entry, hasOtherFiles: boolean): Caller | undefined {
  // Try one stack frame first, because each frame takes time and the first is usually outside Node.
  const site = sitesOf(entry, 1).find(isOutsideNode) ?? sitesOf(entry, framesMax).find(isOutsideNode);
  if (site === undefined) return undefined;
  const file = site.getFileName() ?? "";
  const isUsers = file === "" || bundleFile.test(file) || (hasOtherFiles && !isEngine(file));
  return isUsers ? { file, line: site.getLineNumber() ?? 1, column: site.getColumnNumber() ?? 1 } : undefined;
}

function isOutsideNode(site: NodeJS.CallSite): boolean {
  const file = site.getFileName();
  return file ? !file.startsWith("node:") : site.isEval();
}

function isEngine(file: string): boolean {
  const path = file.startsWith("file:") ? fileURLToPath(file) : file;
  const roots = ["fanfold/", `${engineRoot}packages/`, `${engineRoot}dist/`];
  return file.includes("/lz4-napi/") || roots.some((root) => path.startsWith(root));
}

function sitesOf(entry: Entry, frames: number): readonly NodeJS.CallSite[] {
  const { prepareStackTrace, stackTraceLimit } = Error;
  const holder: { stack?: readonly NodeJS.CallSite[] } = {};
  try {
    Error.stackTraceLimit = frames;
    Error.prepareStackTrace = (_, sites) => sites;
    Error.captureStackTrace(holder, entry);
    // If another error's stack is being formatted, V8 skips `prepareStackTrace` and returns a string.
    return Array.isArray(holder.stack) ? holder.stack : [];
  } finally {
    Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  }
}

/** Returns the caller's package, or else its file and line, such as `job.ts:12`. */
export function placeOf({ file, line, column }: Caller): string {
  if (file === "") return "generated code";
  const map = bundleFile.test(file) ? findSourceMap(file) : undefined;
  const entry: Partial<SourceMapping> = map?.findEntry(line - 1, column - 1) ?? {};
  const { originalSource: source = file, originalLine = line - 1 } = entry;
  const path = source.startsWith("file:") ? fileURLToPath(source) : source;
  return /^.*\/node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(path)?.[1] ?? `${basename(path)}:${originalLine + 1}`;
}

/**
 * Returns whether a line of a bundle is the one in which lodash measures how often a helper is called, to skip an
 * optimization in hot loops. lodash runs it while it loads, and keeps the time.
 */
export function isCallRateGuard({ file, line }: Caller, bundleLines: readonly string[]): boolean {
  if (
    !bundleFile.test(file) ||
    !/\bstamp = nativeNow\d*\(\), remaining = HOT_SPAN/.test(bundleLines[line - 1] ?? "")
  )
    return false;
  const module = bundleLines.slice(0, line).findLast((text) => text.startsWith("// ")) ?? "";
  return /node_modules\/lodash(?:-es|\.\w+)?\//.test(module);
}
