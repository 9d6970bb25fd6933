/**
 * Removes the engine's frames from a stack trace. The engine may run from one bundled file, from the
 * library's folder, or from a checkout. V8 reports the paths at which the files were compiled, possibly on
 * another machine. So the engine's location is also read from a stack trace.
 */

/** Matches the engine's files. It is computed on first use. */
let known: RegExp | undefined;

/** Returns a stack trace without the frames of Node and Fanfold. */
export function userStack(stack: string): string {
  return withoutEngine(stack, ownFiles());
}

export function withoutEngine(stack: string, engine: RegExp): string {
  return stack
    .split("\n")
    .filter((line) => !/^\s+at /.test(line) || isUserFrame(line, engine))
    .join("\n");
}

function isUserFrame(line: string, engine: RegExp): boolean {
  const file = fileOf(line);
  return file !== undefined && !file.startsWith("node:") && !engine.test(file);
}

/**
 * Returns the file of a frame such as `at map (/home/me/job.ts:3:1)`, or undefined for a built-in function.
 */
function fileOf(frame: string): string | undefined {
  const place = /^\s+at (.+):\d+:\d+\)?$/.exec(frame)?.[1];
  return place?.replace(/^(?:.*? \(|\w+ )/, "").replace(/^file:\/\//, "");
}

function ownFiles(): RegExp {
  known ??= engineFiles(new Error("here").stack?.split("\n")[1] ?? "");
  return known;
}

/**
 * Returns a pattern for the engine's files, given one of its frames: the frame's folder or, in a checkout,
 * all packages.
 */
export function engineFiles(ownFrame: string): RegExp {
  const file = fileOf(ownFrame) ?? "";
  const [, packages] = /^(.*\/packages\/)job\/(?:src|dist)\//.exec(file) ?? [];
  if (packages !== undefined) return new RegExp(`^${RegExp.escape(packages)}[a-z]+/(?:src|dist)/`);
  return new RegExp(`^${RegExp.escape(file.slice(0, file.lastIndexOf("/") + 1))}[^/]+$`);
}
