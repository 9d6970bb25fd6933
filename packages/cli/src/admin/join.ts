/** `fanfold cluster init`, `join`, `login` and `logout`: gets this machine's or this user's credentials, and runs the daemon. */

import { createPublicKey } from "node:crypto";
import { readFileSync, rmSync } from "node:fs";
import { hostname, userInfo } from "node:os";
import { join, resolve } from "node:path";
import { createInterface } from "node:readline/promises";
import { hasLog } from "@fanfold/coordinator";
import { FanfoldError } from "@fanfold/job";
import { enrolmentPaths, type JoinAnswer, type JoinRequest } from "@fanfold/protocol";
import { createToken, isWildcardUrl, webSocketUrl } from "@fanfold/transport";
import { createAuthority, createKey } from "../connection/certificates.js";
import { schemed } from "../connection/tls-options.js";
import { printJson } from "../display/json-answer.js";
import { printWarning } from "../display/print-warning.js";
import { type FolderKind, openOwnFolder } from "../files/own-folder.js";
import { stateFolder, userFolder } from "../files/user-folders.js";
import { currentLogin, logInOnCoordinator, logInWith, loginFile } from "../joining/current-login.js";
import { askCoordinators, fetchAuthority } from "../joining/enrolment-client.js";
import { IdentityFolder } from "../joining/identity-folder.js";
import {
  fingerprintOf,
  type InvitationText,
  isInvitation,
  parseInvitation,
} from "../joining/invitation-text.js";
import { addressTowards, chosenOptions } from "../joining/joined-daemon.js";
import { hasExpired, renew } from "../joining/renewal.js";
import { type Address, defaultListen, parseListen, urlOf } from "../option-values.js";
import { coordinator } from "./coordinator.js";
import { worker } from "./worker.js";

interface DaemonOptions {
  readonly dataDir?: string;
  readonly name?: string;
  readonly listen?: Address;
  readonly advertise?: string;
  readonly json: boolean;
}

interface InitOptions extends DaemonOptions {
  /** In milliseconds. */
  readonly certTtl: number;
  readonly protectJobs: boolean;
}

interface JoinOptions extends DaemonOptions {
  readonly tokenFile?: string;
}

const electionPatienceMs = 30_000;
const certificateTtlMs = { least: 10_000, most: 366 * 24 * 3_600_000 } as const;

/** Creates the certificate authority and the secret, unless the folder has them, and runs the coordinator. */
export async function initCluster({ certTtl, protectJobs, ...options }: InitOptions): Promise<void> {
  const dataDir = options.dataDir ?? defaultFolder("coordinator");
  const folder = IdentityFolder.of(dataDir);
  if (folder.identity === undefined) {
    openUnused(dataDir, "coordinator");
    if (options.advertise === undefined)
      throw new FanfoldError(
        "USAGE",
        "--advertise HOST:PORT is required: the address at which other machines reach this one.",
      );
    if (certTtl < certificateTtlMs.least || certTtl > certificateTtlMs.most)
      throw new FanfoldError("USAGE", "--cert-ttl must be from 10s to 366d.");
    const advertise = coordinatorAddress(options.advertise);
    const name = checkedName(options.name ?? hostName());
    const root = await createAuthority(1);
    const signer = await createAuthority(0, root);
    const settings = { certificateTtlMs: certTtl, protectsJobs: protectJobs };
    folder.write("ca.pem", root.cert);
    folder.write("ca-key.pem", root.key);
    folder.write("key.pem", createKey());
    folder.storeSecrets({ secret: createToken(), signer: signer.cert, signerKey: signer.key, settings });
    const coordinators = [schemed(urlOf(advertise), true)];
    folder.store({
      role: "coordinator",
      name,
      coordinators,
      settings,
      options: { ...storedOptions(options), advertise },
    });
    logInOnCoordinator(folder);
  }
  await runDaemon(dataDir, options);
}

