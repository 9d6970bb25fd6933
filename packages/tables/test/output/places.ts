/** Outputs on a disk and in stores in memory, and the means to arrange and inspect both alike. */
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, statSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import type { Warning } from "@fanfold/job";
import { filesAt, isInStore } from "@fanfold/stores";
import { beforeAll, vi } from "vitest";
import { fileOf, temporaryFolder } from "../../../formats/test/files.js";
import { storesVariable } from "../../../stores/src/places/object-place.js";
import { ConditionalRemovalStore, type MemoryStore } from "../../../stores/test/memory-store.js";
import { type PublishRequest, prepareDestination, publish } from "../../src/index.js";
import { siteOf } from "../../src/output/destination.js";
import { machineId } from "../../src/output/updates/job-owner.js";
import { fastDisk } from "../fast-disk.js";

const folder = temporaryFolder(fastDisk);
const buckets = new Map<string, MemoryStore>();

beforeAll(() => {
  vi.stubGlobal("openBucket", (name: string) => buckets.get(name));
  const module = 'export default { scheme: "memory", open: (name) => openBucket(name) };';
  vi.stubEnv(storesVariable, fileOf(folder, "store.mjs", module));
});

export const newFolder = (): string => mkdtempSync(join(folder, "case-"));
export const outOnDisk = (): string => join(newFolder(), "out");

/** Returns the location of the key `out` in a new bucket. */
export function outInStore(store: MemoryStore = new ConditionalRemovalStore()): string {
  const name = `bucket-${buckets.size}`;
  buckets.set(name, Object.assign(store, { modifiedMs: Date.now() }));
  return `memory://${name}/out`;
}

export const storeAt = (out: string): MemoryStore => buckets.get(out.split("/")[2]!)!;

export const places: [string, () => string][] = [
  ["on a disk", outOnDisk],
  ["in a store", () => outInStore()],
];

/** Writes files below `out`. An object stands for a manifest with those fields. */
export async function put(out: string, files: Record<string, string | object>): Promise<void> {
  for (const [name, content] of Object.entries(files)) {
    const text = typeof content === "string" ? content : JSON.stringify({ files: [], ...content });
    if (isInStore(out)) await (await filesAt(out)).write(name, Buffer.from(text));
    else {
      mkdirSync(dirname(join(out, name)), { recursive: true });
      writeFileSync(join(out, name), text);
    }
  }
}

export const listing = (...names: string[]) => names.map((name) => ({ name, records: 1, bytes: 10 }));

export async function textAt(out: string, name: string): Promise<string | undefined> {
  return (await (await filesAt(out)).note(name))?.text;
}

export async function manifestAt(out: string, name = "_SUCCESS") {
  return JSON.parse((await textAt(out, name))!);
}

/** Returns all that an output and its staging take up, relative to the output: files, empty folders and uploads. */
export function entriesOf(out: string): string[] {
  if (isInStore(out))
    return storeAt(out)
      .entries()
      .map((key) => key.replace(/^out\//, ""))
      .sort();
  return (existsSync(dirname(out)) ? readdirSync(dirname(out), { recursive: true, encoding: "utf8" }) : [])
    .map((name) => join(dirname(out), name))
    .filter((path) => path !== out && (statSync(path).isFile() || readdirSync(path).length === 0))
    .map((path) => relative(out, path))
    .sort();
}

export function requestOf(out: string, jobId: string, options: Partial<PublishRequest> = {}): PublishRequest {
  const about = { jobName: "nightly", fanfoldVersion: "0.1.0", createdAt: "2026-01-02T03:04:05.000Z" };
  return { ...about, out, jobId, force: false, tasks: [], counters: {}, totals: {}, ...options };
}

/** Returns the site of an output at which these jobs of a cluster are running. */
export async function siteWith(out: string, ...jobIds: string[]) {
  for (const jobId of jobIds) await prepareDestination(out, jobId);
  return siteOf(out);
}

let deadPid: number | undefined;
export const liveOwner = `${process.pid} ${machineId()}`;

export function deadOwner(): string {
  deadPid ??= spawnSync("true").pid;
  return `${deadPid} ${machineId()}`;
}

export function warningLog() {
  const warnings: string[] = [];
  return { warnings, warn: ({ code, text }: Warning) => void warnings.push(`${code}: ${text}`) };
}

/** Publishes until a step, and never goes on. Unlike after an error, the worker cleans up nothing. */
export function freezeAfter(request: PublishRequest, last: string): Promise<void> {
  return new Promise((resolve, reject) => {
    publish(request, (step) => step === last && new Promise(() => resolve())).then(
      () => reject(new Error(`no update has awaited the step "${last}"`)),
      reject,
    );
  });
}

/** Returns an `afterStep` that fails with "crashed". */
export const crashAt = (last: string) => (step: string) => {
  if (step === last) throw new Error("crashed");
};

export const basisOf = (from: number, to: number, ahead: number[] = []) => ({
  tables: [],
  sinks: [],
  load: { from, to, ahead, files: 1, waiting: 0 },
});

export async function all<T>(values: AsyncIterable<T>): Promise<T[]> {
  const found: T[] = [];
  for await (const value of values) found.push(value);
  return found;
}

export const always = async (): Promise<boolean> => true;
export const never = async (): Promise<boolean> => false;
