/** Completes the options of a daemon whose data folder was made by `cluster init` or `join`. */
import { createSocket } from "node:dgram";
import { lookup } from "node:dns/promises";
import { once } from "node:events";
import { FanfoldError } from "@fanfold/job";
import { hostOfUrl, isLoopback } from "@fanfold/transport";
import type { TlsOptions } from "../connection/tls-options.js";
import { type Address, defaultListen } from "../option-values.js";
import { type Identity, IdentityFolder } from "./identity-folder.js";

export interface Joined {
  readonly folder: IdentityFolder;
  readonly identity: Identity;
}

/**
 * Returns the credentials in a data folder that `cluster init` or `join` has made. Returns `undefined` for
 * any other folder, and if the options name a certificate. @throws `FOLDER_MISMATCH`
 */
export function joinedIn(
  options: TlsOptions & { readonly dataDir: string },
  role: Identity["role"],
): Joined | undefined {
  const folder = IdentityFolder.of(options.dataDir);
  const identity = options.tlsCert === undefined ? folder.identity : undefined;
  if (identity === undefined || identity.role === role) return identity && { folder, identity };
  const message = `${options.dataDir} belongs to the ${identity.role} ${identity.name}. Give each daemon its own --data-dir.`;
  throw new FanfoldError("FOLDER_MISMATCH", message);
}

/** Returns the options that were set explicitly, and omits those that have their default value. */
export function chosenOptions<T extends object>(options: T): Partial<T> {
  const isDefault = (value: unknown): boolean =>
    value === undefined ||
    value === false ||
    value === defaultListen.coordinator ||
    value === defaultListen.worker ||
    (typeof value === "object" && Object.keys(value ?? {}).length === 0);
  return Object.fromEntries(Object.entries(options).filter(([, value]) => !isDefault(value))) as Partial<T>;
}

/**
 * Returns the address to listen on for an advertised one: loopback if that is advertised, otherwise all
 * interfaces.
 */
export function listenerFor({ host, port }: Address): Address {
  return { host: isLoopback(host) ? host : "::", port };
}

/**
 * Returns the local address that this machine would use to reach one of the URLs; `undefined` without a
 * network. No packet is sent.
 */
export async function addressTowards(urls: readonly string[]): Promise<string | undefined> {
  for (const url of urls) {
    const found = await lookup(hostOfUrl(url)).catch(() => undefined);
    if (found === undefined) continue;
    const socket = createSocket(found.family === 6 ? "udp6" : "udp4");
    socket.connect(1, found.address);
    const address = await once(socket, "connect").then(
      () => socket.address().address,
      () => undefined,
    );
    socket.close();
    if (address !== undefined) return address;
  }
  return undefined;
}
