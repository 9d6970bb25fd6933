/** `fanfold coordinator`: runs a coordinator until it is stopped. */

import { isIP } from "node:net";
import { join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Coordinator, hasMembers, type NodeLog, type NotifyOptions, replicasMax } from "@fanfold/coordinator";
import { FanfoldError } from "@fanfold/job";
import { Monitor, RecentLines } from "@fanfold/monitor";
import type { ClusterMembers } from "@fanfold/protocol";
import { isWildcardUrl, looksSigned, type Surroundings, webSocketUrl } from "@fanfold/transport";
import { CoordinatorClient } from "fanfold/internal";
import { ask, clusterOf } from "../connection/ask-leader.js";
import { Credentials } from "../connection/credentials.js";
import { recordHealthAddress } from "../connection/health-address.js";
import { schemed, type TlsOptions, tlsIdentityOf } from "../connection/tls-options.js";
import { createLog, untilSignalled } from "../daemon-process.js";
import { printWarning } from "../display/print-warning.js";
import { openOwnFolder } from "../files/own-folder.js";
import { hasChosenToken, readToken } from "../files/token-file.js";
import { currentLogin, logInOnCoordinator } from "../joining/current-login.js";
import { issuerIn } from "../joining/issuer.js";
import { chosenOptions, type Joined, joinedIn, listenerFor } from "../joining/joined-daemon.js";
import { keepRenewed, renew } from "../joining/renewal.js";
import { checkAddress } from "../open-address.js";
import { type Address, urlOf } from "../option-values.js";
import { pageDir } from "../page-dir.js";
import { version } from "../version.js";

export interface CoordinatorCommandOptions extends TlsOptions, NotifyOptions {
  readonly insecure: boolean;
  readonly protectJobs?: boolean | undefined;
  readonly history?: number;
  readonly electionTimeout?: number;
  readonly hostName: readonly string[];
  readonly listen: { readonly host: string; readonly port: number };
  readonly id: string;
  readonly peers?: ReadonlyMap<string, string>;
  readonly initialPeers?: ReadonlyMap<string, string>;
  readonly join?: readonly string[];
  readonly advertise?: Address;
  readonly dataDir: string;
  readonly tokenFile?: string;
  readonly json: boolean;
}

const addPauseMs = 500;
const membersPollMs = 60_000;

export async function coordinator(given: CoordinatorCommandOptions): Promise<void> {
  const joined = joinedIn(given, "coordinator");
  await run(joined === undefined ? given : await optionsOfJoined(given, joined), joined);
}

async function optionsOfJoined(
  given: CoordinatorCommandOptions,
  { folder, identity }: Joined,
): Promise<CoordinatorCommandOptions> {
  const stored = identity.options as Partial<CoordinatorCommandOptions> & { readonly advertise: Address };
  const { advertise = stored.advertise } = given;
  if (urlOf(advertise) !== urlOf(stored.advertise)) {
    const others = identity.coordinators.filter((url) => url !== schemed(urlOf(stored.advertise), true));
    const coordinators = [schemed(urlOf(advertise), true), ...others];
    folder.update({ coordinators, options: { ...stored, advertise } });
    await renew(folder, []);
  }
  await keepRenewed(folder, {
    urls: () => [],
    onFailure: ({ message }) => printWarning({ code: "SETUP_PROBLEM", text: message }),
  });
  // Log in again if there is no valid login. After a restore, the old one may name a folder that no longer exists.
  if (currentLogin() === undefined) logInOnCoordinator(folder);
  // Check for other members, because a coordinator whose log is lost must not found a second cluster.
  const hasOthers = identity.isNewcomer !== undefined || identity.coordinators.length > 1;
  const entry = hasOthers && !hasMembers(given.dataDir) ? { join: identity.coordinators } : {};
  const defaults = {
    listen: listenerFor(advertise),
    protectJobs: given.protectJobs ?? identity.settings?.protectsJobs,
    ...entry,
  };
  return { ...given, ...defaults, ...stored, ...folder.options, ...chosenOptions(given), id: identity.name };
}

/**
 * Adds a coordinator that joined by invitation to the cluster's members, and keeps the member list in its
 * folder up to date.
 */
