/** `fanfold worker`: runs a worker until it is stopped. After a SIGTERM it first finishes its tasks. */

import { hostname, totalmem } from "node:os";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import type { NodeLog } from "@fanfold/coordinator";
import { FanfoldError, type Resources } from "@fanfold/job";
import { RecentLines, WorkerMonitor } from "@fanfold/monitor";
import { AddressBook, type Clock, isWildcardUrl, type MemberMemory } from "@fanfold/transport";
import {
  DiskWatch,
  defaultSlots,
  readHostLoad,
  rssOf,
  type SlotChoice,
  StoragePool,
  scrubbedEnvironment,
  startDiskThread,
  startProfilableExecutor,
  storageStarter,
  systemFitness,
  WorkerDaemon,
} from "@fanfold/worker";
import { CoordinatorClient } from "fanfold/internal";
import { Credentials } from "../connection/credentials.js";
import { recordHealthAddress } from "../connection/health-address.js";
import { memberMemoryIn } from "../connection/member-memory.js";
import { type ClusterOptions, targetOf } from "../connection/target.js";
import { tlsIdentityOf } from "../connection/tls-options.js";
import { createLog, untilSignalled } from "../daemon-process.js";
import { printJson } from "../display/json-answer.js";
import { openOwnFolder } from "../files/own-folder.js";
import { hasChosenToken } from "../files/token-file.js";
import {
  addressTowards,
  chosenOptions,
  type Joined,
  joinedIn,
  listenerFor,
} from "../joining/joined-daemon.js";
import { hasExpired, keepRenewed } from "../joining/renewal.js";
import { checkAddress } from "../open-address.js";
import { urlOf } from "../option-values.js";
import { version } from "../version.js";

export interface WorkerCommandOptions extends ClusterOptions {
  readonly name?: string;
  readonly slots?: number;
  readonly has?: Resources;
  readonly dataDir: string;
  readonly listen: { readonly host: string; readonly port: number };
  readonly networkShuffle: boolean;
  readonly insecure: boolean;
  readonly hostName: readonly string[];
  readonly advertise?: string;
  readonly passEnv: readonly string[];
  /** In bytes. */
  readonly executorMemory?: number;
  /** In bytes. */
  readonly diskLimit?: number;
  /** Milliseconds. */
  readonly drainTimeout?: number;
  /** The name or id of another worker that should drain. */
  readonly drain?: string;
  readonly json: boolean;
}

export async function worker(given: WorkerCommandOptions): Promise<void> {
  if (given.drain !== undefined) return await drainOther(given.drain, given);
  const joined = joinedIn(given, "worker");
  await run(joined === undefined ? given : await optionsOfJoined(given, joined), joined);
}

/**
 * Returns the options of a worker that has joined by invitation. Its address is determined at each start,
 * because a laptop's address changes.
 * @throws `UNAUTHORIZED`
 */
async function optionsOfJoined(
  given: WorkerCommandOptions,
  { folder, identity }: Joined,
): Promise<WorkerCommandOptions> {
  if (hasExpired(folder))
    throw new FanfoldError(
      "UNAUTHORIZED",
      `The certificate in ${folder.dir} has expired or cannot be read. Run fanfold join again, with a new invitation.`,
    );
  const { name, coordinators } = identity;
  const chosen = { ...(identity.options as Partial<WorkerCommandOptions>), ...chosenOptions(given) };
  const host = (await addressTowards(coordinators)) ?? hostname();
  const {
    listen = listenerFor({
      host,
      port: Number(/^(?:[^:]+|\[.*\]):(\d+)$/.exec(chosen.advertise ?? "")?.[1] ?? 0),
    }),
  } = chosen;
  const advertised = isWildcardUrl(urlOf(listen)) ? { advertise: host } : {};
  return { ...given, coordinators, listen, ...advertised, ...folder.options, ...chosen, name };
}

