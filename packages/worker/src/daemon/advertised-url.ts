/** Where a listener is reached: by this machine's own processes, and by others. */
import { isIPv6 } from "node:net";
import { FanfoldError } from "@fanfold/job";
import type { Listener } from "@fanfold/transport";

/** Stand for every address of the machine: fine to listen on, of no use to whoever wants to connect. */
const wildcards: ReadonlySet<string> = new Set(["0.0.0.0", "::"]);

/** For processes of this machine. */
export function ownUrl({ host, port, url }: Pick<Listener, "host" | "port" | "url">): string {
  return wildcards.has(host) ? withAddress(url, `127.0.0.1:${port}`) : url;
}

/** For others: `advertise` is a host, or a host and port where the port is mapped to another. */
export function advertisedUrl(
  { port, url }: Pick<Listener, "port" | "url">,
  advertise: string | undefined,
): string {
  if (advertise === undefined) return url;
  if (isIPv6(advertise)) return withAddress(url, `[${advertise}]:${port}`);
  return withAddress(url, /:\d+$/.test(advertise) ? advertise : `${advertise}:${port}`);
}

/**
 * Refuses what others could not connect to.
 *
 * @param port the one listened on. An IPv6 address that ends in it, without brackets, most likely has it behind it: both
 * together are another address (RFC 3986, 3.2.2).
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