/** Gets a certificate, unless the folder has a valid one, and runs the daemon. */
export async function joinCluster(
  address: string | undefined,
  { tokenFile, ...options }: JoinOptions,
): Promise<void> {
  const isReady = (dataDir: string): boolean => {
    const folder = IdentityFolder.of(dataDir);
    return folder.identity !== undefined && (folder.identity.role === "coordinator" || !hasExpired(folder));
  };
  // Do not read the invitation if the folder has already joined, because its file may have been deleted since.
  if (options.dataDir !== undefined && isReady(options.dataDir) && tokenFile !== "-") {
    if (tokenFile !== undefined) await assertNotRevoked(options.dataDir);
    return await runDaemon(options.dataDir, options);
  }
  if (address === undefined) return await runDaemon(options.dataDir ?? onlyJoinedFolder(), options);
  const invitation = await readInvitation(tokenFile);
  const { role } = invitation;
  if (role !== "worker" && role !== "coordinator")
    throw new FanfoldError(
      "USAGE",
      `This invitation is for a person (${role}). Use: fanfold login ${address} --token-file -`,
    );
  const dataDir = options.dataDir ?? defaultFolder(role);
  const folder = IdentityFolder.of(dataDir);
  const before = folder.identity;
  if (
    before !== undefined &&
    (before.role !== role || fingerprintOf(folder.read("ca.pem")) !== invitation.authority)
  )
    throw new FanfoldError(
      "FOLDER_MISMATCH",
      `${dataDir} has joined another cluster, or in another role. Use an empty --data-dir.`,
    );
  if (isReady(dataDir)) await assertNotRevoked(dataDir);
  else await admitDaemon({ url: coordinatorUrl(address), invitation, dataDir }, options);
  await runDaemon(dataDir, options);
}

/**
 * A worker that has joined does not use an invitation, or a restart could undo its revocation. A renewal shows whether the
 * cluster still accepts it. If no coordinator answers, the worker starts, and waits for one. @throws `FOLDER_MISMATCH`
 */
async function assertNotRevoked(dataDir: string): Promise<void> {
  const folder = IdentityFolder.of(dataDir);
  const { role, name, coordinators } = folder.identity!;
  if (role !== "worker") return;
  await renew(folder, coordinators).catch((cause: unknown) => {
    // The same code says that an address is no longer a coordinator's, which must not stop the worker.
    const isRefused = cause instanceof FanfoldError && cause.code === "UNAUTHORIZED";
    if (!isRefused || !cause.message.includes("revoked")) return;
    throw new FanfoldError(
      "FOLDER_MISMATCH",
      `${dataDir} has already joined as ${name}, and the cluster refuses it: ${cause.message} To join with a new invitation, use an empty --data-dir.`,
      { cause },
    );
  });
}

async function admitDaemon(
  {
    url,
    invitation,
    dataDir,
  }: { readonly url: string; readonly invitation: InvitationText; readonly dataDir: string },
  options: DaemonOptions,
): Promise<void> {
  const folder = IdentityFolder.of(dataDir);
  const before = folder.identity;
  openUnused(dataDir, invitation.role === "worker" ? "worker" : "coordinator");
  let advertise: Address | undefined;
  if (invitation.role === "coordinator") {
    assertNoWorkerOptions(options);
    const own = options.advertise ?? (await addressTowards([url])) ?? hostname();
    advertise = coordinatorAddress(own, options.listen?.port);
  }
  const chosen = before?.name ?? options.name;
  const wish = {
    name: chosen ?? hostName(),
    isNameChosen: chosen !== undefined,
    ...(advertise && { host: advertise.host }),
  };
  const { name, role, members, secrets } = await enrol(folder, { url, invitation }, wish);
  const stored = { ...before?.options, ...storedOptions(options), ...(advertise && { advertise }) };
  const asCoordinator = secrets && { settings: secrets.settings, isNewcomer: true };
  folder.store({ role, name, coordinators: members, options: stored, ...asCoordinator });
  if (role === "coordinator") logInOnCoordinator(folder);
}