async function settleIn(
  { folder, identity }: Joined,
  options: CoordinatorCommandOptions,
  log: NodeLog,
): Promise<void> {
  const add = { id: options.id, url: schemed(urlOf(options.advertise ?? options.listen), true) };
  for (let told = ""; ; await sleep(told === "" ? membersPollMs : addPauseMs, undefined, { ref: false })) {
    const { coordinators, isNewcomer } = folder.identity ?? identity;
    const target = { ...options, coordinators };
    try {
      if (isNewcomer === true) {
        await ask(target, (client) => client.request({ type: "changeMembers", change: { add } }));
        folder.update({ isNewcomer: false });
        log.info({}, "this coordinator is now a member");
      }
      const urls = (await ask(target, clusterOf)).replicas.map(({ url }) => url);
      if (urls.join() !== coordinators.join()) folder.update({ coordinators: urls });
      told = "";
    } catch (error) {
      const { message } = error as Error;
      if (isNewcomer === true && message !== told)
        log.warn({}, `this coordinator is not a member yet: ${message}`);
      told = message;
    }
  }
}

/** Returns the secret, and a warning about the address. @throws `USAGE` */
function checkedAccess(options: CoordinatorCommandOptions): { token: string; warning: string | undefined } {
  const tls = tlsIdentityOf(options);
  const warning = checkAddress(options.listen.host, {
    hasToken: hasChosenToken(options.tokenFile),
    hasTls: tls?.cert !== undefined,
    isInsecure: options.insecure,
  });
  const token = readToken(options.tokenFile);
  if (looksSigned(token)) {
    const message = "A coordinator needs the cluster's secret, not a token for one role.";
    throw new FanfoldError("USAGE", message);
  }
  return { token, warning };
}

async function run(options: CoordinatorCommandOptions, joined: Joined | undefined): Promise<void> {
  const { token, warning } = checkedAccess(options);
  openOwnFolder(resolve(options.dataDir), "coordinator");
  const lines = new RecentLines();
  const log = await createLog("coordinator", options.json, lines);
  if (warning !== undefined) log.warn({}, warning);
  const signalled = untilSignalled();
  const { promise: failed, reject: fail } = Promise.withResolvers<never>();
  const { promise: removed, resolve: tellRemoved } = Promise.withResolvers<"removed">();
  const onRemoved = (): void => tellRemoved("removed");
  const credentials = new Credentials(options, token, log);
  credentials.watch();
  const { surroundings, expiries } = credentials;
  const entry = { ...options, ...(await initialEntry(options, token, surroundings)) };
  const peers = peersOf(entry);
  if (peers !== undefined && peers.size % 2 === 0) {
    const tolerated = Math.ceil(peers.size / 2) - 1;
    log.warn(
      { replicas: peers.size, tolerated },
      "an even number of replicas tolerates no more failures than one fewer",
    );
  }
  const elsewhere = addressElsewhere(options.listen.host, peers?.get(options.id) ?? urlOf(options.listen));
  if (elsewhere !== undefined) log.warn({ id: options.id }, elsewhere);
  const url = options.advertise && schemed(urlOf(options.advertise), options.tlsCert !== undefined);
  const asks = entry.join && (() => membersToJoin(entry, token, surroundings));
  const replica = { id: options.id, peers, url, join: asks, dataDir: resolve(options.dataDir) };
  const started = await Coordinator.start(
    {
      ...options.listen,
      token,
      hostNames: [options.listen.host, ...options.hostName],
      replica,
      protectsJobs: options.protectJobs,
      notifyUrl: options.notifyUrl,
      notifyFormat: options.notifyFormat,
      notifyWarnings: options.notifyWarnings,
      historyJobs: options.history,
      electionTimeoutMs: options.electionTimeout,
    },
    {
      log,
      surroundings,
      watcher: new Monitor({
        version,
        log,
        lines,
        pageDir: pageDir(),
        historyPath: join(replica.dataDir, "history"),
        expiries,
        tls: credentials.tls,
      }),
      issuer: joined?.identity.settings && issuerIn(joined.folder, joined.identity.settings),
      onFatal: (error) => fail(error),
      onRemoved: () => onRemoved(),
    },
  );
  credentials.onRenewed(() => started.renewSecret(credentials.token));
  recordHealthAddress(replica.dataDir, started.url, options);
  log.info(
    { url: started.url, page: `${(url ?? started.url).replace(/^ws/, "http")}/` },
    "coordinator is listening",
  );
  if (joined !== undefined) void settleIn(joined, options, log);
  const signal = await Promise.race([signalled, failed, removed]);
  if (signal === "removed")
    log.warn({}, "this coordinator was removed from its cluster: its data folder can be deleted");
  log.info({ signal }, "coordinator is shutting down");
  await started.close();
}

/**
 * Turns `--initial-peers` into one of three ways to start: as with `--peers`, as with `--join`, or from the data
 * folder alone. @throws `USAGE`
 */
