/**
 * Decides whose storage counts when workers see different files under one path.
 *
 * The view of the worker that listed the input is accepted if most workers share it, and no other worker sees
 * newer or more files. A worker that sees such files may be the only one that is up to date, so the intended
 * input is unclear.
 */
import type { StorageView } from "../table/storage-view.js";

/** The views of one worker, oldest first. Workers that disagree are asked twice, because the input may be changing. */
export type Views = readonly StorageView[];

export type StorageVerdict =
  /** The listing is accepted. `leftOut` has the reason for each worker that sees different storage. */
  | { readonly type: "agreed"; readonly leftOut: ReadonlyMap<string, string> }
  /**
   * The listing is rejected. If most workers disagree with it, `others` names workers that can list the input
   * again.
   */
  | { readonly type: "disputed"; readonly message: string; readonly others: readonly string[] };

export function storageVerdict(listerId: string, views: ReadonlyMap<string, Views>): StorageVerdict {
  const own = views.get(listerId)!;
  const leftOut = new Map<string, string>();
  let isBehind = false;
  for (const [workerId, theirs] of views) {
    const isSame = isSameInput(own, theirs);
    const last = theirs.at(-1)!;
    if (!isSame) leftOut.set(workerId, inputText(last, own[0]!));
    else if (last.unshared !== undefined) leftOut.set(workerId, outputText(last.unshared));
    isBehind ||= !isSame && isAhead(last, own.at(-1)!);
  }
  const agreeing = views.size - leftOut.size;
  if (agreeing > leftOut.size && !isBehind) return { type: "agreed", leftOut };
  const message = `the workers do not see the same files: worker ${listerId} has listed them, but ${refusalsText(leftOut)}`;
  return { type: "disputed", message, others: leftOut.size > agreeing ? [...leftOut.keys()] : [] };
}

/**
 * Returns why a worker that joins after planning may not work on the job; `undefined` if it may. Newer files
 * are no reason, since they may have been added after planning. They are not read, and every task checks its
 * own files.
 */
export function lateRefusal(
  view: StorageView,
  planned: StorageView,
  checksInput: boolean,
): string | undefined {
  const isStale = checksInput && view.digest !== planned.digest && view.newestMs <= planned.newestMs;
  if (isStale) return inputText(view, planned);
  return view.unshared === undefined ? undefined : outputText(view.unshared);
}

/** How many workers a message names. */
const namedMax = 5;

export function refusalsText(refused: ReadonlyMap<string, string>): string {
  const named = [...refused].slice(0, namedMax).map(([workerId, reason]) => `worker ${workerId} ${reason}`);
  return [...named, ...(refused.size > namedMax ? [`${refused.size - namedMax} more`] : [])].join("; ");
}

function isSameInput(a: Views, b: Views): boolean {
  if (a.some(({ digest }) => b.some((view) => view.digest === digest))) return true;
  const mayBeLater = (changing: Views, other: Views): boolean =>
    changing[0]!.digest !== changing.at(-1)!.digest && other.at(-1)!.newestMs >= changing[0]!.newestMs;
  return mayBeLater(a, b) || mayBeLater(b, a);
}

function isAhead(a: StorageView, b: StorageView): boolean {
  return a.newestMs > b.newestMs || a.files > b.files || a.bytes > b.bytes;
}

function inputText(view: StorageView, listed: StorageView): string {
  if (view.error !== undefined) return `cannot list the input (${view.error})`;
  const size = ({ files, bytes }: StorageView): string =>
    `${files} ${files === 1 ? "file" : "files"} of ${bytes} bytes`;
  return size(view) === size(listed)
    ? "sees a different copy of the input, with different names, contents or modification times"
    : `sees a different copy of the input, with ${size(view)} instead of ${size(listed)}`;
}

function outputText(out: string): string {
  return `does not share the storage of the output folder ${out}`;
}