export async function logIn(
  address: string,
  options: Pick<JoinOptions, "tokenFile" | "name" | "json">,
): Promise<void> {
  const invitation = await readInvitation(options.tokenFile);
  if (invitation.role === "worker" || invitation.role === "coordinator")
    throw new FanfoldError(
      "USAGE",
      `This invitation is for a ${invitation.role}. Use: fanfold join ${address} --token-file -`,
    );
  // Use a separate folder for each invitation, so that a repeated login uses the same key, and a failed one
  // leaves the current login alone.
  const folder = new IdentityFolder(join(userFolder(), "logins", invitation.id));
  const wish = { name: options.name ?? asName(userName(), "user"), isNameChosen: options.name !== undefined };
  const { name, role, members } = await enrol(folder, { url: coordinatorUrl(address), invitation }, wish);
  folder.store({ role, name, coordinators: members, options: {} });
  logInWith(folder);
  if (options.json) printJson({ name, role, coordinators: members, folder: folder.dir });
  else
    process.stdout.write(
      `Logged in as ${name} (${role}) to ${members.join(", ")}. The credentials are in ${folder.dir}\n`,
    );
}

export function logOut({ json }: { readonly json: boolean }): void {
  const folder = currentLogin();
  rmSync(loginFile(), { force: true });
  // On a coordinator's machine, the login uses the daemon's own folder.
  if (folder?.dir.startsWith(join(userFolder(), "logins")) === true) rmSync(folder.dir, { recursive: true });
  if (json) printJson({ wasLoggedIn: folder !== undefined });
  else process.stdout.write(folder === undefined ? "Not logged in.\n" : "Logged out.\n");
}

async function enrol(
  folder: IdentityFolder,
  { url, invitation }: { readonly url: string; readonly invitation: InvitationText },
  wish: Pick<JoinRequest, "name" | "isNameChosen" | "host">,
): Promise<JoinAnswer> {
  checkedName(wish.name);
  const ca = await fetchAuthority(url, invitation.authority);
  // The key is stored first, so that a request whose reply was lost can be repeated with the same key.
  if (!folder.has("key.pem")) folder.write("key.pem", createKey());
  const publicKey = createPublicKey(folder.read("key.pem"))
    .export({ type: "spki", format: "pem" })
    .toString();
  const body: JoinRequest = { ...wish, invitation: invitation.id, secret: invitation.secret, publicKey };
  const enrolment = {
    urls: [url],
    path: enrolmentPaths.join,
    body,
    tls: { ca },
    patienceMs: electionPatienceMs,
  };
  const answer = await askCoordinators<JoinAnswer>(enrolment);
  if (answer.role !== invitation.role)
    throw new FanfoldError("INVITATION_REFUSED", `The invitation was altered: it is for a ${answer.role}.`);
  folder.write("ca.pem", ca);
  folder.write("cert.pem", answer.certificate);
  if (answer.secrets !== undefined) folder.storeSecrets(answer.secrets);
  return answer;
}

function runDaemon(dataDir: string, options: DaemonOptions): Promise<void> {
  const { role, name } = IdentityFolder.of(dataDir).identity ?? {};
  if (name === undefined)
    throw new FanfoldError(
      "USAGE",
      `${dataDir} has not joined a cluster. Use: fanfold join ADDRESS --token-file FILE`,
    );
  const { advertise, ...others } = options;
  const common = { insecure: false, hostName: [], ...others, dataDir };
  if (role === "worker") {
    const defaults = { listen: defaultListen.worker, networkShuffle: false, passEnv: [] };
    return worker({ ...defaults, ...common, ...(advertise === undefined ? {} : { advertise }) });
  }
  const moved =
    advertise === undefined ? {} : { advertise: coordinatorAddress(advertise, options.listen?.port) };
  return coordinator({ listen: defaultListen.coordinator, ...common, ...moved, id: name });
}

function storedOptions({ dataDir: _dir, name: _name, json: _json, ...options }: DaemonOptions): object {
  return chosenOptions(options);
}