async function initialEntry(
  options: CoordinatorCommandOptions,
  token: string,
  surroundings: Surroundings,
): Promise<Pick<CoordinatorCommandOptions, "peers" | "join">> {
  const { id, initialPeers, dataDir, tlsCert } = options;
  if (initialPeers === undefined) return {};
  if (options.peers !== undefined || options.join !== undefined)
    throw new FanfoldError("USAGE", "--initial-peers cannot be used with --peers or --join.");
  if (hasMembers(dataDir)) return {};
  const others = [...initialPeers].filter(([name]) => name !== id);
  const coordinators = others.map(([, url]) => schemed(url, tlsCert !== undefined));
  if (!initialPeers.has(id)) return { join: coordinators };
  const view =
    others.length === 0
      ? undefined
      : await CoordinatorClient.describe({ coordinators, token, surroundings }).catch(() => undefined);
  // As long as the membership has not changed, `--peers` also works after a lost disk, and needs no leader.
  const hasChanged =
    view !== undefined &&
    (view.replicas.length !== initialPeers.size || view.replicas.some((each) => !initialPeers.has(each.id)));
  return hasChanged ? { join: coordinators } : { peers: initialPeers };
}

/**
 * Returns the members of the cluster to join. It asks the leader, because only its list is certain to be current.
 * @throws `NO_COORDINATOR`, `NO_LEADER`, `UNAUTHORIZED`, `USAGE`
 */
async function membersToJoin(
  options: CoordinatorCommandOptions,
  token: string,
  surroundings: Surroundings,
): Promise<ClusterMembers> {
  const { id, listen, advertise = listen, join: given = [], tlsCert } = options;
  const coordinators = given.map((url) => schemed(webSocketUrl(url), tlsCert !== undefined));
  const client = await CoordinatorClient.connect({ coordinators, token, surroundings });
  const { clusterId, formerClusters = [], replicas } = await clusterOf(client).finally(() => client.close());
  const own = replicas.find((replica) => replica.id === id);
  const hidden = replicas.find(({ url }) => isWildcardUrl(url));
  if (own?.reachable === true)
    throw new FanfoldError(
      "USAGE",
      `Coordinator ${id} is already running at ${own.url}. Choose another --id.`,
    );
  if (hidden !== undefined)
    throw new FanfoldError(
      "USAGE",
      `Others cannot reach ${hidden.id} at ${hidden.url}. Give it an address first: fanfold cluster replace ${hidden.id} ${hidden.id}=HOST:PORT`,
    );
  if (own === undefined && isWildcardUrl(urlOf(advertise)))
    throw new FanfoldError(
      "USAGE",
      `Others cannot reach this coordinator at ${advertise.host}. Give its address with --advertise HOST:PORT.`,
    );
  return {
    clusterId,
    formerClusters,
    members: replicas.map((replica) => ({ id: replica.id, url: replica.url })),
  };
}

/**
 * Returns a warning if this replica's address in the list of peers looks wrong. It is not an error, because the
 * address may be right behind NAT.
 */
function addressElsewhere(host: string, url: string): string | undefined {
  const listed = new URL(url).hostname.replace(/^\[|\]$/g, "");
  const isEverywhere = host === "0.0.0.0" || host === "::";
  if (isEverywhere || isIP(host) === 0 || isIP(listed) === 0 || listed === host) return undefined;
  return `--peers lists this coordinator at ${url}, but it listens on ${host}. Check both addresses for typos.`;
}

/** @throws `USAGE` if the list of replicas does not include this one */
function peersOf(options: CoordinatorCommandOptions): ReadonlyMap<string, string> | undefined {
  const { id, listen } = options;
  const isEncrypted = options.tlsCert !== undefined;
  if (options.peers === undefined) return undefined;
  if (options.join !== undefined)
    throw new FanfoldError(
      "USAGE",
      "--peers creates a cluster and --join joins an existing one: use only one of them.",
    );
  const peers = new Map([...options.peers].map(([name, url]) => [name, schemed(url, isEncrypted)]));
  const own = peers.get(id);
  const names = [...peers.keys()].join(", ");
  if (own === undefined) {
    throw new FanfoldError("USAGE", `--id ${id} is not among the peers ${names}: is it misspelled?`);
  }
  if (!own.endsWith(`:${listen.port}`)) {
    throw new FanfoldError(
      "USAGE",
      `--peers lists ${id} at ${own}, but it is set to listen on port ${listen.port}.`,
    );
  }
  if (peers.size > replicasMax)
    throw new FanfoldError(
      "USAGE",
      `A cluster can have at most ${replicasMax} coordinators, not ${peers.size}.`,
    );
  return peers;
}
