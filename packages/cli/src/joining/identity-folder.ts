/** The folder with the credentials that `cluster init`, `join` or `login` has obtained. Only its owner can read it. */
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { FanfoldError } from "@fanfold/job";
import type { ClusterSettings, CoordinatorSecrets } from "@fanfold/protocol";
import type { InvitedRole } from "@fanfold/scheduler";
import type { TlsOptions } from "../connection/tls-options.js";

/** The content of `identity.json`. It is written last, so a folder without it has not joined. */
export interface Identity {
  readonly role: InvitedRole;
  readonly name: string;
  readonly coordinators: readonly string[];
  /** The options of the daemon that were given to `cluster init` or `join`. */
  readonly options: Readonly<Record<string, unknown>>;
  /** The cluster's shared settings. Set only for a coordinator. */
  readonly settings?: ClusterSettings;
  /** Set for a coordinator that has yet to add itself to the cluster's members. */
  readonly isNewcomer?: boolean;
}

/** The files of the folder, in the order in which they are written. */
const fileNames = [
  "ca.pem",
  "ca-key.pem",
  "key.pem",
  "cert.pem",
  "signer.pem",
  "signer-key.pem",
  "secret",
  "identity.json",
] as const;
type FileName = (typeof fileNames)[number];

const identityFormat = 1;

export class IdentityFolder {
  readonly dir: string;

  static of(dataDir: string): IdentityFolder {
    return new IdentityFolder(join(dataDir, "credentials"));
  }

  constructor(dir: string) {
    this.dir = resolve(dir);
  }

  path(name: FileName): string {
    return join(this.dir, name);
  }

  has(name: FileName): boolean {
    return existsSync(this.path(name));
  }

  /** @throws `USAGE` */
  read(name: FileName): string {
    try {
      return readFileSync(this.path(name), "utf8");
    } catch (cause) {
      throw new FanfoldError("USAGE", `The credentials cannot be read: ${(cause as Error).message}.`, {
        cause,
      });
    }
  }

  /** Replaces a file in one step, because a daemon or another command may be reading it. @throws `USAGE` */
  write(name: FileName, text: string): void {
    const part = `${this.path(name)}.${process.pid}`;
    try {
      mkdirSync(this.dir, { recursive: true, mode: 0o700 });
      writeFileSync(part, text, { mode: 0o600, flush: true });
      renameSync(part, this.path(name));
    } catch (cause) {
      throw new FanfoldError("USAGE", `The credentials cannot be stored: ${(cause as Error).message}.`, {
        cause,
      });
    }
  }

  /** @throws `USAGE`, `FORMAT_UNSUPPORTED` */
  get identity(): Identity | undefined {
    if (!this.has("identity.json")) return undefined;
    const text = this.read("identity.json");
    let stored: (Identity & { readonly format?: number }) | undefined;
    try {
      stored = JSON.parse(text);
    } catch {
      // Ignore invalid JSON here. The format check below refuses the file.
    }
    if (stored?.format === identityFormat) return stored;
    throw new FanfoldError(
      "FORMAT_UNSUPPORTED",
      `${this.path("identity.json")} is damaged, or was written by a newer version of Fanfold.`,
    );
  }

  store(identity: Identity): void {
    this.write("identity.json", `${JSON.stringify({ ...identity, format: identityFormat }, null, 2)}\n`);
  }

  update(change: Partial<Identity>): void {
    const { identity } = this;
    if (identity !== undefined) this.store({ ...identity, ...change });
  }

  /** @throws `USAGE` */
  copyTo(other: IdentityFolder): void {
    for (const name of fileNames) if (this.has(name)) other.write(name, this.read(name));
  }

  storeSecrets({ secret, signer, signerKey }: CoordinatorSecrets): void {
    this.write("secret", `${secret}\n`);
    this.write("signer.pem", signer);
    this.write("signer-key.pem", signerKey);
  }

  /** The options that name these files. */
  get options(): Required<TlsOptions> & { readonly tokenFile?: string } {
    const tls = { tlsCa: this.path("ca.pem"), tlsCert: this.path("cert.pem"), tlsKey: this.path("key.pem") };
    return this.has("secret") ? { ...tls, tokenFile: this.path("secret") } : tls;
  }
}
