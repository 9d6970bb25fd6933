/** Creates keys and X.509 certificates with the library `@peculiar/x509`. */
import {
  createPrivateKey,
  createPublicKey,
  generateKeyPairSync,
  type KeyObject,
  webcrypto,
} from "node:crypto";
import { isIP } from "node:net";
import { domainToASCII } from "node:url";
import type { Extension, X509CertificateCreateParams } from "@peculiar/x509";
import { printWarning } from "../display/print-warning.js";

/** A certificate that may sign others, and its key, as PEM. */
export interface Authority {
  readonly cert: string;
  readonly key: string;
}

export interface Holder {
  readonly name: string;
  readonly role: string;
  readonly publicKey: KeyObject;
  /** The host names for which it may serve. Without any, it is a client certificate only. */
  readonly hosts: readonly string[];
  readonly ttlMs: number;
}

/** Certificates are valid from this long before they are made, because the clocks of other hosts may be behind. */
export const backdatedMs = 300_000;
export const loopbackHosts: readonly string[] = ["localhost", "127.0.0.1", "::1"];

/** NIST P-256 (FIPS 186-5): every TLS implementation supports it, and its keys are small. */
const algorithm = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" } as const;
const authorityTtlMs: number = 3_650 * 24 * 3_600_000;
const authorityNameDigits = 12;

/** Returns the PEM of a new private key. */
export function createKey(): string {
  const { privateKey } = generateKeyPairSync("ec", { namedCurve: algorithm.namedCurve });
  return privateKey.export({ type: "pkcs8", format: "pem" }).toString();
}

/**
 * Creates a root certificate authority or, with `parent`, an intermediate one. `depth` is the number of
 * intermediates that may be below it.
 */
export async function createAuthority(depth: number, parent?: Authority): Promise<Authority> {
  const x509 = await loadX509();
  const key = createKey();
  // The name must be unique, because issuers are looked up by name when an old and a new authority are both
  // trusted.
  const kind = parent === undefined ? "authority" : "signer";
  const subject = `CN=Fanfold cluster ${kind} ${serialNumber().slice(0, authorityNameDigits)}`;
  const extensions = [
    new x509.BasicConstraintsExtension(true, depth, true),
    new x509.KeyUsagesExtension(x509.KeyUsageFlags.keyCertSign | x509.KeyUsageFlags.cRLSign, true),
  ];
  const content = { subject, publicKey: createPublicKey(key), ttlMs: authorityTtlMs, extensions };
  return { cert: await sign(content, parent ?? { key }), key };
}

/** Returns the PEM of a certificate with the holder's name in CN and its role in OU. */
export async function createCertificate(holder: Holder, authority: Authority): Promise<string> {
  const x509 = await loadX509();
  const { name, role, hosts, publicKey, ttlMs } = holder;
  const { serverAuth, clientAuth } = x509.ExtendedKeyUsage;
  const names = [...new Set(hosts.map(normalizedHost))].map((value) => ({
    type: isIP(value) === 0 ? ("dns" as const) : ("ip" as const),
    value,
  }));
  const extensions = [
    new x509.BasicConstraintsExtension(false, undefined, true),
    new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, true),
    new x509.ExtendedKeyUsageExtension(names.length === 0 ? [clientAuth] : [serverAuth, clientAuth]),
    ...(names.length === 0 ? [] : [new x509.SubjectAlternativeNameExtension(names)]),
  ];
  return await sign({ subject: [{ CN: [name] }, { OU: [role] }], publicKey, ttlMs, extensions }, authority);
}

/**
 * Returns a host as a certificate stores it: a name in ASCII (RFC 5280, 4.2.1.6), or an IP address in canonical
 * form, which the library needs.
 */
function normalizedHost(host: string): string {
  const address = host.replace(/^\[(.*)\]$/, "$1").replace(/%.*/, "");
  if (isIP(address) === 6) return new URL(`http://[${address}]`).hostname.slice(1, -1);
  return /^\p{ASCII}*$/u.test(host) ? host : domainToASCII(host) || host;
}

/** Warns unless `host` is a host name or an IP address. The certificate is still good for its other hosts. */
export function checkHost(host: string): void {
  const normalized = normalizedHost(host);
  if (isIP(normalized) !== 0 || /^(?:\*\.)?[\w-]+(?:\.[\w-]+)*\.?$/.test(normalized)) return;
  const advice = /[:/]/.test(host)
    ? "leave out the scheme, the port and the path"
    : "repeat --host for each name";
  const text = `--host ${JSON.stringify(host)} is not a host name or an IP address, so no client will match it; ${advice}`;
  printWarning({ code: "SETUP_PROBLEM", text });
}

interface Content extends Pick<Holder, "publicKey" | "ttlMs"> {
  readonly subject: NonNullable<X509CertificateCreateParams["subject"]>;
  readonly extensions: readonly Extension[];
}

/** Without `signer.cert`, the certificate signs itself. */
async function sign(
  content: Content,
  signer: { readonly cert?: string; readonly key: string },
): Promise<string> {
  const x509 = await loadX509();
  const { subject, ttlMs, extensions } = content;
  const publicKey = new x509.PublicKey(
    new Uint8Array(content.publicKey.export({ type: "spki", format: "der" })),
  );
  const issuer = signer.cert === undefined ? undefined : new x509.X509Certificate(signer.cert);
  const der = createPrivateKey(signer.key).export({ type: "pkcs8", format: "der" });
  const nowMs = Date.now();
  const certificate = await x509.X509CertificateGenerator.create({
    serialNumber: serialNumber(),
    subject,
    issuer: issuer?.subject ?? subject,
    notBefore: new Date(nowMs - backdatedMs),
    notAfter: new Date(nowMs + ttlMs),
    signingAlgorithm: algorithm,
    publicKey,
    signingKey: (await webcrypto.subtle.importKey("pkcs8", der, algorithm, false, ["sign"])) as never,
    extensions: [
      ...extensions,
      // Strict verifiers require both key identifiers (RFC 5280, 4.2.1.1 and 4.2.1.2).
      await x509.AuthorityKeyIdentifierExtension.create(issuer?.publicKey ?? publicKey),
      await x509.SubjectKeyIdentifierExtension.create(publicKey),
    ],
  });
  return `${certificate.toString("pem")}\n`;
}

/** Returns a random positive serial number (RFC 5280, 4.1.2.2). */
function serialNumber(): string {
  const bytes = webcrypto.getRandomValues(new Uint8Array(16));
  bytes[0] = ((bytes[0] ?? 0) & 0x7f) | 0x40;
  return Buffer.from(bytes).toString("hex");
}

async function loadX509(): Promise<typeof import("@peculiar/x509")> {
  // The library needs this polyfill while it loads.
  await import("reflect-metadata");
  const x509 = await import("@peculiar/x509");
  x509.cryptoProvider.set(webcrypto as never);
  return x509;
}
