/** `fanfold profile`: samples the CPU of a running task, and prints where its time goes. */
import { writeFile } from "node:fs/promises";
import { relative } from "node:path";
import {
  type CallNode,
  callTree,
  cpuProfileFile,
  type FunctionSamples,
  hotFunctions,
  sampledMs,
  sourcePlace,
} from "@fanfold/history";
import { FanfoldError } from "@fanfold/job";
import { type ProfileView, profileMsDefault, profileSlackMs } from "@fanfold/protocol";
import { httpPost } from "../connection/http-get.js";
import type { ClusterOptions } from "../connection/target.js";
import { columns } from "../display/columns.js";
import { counted, durationText } from "../display/figures.js";
import { printJson } from "../display/json-answer.js";
import { terminalSafe } from "../display/terminal-safe.js";
import { parseTaskName } from "../option-values.js";

export interface ProfileOptions extends ClusterOptions {
  /** Milliseconds. */
  readonly duration?: number;
  readonly out?: string;
  readonly json: boolean;
}

const functionsShown = 15;
/** The call tree leaves out calls with a smaller share of the samples. */
const treeShareMin = 0.02;
const treeLinesMax = 30;

export async function profile(
  jobId: string,
  task: string | undefined,
  options: ProfileOptions,
): Promise<void> {
  const durationMs = Math.round(options.duration ?? profileMsDefault);
  const query = new URLSearchParams({ durationMs: String(durationMs) });
  if (task !== undefined) {
    const named = parseTaskName(task);
    query.set("task", `${named.stage}.${named.task}`);
  }
  if (process.stderr.isTTY) process.stderr.write(`Sampling for up to ${durationText(durationMs)}…\n`);
  const path = `/v1/jobs/${jobId}/profile?${query}`;
  const view = await httpPost<ProfileView>(options, path, durationMs + 3 * profileSlackMs);
  const tree = callTree(view.profile, true);
  if (!options.json) process.stdout.write(`${terminalSafe(summaryOf(view, tree, task !== undefined))}\n`);
  if (options.out !== undefined) await save(options.out, view);
  if (options.json) {
    const { profile: samples, ...place } = view;
    const functions = hotFunctions(tree).map(({ frame, self, total }) => ({ ...frame, self, total }));
    printJson({ ...place, sampledMs: Math.round(sampledMs(samples)), samples: tree.total, functions });
  }
}

async function save(path: string, view: ProfileView): Promise<void> {
  try {
    await writeFile(path, cpuProfileFile(view.profile));
  } catch (cause) {
    const message = `The profile cannot be written to ${path}: ${(cause as Error).message}.`;
    throw new FanfoldError("OUTPUT_UNWRITABLE", message, { cause });
  }
  process.stderr.write(`Saved to ${path}. Open it in Chrome DevTools, VS Code or speedscope.\n`);
}

function summaryOf(
  { task, workerId, profile: samples }: ProfileView,
  tree: CallNode,
  isOneTask: boolean,
): string {
  const what = isOneTask ? `Task ${task}` : `Task ${task} and the tasks after it`;
  const head = `${what} on ${workerId}: ${counted(tree.total, "sample")} in ${durationText(sampledMs(samples))}`;
  if (tree.total === 0) return `${head}. The task ended before the first sample.`;
  const share = (count: number): string => `${((100 * count) / tree.total).toFixed(1)}%`.padStart(6);
  const hot = hotFunctions(tree)
    .filter(({ self }) => self > 0)
    .slice(0, functionsShown)
    .map((each) => [share(each.self), share(each.total), each.frame.name, placeOf(each)]);
  const calls = treeRows(tree, "")
    .slice(0, treeLinesMax)
    .map(([node, indent]) => [share(node.total), `${indent}${node.frame.name}`, placeOf(node)]);
  return [
    head,
    columns(["  SELF", " TOTAL", "FUNCTION", "SOURCE"], hot),
    columns([" TOTAL", "CALL TREE", "SOURCE"], calls),
  ].join("\n\n");
}

function treeRows(root: CallNode, indent: string, node: CallNode = root): (readonly [CallNode, string])[] {
  return node.children
    .filter(({ total }) => total >= treeShareMin * root.total)
    .flatMap((child) => [[child, indent] as const, ...treeRows(root, `${indent}  `, child)]);
}

/** Returns a function's source location, relative to the working directory if the file is inside it. */
function placeOf({ frame }: FunctionSamples): string {
  const place = sourcePlace(frame);
  const near = place.startsWith("/") ? relative(process.cwd(), place) : place;
  return near.startsWith("..") ? place : near;
}
