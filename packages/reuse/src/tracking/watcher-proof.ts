/**
 * Checks that the watcher works in this process, by making one known access of each kind from a module that looks
 * like a bundle. The watcher relies on how V8 names the frames of a stack, and on how Node shares its built-ins between
 * modules. Other runtimes differ, and so may a later Node, or a job that changes `Error`.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { type AccessObserver, observeWith } from "./access-watch.js";

/** The expected report of each access, and a call that makes it. No call has an effect if the watcher misses it. */
const probes = [
  ["reads a file", 'existsSync("")'],
  ["reads a file", 'fs.existsSync("")'],
  ["$PATH", "env.PATH"],
  ["reads the clock", "now()"],
  ["reads the clock", "new Time()"],
  ["uses random numbers", "random()"],
  ["uses random numbers", "randomInt(2)"],
  ["calls a service", "connect.call()"],
  ["starts a program", "spawn.call()"],
  ["asks the system", "rss()"],
  ["loads a module", "dlopen()"],
] as const;

/** It keeps the built-ins that it finds, so that a job may replace one, such as `Math.random`, by its own. */
const source = `import fs, { existsSync } from "node:fs"; import { randomInt } from "node:crypto";
import { Socket } from "node:net"; import { ChildProcess } from "node:child_process";
const { env, dlopen, memoryUsage: { rss } } = process, Time = Date, { now } = Date, { random } = Math;
const { connect } = Socket.prototype, { spawn } = ChildProcess.prototype;
export default [${probes.map(([, call]) => `() => ${call}`).join(", ")}];`;

type Calls = readonly (() => unknown)[];

let loaded: Calls | undefined;

/**
 * Loads the probes. Call it after `watchAccess`, and before user code is loaded.
 *
 * @returns a function that runs them and tells whether all were seen. It leaves the watcher without an observer.
 */
export async function watcherProof(): Promise<() => boolean> {
  loaded ??= await loadProbes().catch(() => undefined);
  const calls = loaded;
  return () => calls !== undefined && probes.every(([expected], at) => reportOf(calls[at]!) === expected);
}

async function loadProbes(): Promise<Calls> {
  // Some runtimes give a frame the name from the source map.
  const mappings = source.split("\n").map(() => "AAAA");
  const map = btoa(
    JSON.stringify({ version: 3, sources: ["file:///probe.ts"], mappings: mappings.join(";") }),
  );
  const folder = mkdtempSync(join(tmpdir(), "fanfold-probe-"));
  try {
    const path = join(folder, `${"0".repeat(64)}.mjs`);
    writeFileSync(
      path,
      [source, "\n//", "# sourceMappingURL=data:application/json;base64,", map, "\n"].join(""),
    );
    return ((await import(`${pathToFileURL(path).href}?load=0`)) as { readonly default: Calls }).default;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

function reportOf(call: () => unknown): string | undefined {
  let seen: string | undefined;
  // Throwing keeps the built-in from running.
  const stop = (report: string): never => {
    seen ??= report;
    throw report;
  };
  const observer: AccessObserver = {
    hasOtherFiles: false,
    wants: () => true,
    knows: () => false,
    needsNoClock: () => false,
    saw: stop,
    sawVariable: (name) => stop(`$${name}`),
  };
  observeWith(observer);
  try {
    call();
  } catch {
    // Either the access was seen, or the built-in has refused its arguments.
  }
  observeWith(undefined);
  return seen;
}
