/** `fanfold cluster restore` and `recover`: makes the data folder of a new cluster, from a backup or from a surviving coordinator. */

import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { createInterface } from "node:readline/promises";
import {
  BundleStore,
  hasLog,
  readSurvivor,
  type Survivor,
  tableOfBackup,
  writeSuccessor,
} from "@fanfold/coordinator";
import { FanfoldError } from "@fanfold/job";
import type { JobTable } from "@fanfold/scheduler";
import { codeOf } from "@fanfold/scheduler";
import { shellWord } from "@fanfold/stores";
import { isWildcardUrl, lockFolder } from "@fanfold/transport";
import type { ClusterSummary } from "fanfold";
import { CoordinatorClient } from "fanfold/internal";
import type { JobCommandOptions } from "../commands/jobs.js";
import { targetOf } from "../connection/target.js";
import { printJson } from "../display/json-answer.js";
import { terminalSafe } from "../display/terminal-safe.js";
import { ExitError } from "../exit-codes.js";
import { readBackup } from "../files/backup-file.js";
import { openOwnFolder } from "../files/own-folder.js";
import { IdentityFolder } from "../joining/identity-folder.js";

interface RestoreOptions {
  readonly dataDir: string;
  readonly id: string;
  /** A copy of the folder `credentials` of the lost coordinator. */
  readonly credentials?: string;
  readonly json: boolean;
}

interface RecoverOptions extends JobCommandOptions {
  readonly dataDir: string;
  readonly yes: boolean;
}

export async function restore(file: string, options: RestoreOptions): Promise<void> {
  const { id, json } = options;
  const dataDir = resolve(options.dataDir);
  const credentials = options.credentials === undefined ? undefined : credentialsOf(id, options.credentials);
  // The whole file is checked before anything is written.
  const { header, table: compressed } = await readBackup(file, () => undefined);
  const table = tableOfBackup(compressed);
  await whileLocked(dataDir, async () => {
    if (hasLog(dataDir))
      throw new FanfoldError("USAGE", `${dataDir} already contains a log. Restore into an empty --data-dir.`);
    credentials?.copyTo(IdentityFolder.of(dataDir));
    const bundles = await BundleStore.open(dataDir);
    await readBackup(file, (digest, code) => bundles.put(digest, code));
    const successor = await writeSuccessor(dataDir, { id, url: "" }, { table, index: header.index });
    if (!json)
      say(
        `Restored the state of ${new Date(header.takenMs).toISOString()}. Jobs that were submitted later are not in the backup.`,
      );
    report(successor, { id, dataDir, json });
  });
}

/** @throws `USAGE` unless the folder has the credentials of this coordinator */
function credentialsOf(id: string, dir: string): IdentityFolder {
  const folder = new IdentityFolder(dir);
  const { role, name } = folder.identity ?? {};
  if (role !== "coordinator")
    throw new FanfoldError(
      "USAGE",
      `${dir} is not a copy of the folder credentials in a coordinator's --data-dir.`,
    );
  if (name !== id)
    throw new FanfoldError("USAGE", `${dir} has the credentials of coordinator ${name}. Add --id ${name}.`);
  return folder;
}

export async function recover(options: RecoverOptions): Promise<void> {
  const dataDir = resolve(options.dataDir);
  if (!existsSync(dataDir))
    throw new FanfoldError(
      "USAGE",
      `${dataDir} does not exist. Give the --data-dir of a coordinator that has kept its data.`,
    );
  await whileLocked(dataDir, async () => {
    const survivor = await readSurvivor(dataDir);
    await checkOthers(survivor, options);
    process.stderr.write(`${terminalSafe(lossText(survivor, dataDir))}\n`);
    if (!options.yes && !(await confirmed()))
      throw new ExitError(2, "Nothing was changed. To recover without confirmation, add --yes.");
    const { id, members } = survivor;
    const url = members.find((member) => member.id === id)?.url ?? "";
    report(await writeSuccessor(dataDir, { id, url }, survivor), { id, dataDir, json: options.json });
  });
}

async function whileLocked(dataDir: string, work: () => Promise<void>): Promise<void> {
  openOwnFolder(dataDir, "coordinator");
  const lock = await lockFolder(dataDir);
  await work().finally(() => lock.release());
}