function assertNoWorkerOptions(options: DaemonOptions): void {
  const [name] = Object.keys(storedOptions(options)).filter(
    (each) =>
      ![
        "listen",
        "advertise",
        "hostName",
        "notifyUrl",
        "notifyFormat",
        "notifyWarnings",
        "history",
        "electionTimeout",
      ].includes(each),
  );
  const flag = name?.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
  if (flag !== undefined)
    printWarning({
      code: "SETUP_PROBLEM",
      text: `--${flag} is for workers, and this invitation is for a coordinator`,
    });
}

async function readInvitation(file: string | undefined): Promise<InvitationText> {
  if (file === undefined)
    throw new FanfoldError(
      "USAGE",
      "--token-file is required: a file with an invitation, or - for standard input. Create one with: fanfold cluster invite",
    );
  if (file === "-") {
    if (process.stdin.isTTY) process.stderr.write("Paste the invitation: ");
    const lines = createInterface({ input: process.stdin });
    const { value = "" } = await lines[Symbol.asyncIterator]().next();
    lines.close();
    return parseInvitation(value);
  }
  try {
    return parseInvitation(readFileSync(file, "utf8"));
  } catch (cause) {
    if (cause instanceof FanfoldError) throw cause;
    // The cause quotes the path, which is then the secret.
    if (isInvitation(file))
      throw new FanfoldError(
        "USAGE",
        "--token-file takes a file, not the invitation itself. Pass -, and paste the invitation.",
      );
    throw new FanfoldError("USAGE", `The invitation cannot be read: ${(cause as Error).message}.`, { cause });
  }
}

function openUnused(dataDir: string, kind: FolderKind): void {
  openOwnFolder(resolve(dataDir), kind);
  if (hasLog(dataDir))
    throw new FanfoldError(
      "FOLDER_MISMATCH",
      `${dataDir} already contains a coordinator's log. Use an empty --data-dir.`,
    );
}

function defaultFolder(role: string): string {
  return join(stateFolder(), role);
}

function onlyJoinedFolder(): string {
  const [first, second] = ["worker", "coordinator"]
    .map(defaultFolder)
    .filter((dir) => IdentityFolder.of(dir).has("identity.json"));
  if (first !== undefined && second === undefined) return first;
  throw new FanfoldError(
    "USAGE",
    "Give a coordinator's address and --token-file, or the --data-dir of an earlier start.",
  );
}

function coordinatorUrl(address: string): string {
  return schemed(urlOf(coordinatorAddress(webSocketUrl(address).replace(/^\w+:\/\//, ""))), true);
}

/** Reads `host` or `host:port`. @throws `USAGE` */
function coordinatorAddress(text: string, port: number = defaultListen.coordinator.port): Address {
  const isBareIpv6 = text.split(":").length > 2 && !text.startsWith("[");
  const whole = isBareIpv6 ? `[${text}]:${port}` : /:\d+$/.test(text) ? text : `${text}:${port}`;
  const url = `ws://${whole}`;
  if (/^[\w.:[\]-]+$/.test(whole) && URL.canParse(url) && !isWildcardUrl(url) && !whole.endsWith(":0"))
    return parseListen(whole);
  throw new FanfoldError(
    "USAGE",
    `${text} is not an address that other machines can reach, such as a.example:7101.`,
  );
}

function checkedName(name: string): string {
  if (/^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$/.test(name)) return name;
  throw new FanfoldError("USAGE", "--name must be 1 to 64 letters, digits, '.', '_' or '-'.");
}

function hostName(): string {
  return asName(hostname(), "node");
}

function userName(): string {
  try {
    return userInfo().username;
  } catch {
    // A container's user may have no entry in the password file.
    return "";
  }
}

function asName(text: string, fallback: string): string {
  return (
    text
      .replace(/[^A-Za-z0-9._-]/g, "-")
      .replace(/^[^A-Za-z0-9]+/, "")
      .slice(0, 64) || fallback
  );
}
