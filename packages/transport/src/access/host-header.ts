/**
 * Checks the Host header against DNS rebinding. Another site can point its own name at this server, and the
 * browser then treats both as one origin. The header still has that site's name.
 */
import { isIP } from "node:net";

const loopbackNames: ReadonlySet<string> = new Set(["localhost", "127.0.0.1", "::1"]);

/** Accepts loopback names, IP addresses (which cannot be rebound), and the server's own `hostNames`. */
export function isOwnHost(header: string | undefined, hostNames: ReadonlySet<string>): boolean {
  const name = hostNameOf(header ?? "");
  return loopbackNames.has(name) || isIP(name) !== 0 || hostNames.has(name);
}

/** Removes the port and brackets: `[::1]:7101` becomes `::1`. */
export function hostNameOf(host: string): string {
  // Test for IPv6 only if there are two colons. Node takes 20 ms to compile its pattern, which matters for a
  // short job.
  const isBare = host.indexOf(":") < host.lastIndexOf(":") && !host.startsWith("[");
  if (isBare && isIP(host) === 6) return host.toLowerCase();
  const name = host.toLowerCase().replace(/:\d{1,5}$/, "");
  return name.startsWith("[") && name.endsWith("]") ? name.slice(1, -1) : name.replace(/\.$/, "");
}

/** Whether a host is a loopback address, which no other machine can reach. */
export function isLoopback(host: string): boolean {
  const name = hostNameOf(host);
  return name === "localhost" || name === "::1" || (isIP(name) === 4 && name.startsWith("127."));
}
