/** Computes the URLs at which local processes and other machines reach a listener. */
import { isIPv6 } from "node:net";
import { FanfoldError } from "@fanfold/job";
import type { Listener } from "@fanfold/transport";

/** Addresses that mean every interface. A server can listen on them, but a client cannot connect to them. */
const wildcards: ReadonlySet<string> = new Set(["0.0.0.0", "::"]);

/** Returns the URL for processes on this machine. */
export function ownUrl({ host, port, url }: Pick<Listener, "host" | "port" | "url">): string {
  return wildcards.has(host) ? withAddress(url, `127.0.0.1:${port}`) : url;
}

/** Returns the URL for other machines. `advertise` is a host, or `host:port` if the port is mapped. */
export function advertisedUrl(
  { port, url }: Pick<Listener, "port" | "url">,
  advertise: string | undefined,
): string {
  if (advertise === undefined) return url;
  if (isIPv6(advertise)) return withAddress(url, `[${advertise}]:${port}`);
  return withAddress(url, /:\d+$/.test(advertise) ? advertise : `${advertise}:${port}`);
}

/**
 * Rejects an advertised address that other machines could not connect to.
 *
 * @param port The listening port. An unbracketed IPv6 address that ends in this number is rejected as
 *   ambiguous: the user probably meant a port, but the text parses as a different address (RFC 3986, 3.2.2).
 * @throws `USAGE`
 */
export function checkAdvertised(advertise: string, port: number | undefined): void {
  if (isIPv6(advertise) && advertise.endsWith(`:${port}`)) {
    const host = advertise.slice(0, advertise.lastIndexOf(":"));
    const choices = `${host} alone, or [${host}]:${port}; if the ending is part of the address, [${advertise}]`;
    throw new FanfoldError(
      "USAGE",
      `It is unclear whether ${advertise} ends in a port. Advertise ${choices}.`,
    );
  }
  const isAddress = /^(\[[^\]]+\]|[^:/?#@\s]+)(:\d+)?$/.test(advertise) && URL.canParse(`ws://${advertise}`);
  if (isIPv6(advertise) || isAddress) return;
  const message = `${advertise} is not a valid address to advertise: use a host or host:port, such as w1.example:7200.`;
  throw new FanfoldError("USAGE", message);
}

function withAddress(url: string, address: string): string {
  return url.replace(/^(wss?:\/\/).*$/, `$1${address}`);
}