async function run(options: WorkerCommandOptions, joined: Joined | undefined): Promise<void> {
  const tls = tlsIdentityOf(options);
  const warning = checkAddress(options.listen.host, {
    // A certificate can identify the worker in place of a token.
    hasToken: hasChosenToken(options.tokenFile) || tls?.cert !== undefined,
    hasTls: tls?.cert !== undefined,
    isInsecure: options.insecure,
  });
  const lines = new RecentLines();
  const log = await createLog("worker", options.json, lines);
  if (warning !== undefined) log.warn({}, warning);
  const { coordinators, token: own } = targetOf(options);
  // A worker that joined by invitation uses no token, because one in the environment may be that of another
  // cluster.
  const token = joined === undefined ? own : "";
  const dataDir = resolve(options.dataDir);
  openOwnFolder(dataDir, "worker");
  if (joined !== undefined) renewInBackground(joined, dataDir, log);
  const credentials = new Credentials(options, token, log);
  credentials.watch();
  const files = startDiskThread(dataDir);
  const surroundings = { ...credentials.surroundings, members: membersIn(join(dataDir, "members"), files) };
  const disk = new DiskWatch(dataDir, log, options.diskLimit);
  const versions = { fanfold: version, node: process.versions.node };
  const signalled = untilSignalled();
  let onDrainOrdered = (): void => undefined;
  const drainOrdered = new Promise<string>((resolve) => {
    onDrainOrdered = () => resolve("drain");
  });
  const place = (): object => ({ worker: daemon.workerId, url: daemon.status.url });
  const daemon = new WorkerDaemon(
    {
      coordinators,
      token,
      ...options.listen,
      hostNames: [options.listen.host, ...options.hostName],
      ...(options.advertise === undefined ? {} : { advertise: options.advertise }),
      ...(tls?.ca === undefined ? {} : { tlsCa: tls.ca }),
      name: options.name ?? hostNameOf(),
      ...slotsOf(options, log),
      has: { memory: Math.min(totalmem(), process.constrainedMemory() || totalmem()), ...options.has },
      dataDir,
      readsLocalSegments: !options.networkShuffle,
      env: scrubbedEnvironment(process.env, options.passEnv),
      ...(options.executorMemory === undefined ? {} : { executorBytesMax: options.executorMemory }),
      onDrainOrdered: () => onDrainOrdered(),
      onJoined: () => log.info(place(), "worker is up"),
    },
    {
      log,
      hostLoad: (pids) => ({ ...readHostLoad(pids), ...disk.space, versions }),
      disk,
      files,
      fitness: await systemFitness(),
      storage: startStorage(surroundings.clock, log),
      startExecutor: startProfilableExecutor,
      watcher: new WorkerMonitor({
        rssOf,
        lines,
        expiries: credentials.expiries,
        problem: () => disk.problem ?? credentials.problem,
      }),
      surroundings,
    },
  );
  recordHealthAddress(dataDir, await daemon.start(), options);
  credentials.onRenewed(() => daemon.renew(credentials.token, credentials.tls()?.ca));
  disk.start(surroundings.clock);
  log.info(place(), `worker is connecting to ${coordinators.join(", ")}`);
  const signal = await Promise.race([signalled, drainOrdered]);
  log.info({ signal }, "worker is draining");
  await Promise.race([daemon.drain(options.drainTimeout), untilSignalled()]);
  disk.close();
  await daemon.close();
}

/** A worker does not know its jobs yet, so the default assumes the default of `--memory`. */
function slotsOf({ slots }: WorkerCommandOptions, log: NodeLog): SlotChoice {
  if (slots !== undefined) return { slots };
  const { reason, ...choice } = defaultSlots();
  if (reason !== undefined) log.warn({}, `${reason} To choose the number, use --slots.`);
  return choice;
}

/** The bundled command also serves as the storage process, because it has that code already. */
function startStorage(clock: Clock, log: NodeLog): StoragePool {
  const program = fileURLToPath(new URL("./main.cjs", import.meta.url));
  return new StoragePool(storageStarter(program, ["--serve-storage"]), { clock, log });
}

/** Returns a cache of the coordinators' addresses that is written by the disk thread. */
function membersIn(dir: string, files: ReturnType<typeof startDiskThread>): MemberMemory {
  return memberMemoryIn(
    dir,
    (path, text) =>
      void Promise.allSettled([files.makeFolder(dir), files.replaceFile(path, Buffer.from(text))]),
  );
}

function renewInBackground({ folder, identity }: Joined, dataDir: string, log: NodeLog): void {
  const memory = memberMemoryIn(join(dataDir, "members"));
  void keepRenewed(folder, {
    urls: () => new AddressBook(identity.coordinators, memory).urls,
    onFailure: ({ message }) => log.warn({}, `the certificate was not renewed: ${message}`),
  });
}

/**
 * Asks the cluster to drain a worker. It leaves when it has finished its tasks and its files are not needed any more.
 */
async function drainOther(nameOrId: string, options: WorkerCommandOptions): Promise<void> {
  using client = await CoordinatorClient.connect(targetOf(options));
  const result = await client.request({ type: "drainWorker", worker: nameOrId });
  if (result.type !== "draining") return;
  if (options.json) printJson({ draining: result.workerIds });
  else process.stdout.write(`${result.workerIds.map((id) => `${id} is draining`).join("\n")}\n`);
}

/** Returns the host's name without characters that a worker's name may not have. */
function hostNameOf(): string {
  const name = hostname().replace(/[^A-Za-z0-9._-]/g, "-");
  return /^[A-Za-z0-9]/.test(name) ? name.slice(0, 80) : "worker";
}
