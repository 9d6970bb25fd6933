/**
 * Keeps a daemon's token or secret, certificate and certificate authority current. It reads their files again when
 * they change and on SIGHUP, and warns before they expire. New connections use the new credentials. Open
 * connections end when the old ones expire, and are then reopened.
 */
import { X509Certificate } from "node:crypto";
import { readFile } from "node:fs/promises";
import { setTimeout } from "node:timers/promises";
import { createSecureContext } from "node:tls";
import type { NodeLog } from "@fanfold/coordinator";
import { type Expiry, expiryWarningMs } from "@fanfold/monitor";
import {
  certificatesIn,
  type Listener,
  looksSigned,
  readToken as readClaims,
  type Surroundings,
  systemSurroundings,
  type TlsIdentity,
} from "@fanfold/transport";
import { readToken } from "../files/token-file.js";
import { type TlsOptions, tlsIdentityOf } from "./tls-options.js";

/**
 * How often the files are read. They are compared by content, because a mounted secret is replaced by way of
 * links that no file watcher follows.
 */
const pollMs = 1_000;
const warningIntervalMs: number = 24 * 3_600_000;

type CredentialOptions = TlsOptions & { readonly tokenFile?: string };

export class Credentials {
  readonly #options: CredentialOptions;
  readonly #log: NodeLog;
  /** The token that the daemon was started with. It is still used for outgoing connections. */
  readonly #firstToken: string;
  readonly #listeners: Listener[] = [];
  /** When each warning was last logged. */
  readonly #warnedMs = new Map<string, number>();
  #onRenewed: () => void = () => undefined;
  #token: string;
  #tls: TlsIdentity | undefined;
  #expiries: readonly Expiry[];

  /** `token` is empty for a worker that has only a certificate. */
  constructor(options: CredentialOptions, token: string, log: NodeLog) {
    this.#options = options;
    this.#log = log;
    this.#firstToken = token;
    this.#token = token;
    this.#tls = tlsIdentityOf(options);
    this.#expiries = expiriesOf(token, this.#tls);
  }