/** @throws `USAGE` if the cluster still works, or another of its coordinators has a longer log */
async function checkOthers({ id, members, table, index }: Survivor, options: RecoverOptions): Promise<void> {
  const recorded = members
    .filter((member) => member.id !== id && URL.canParse(member.url) && !isWildcardUrl(member.url))
    .map(({ url }) => url);
  const urls = [...new Set([...recorded, ...(options.coordinators ?? [])])];
  const describe = (url: string): Promise<ClusterSummary | undefined> =>
    CoordinatorClient.describe(targetOf({ ...options, coordinators: [url] })).catch((error: unknown) => {
      // A coordinator that refuses the request may be the leader, so recovery is not safe.
      if (error instanceof FanfoldError && error.code === "UNAUTHORIZED") throw error;
      return undefined;
    });
  for (const view of await Promise.all(urls.map(describe))) {
    if (view === undefined || view.clusterId === null) continue;
    if (view.formerClusters?.includes(table.clusterId ?? "") === true)
      throw new FanfoldError(
        "USAGE",
        `The cluster has already been recovered, as ${view.clusterId}. Start this coordinator with an empty --data-dir and --join.`,
      );
    if (view.clusterId !== table.clusterId) continue;
    if (view.leader !== null)
      throw new FanfoldError(
        "USAGE",
        `The cluster has a majority, and ${view.leader} is the leader. Nothing was changed. To remove a lost coordinator, use: fanfold cluster remove ID`,
      );
    const ahead = view.replicas.find(({ decidedIndex }) => (decidedIndex ?? 0) > index);
    if (ahead !== undefined)
      throw new FanfoldError(
        "USAGE",
        `${ahead.id} has the log up to entry ${ahead.decidedIndex}, and this folder only up to ${index}. Recover from the folder of ${ahead.id}.`,
      );
  }
}

function lossText({ id, members, table, index, lastMs }: Survivor, dataDir: string): string {
  const others = members.filter((member) => member.id !== id).map((member) => member.id);
  const jobs = [...table.jobs()];
  const open = jobs.filter(({ isFinished }) => !isFinished);
  const codeless = open.filter(({ spec }) =>
    codeOf(spec).some((digest) => !existsSync(join(dataDir, "bundles", `${digest}.mjs`))),
  );
  const when = lastMs === undefined ? "" : `, of ${new Date(lastMs).toISOString()}`;
  return [
    `Coordinator ${id} has the log up to entry ${index}${when}: ${jobs.length} jobs, ${open.length} of them unfinished.`,
    `It will become the only member of a new cluster. ${others.length === 0 ? "The other members" : others.join(", ")} will be refused from then on.`,
    "The following may be lost:",
    `  - everything the others decided without ${id}: jobs that were submitted, cancelled or finished after that entry`,
    "  - the progress of unfinished jobs, which will restart",
    ...codeless.map(
      (job) => `  - job ${job.id} (${job.spec.name}), whose code is not in this folder: submit it again`,
    ),
    "If a majority of the data folders still exists, start those coordinators instead: then nothing is lost.",
  ].join("\n");
}

/** Asks the user to confirm the recovery. Returns false if standard input ends without an answer. */
async function confirmed(): Promise<boolean> {
  process.stderr.write('Type "recover" to continue: ');
  const lines = createInterface({ input: process.stdin });
  const { value } = await lines[Symbol.asyncIterator]().next();
  lines.close();
  if (!process.stdin.isTTY) process.stderr.write("\n");
  return value?.trim() === "recover";
}

function report(table: JobTable, { id, dataDir, json }: RestoreOptions): void {
  const idsIn = (state: string): string[] =>
    [...table.jobs()].filter((job) => job.state === state).map((job) => job.id);
  const [restarted, paused] = [idsIn("pending"), idsIn("paused")];
  if (json) {
    printJson({ clusterId: table.clusterId, id, dataDir, jobs: [...table.jobs()].length, restarted, paused });
    return;
  }
  say(`${dataDir} now holds cluster ${table.clusterId}, with ${id} as its only coordinator.`);
  if (restarted.length > 0) say(`Jobs that will restart: ${restarted.join(", ")}`);
  if (paused.length > 0)
    say(
      `Paused jobs: ${paused.join(", ")}. They may have written their output since; check it, then use fanfold resume or cancel.`,
    );
  if (IdentityFolder.of(dataDir).has("identity.json"))
    say(`Start it with: fanfold join --data-dir ${shellWord(dataDir)}`);
  else
    say(
      `Start it without --peers, at an address that the workers know: fanfold coordinator --id ${id} --data-dir ${shellWord(dataDir)} --listen HOST:PORT`,
    );
}

function say(line: string): void {
  process.stdout.write(`${terminalSafe(line)}\n`);
}