  /** The network, clock and other services of the process, set up so that connections use the current credentials. */
  get surroundings(): Surroundings {
    const { dial, listen } = systemSurroundings.network;
    const network: Surroundings["network"] = {
      dial: (options, codec, handlers) => {
        const token = options.token === this.#firstToken ? this.#token : options.token;
        return dial({ ...(this.#tls && { tls: this.#tls }), ...options, token }, codec, handlers);
      },
      listen: async (options, routes) => {
        const listener = await listen(
          this.#tls?.cert === undefined ? options : { tls: this.#tls, ...options },
          routes,
        );
        this.#listeners.push(listener);
        return listener;
      },
    };
    return { ...systemSurroundings, network };
  }

  get token(): string {
    return this.#token;
  }

  readonly tls = (): TlsIdentity | undefined => this.#tls;

  /**
   * Calls `listener` whenever credentials are renewed. It also calls it immediately, in case they changed while the
   * daemon was starting.
   */
  onRenewed(listener: () => void): void {
    this.#onRenewed = listener;
    listener();
  }

  readonly expiries = (): readonly Expiry[] => this.#expiries;

  /** Describes an expired credential; `undefined` if all are valid. */
  get problem(): string | undefined {
    const expired = this.#expiries.find(({ expiresMs }) => expiresMs <= Date.now());
    return expired === undefined ? undefined : `its ${expired.credential} has expired`;
  }

  /** Watches the files until the process ends. */
  watch(): void {
    process.on("SIGHUP", () => {
      this.#warnedMs.clear();
      if (!this.#reload()) this.#log.info({}, "SIGHUP: the credentials are unchanged");
    });
    void this.#poll();
    this.#warnOfExpiry();
  }

  /** Reads the files without blocking, so that a slow disk delays no heartbeat. A reload then finds them in the system's cache. */
  async #poll(): Promise<void> {
    const { tokenFile, tlsCa, tlsCert, tlsKey } = this.#options;
    for (;;) {
      await setTimeout(pollMs, undefined, { ref: false });
      const { ca, cert, key } = this.#tls ?? {};
      let isSame = true;
      for (const [path, used] of [
        [tokenFile, this.#token],
        [tlsCa, ca],
        [tlsCert, cert],
        [tlsKey, key],
      ])
        if (path !== undefined && (await readFile(path, "utf8").catch(() => "")).trim() !== used?.trim())
          isSame = false;
      if (isSame) this.#warnOfExpiry();
      else this.#reload();
    }
  }

  /** Returns whether anything has changed. A file that is missing or half written leaves the old credential in use. */
  #reload(): boolean {
    const changes = [() => this.#reloadToken(), () => this.#reloadTls()].map((reload) => {
      try {
        return reload();
      } catch (error) {
        this.#daily("warn", `the credentials were not reloaded: ${(error as Error).message}`);
        return false;
      }
    });
    if (changes.includes(true)) this.#onRenewed();
    this.#warnOfExpiry();
    return changes.includes(true);
  }

  #reloadToken(): boolean {
    const { tokenFile } = this.#options;
    const token = tokenFile === undefined ? this.#token : readToken(tokenFile);
    if (token === this.#token) return false;
    if (looksSigned(token) !== looksSigned(this.#token))
      throw new Error(
        `${tokenFile} has changed between a secret and a token for one role, which needs a restart`,
      );
    this.#expiries = expiriesOf(token, this.#tls);
    this.#token = token;
    this.#log.info({ file: tokenFile }, `the ${looksSigned(token) ? "token" : "secret"} was reloaded`);
    return true;
  }

  #reloadTls(): boolean {
    const tls = tlsIdentityOf(this.#options);
    if (tls === undefined || JSON.stringify(tls) === JSON.stringify(this.#tls)) return false;
    // This throws if the certificate and the key do not match, as when only one of them has been replaced so far.
    createSecureContext(tls);
    if (tls.ca !== undefined && endOfCertificates(tls.ca, Math.max) === undefined)
      throw new Error(`${this.#options.tlsCa} has no complete certificate`);
    this.#expiries = expiriesOf(this.#token, tls);
    const before = this.#tls;
    this.#tls = tls;
    for (const listener of this.#listeners) listener.renew?.(tls);
    if (tls.ca !== before?.ca) this.#log.info({ file: this.#options.tlsCa }, "the authority was reloaded");
    if (tls.cert !== before?.cert)
      this.#log.info({ file: this.#options.tlsCert }, "the certificate was reloaded");
    return true;
  }

  #warnOfExpiry(): void {
    const { tokenFile = "FANFOLD_TOKEN", tlsCert, tlsCa } = this.#options;
    const places = { token: tokenFile, certificate: tlsCert, authority: tlsCa };
    for (const { credential, expiresMs } of this.#expiries) {
      const what = `the ${credential} in ${places[credential]}`;
      const when = new Date(expiresMs).toISOString();
      if (expiresMs <= Date.now()) this.#daily("error", `${what} expired at ${when}: replace it`);
      else if (expiresMs - Date.now() <= expiryWarningMs)
        this.#daily("warn", `${what} expires at ${when}: replace it before then`);
    }
  }

  #daily(level: "warn" | "error", text: string): void {
    const nowMs = performance.now();
    if (nowMs - (this.#warnedMs.get(text) ?? Number.NEGATIVE_INFINITY) < warningIntervalMs) return;
    this.#warnedMs.set(text, nowMs);
    this.#log[level]({}, text);
  }
}

function expiriesOf(token: string, tls: TlsIdentity | undefined): Expiry[] {
  const ends = [
    ["token", looksSigned(token) ? endOf(() => readClaims(token).expiresMs) : undefined],
    ["certificate", endOfCertificates(tls?.cert, Math.min)],
    // Use the latest expiry, because the file may hold both an old authority and its successor.
    ["authority", endOfCertificates(tls?.ca, Math.max)],
  ] as const;
  return ends.flatMap(([credential, expiresMs]) =>
    expiresMs === undefined ? [] : [{ credential, expiresMs }],
  );
}

function endOfCertificates(
  pem: string | undefined,
  choose: (...ends: number[]) => number,
): number | undefined {
  const ends = (): number[] =>
    certificatesIn(pem).map((block) => Date.parse(new X509Certificate(block).validTo));
  return certificatesIn(pem).length === 0 ? undefined : endOf(() => choose(...ends()));
}

/**
 * Returns the expiry time, or `undefined` if the credential cannot be parsed. The peer that receives it
 * reports that error.
 */
function endOf(read: () => number): number | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
