/// <reference path="./aws-credentials.d.ts" />
/**
 * Finds the credentials for S3: in environment variables, in the files of `~/.aws`, or from a role.
 *
 * Credentials are never part of a job, a path or a message. A worker finds their source once, and afterwards
 * only renews them from that source. Its executors get them from the worker, because they lack its variables
 * and would find a different identity or service.
 */
import { FanfoldError } from "@fanfold/job";
import { type Profile, profileOf, type S3Settings, s3Settings, type Variables } from "./s3-settings.js";

interface Credentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string;
  /** When the credentials of a role expire, in milliseconds since 1970. */
  readonly expiresMs?: number;
}

export interface S3Access extends S3Settings, Credentials {}

type AskForRole = (region: string) => Promise<Credentials | undefined>;

/** The credentials of a role are renewed this long before they expire. */
const renewedBeforeMs = 5 * 60_000;
const rolePauseMs = 5_000;
/**
 * How often credential files are read again. They do not say when their session token expires, and other
 * programs rewrite them.
 */
const filePauseMs = 1_000;

let given: S3Access | undefined;
let isLender = false;
let own: S3AccessSource | undefined;

/** Makes this process use the given S3 settings and credentials from now on. */
export function useS3Access(access: S3Access): void {
  given = access;
}

/** Returns the current settings and credentials as text, for a worker's executors. @throws the same errors as `s3Access` */
export async function lentS3Access(): Promise<string> {
  isLender = true;
  return JSON.stringify(await s3Access());
}

/**
 * Uses the S3 settings and credentials that a worker has sent to this executor. An executor that runs inside
 * the worker's process keeps the worker's own.
 */
export function acceptS3Access(text: string): void {
  if (!isLender) given = JSON.parse(text) as S3Access;
}

/** @throws `USAGE` if there are no credentials, or a setting is invalid */
export async function s3Access(): Promise<S3Access> {
  if (given !== undefined) return given;
  own ??= new S3AccessSource(process.env);
  return own.get();
}

export class S3AccessSource {
  readonly #variables: Variables;
  readonly #askForRole: AskForRole;
  #found:
    | { readonly settings: S3Settings; readonly renew: () => Promise<Credentials | undefined> }
    | undefined;
  #access: S3Access | undefined;
  #dueMs = 0;
  #asking: Promise<S3Access> | undefined;

  constructor(variables: Variables, askForRole: AskForRole = roleOfAws) {
    this.#variables = variables;
    this.#askForRole = askForRole;
  }

  /** @throws the same errors as `s3Access` */
  async get(): Promise<S3Access> {
    if (this.#access !== undefined && Date.now() < this.#dueMs) return this.#access;
    this.#asking ??= this.#ask().finally(() => {
      this.#asking = undefined;
    });
    return this.#asking;
  }

  async #ask(): Promise<S3Access> {
    const [found, last] = [this.#found ?? (await this.#find()), this.#access];
    // If the renewal fails, keep the old credentials until they expire. The source may be briefly
    // unavailable, or a file may be half written.
    const renewed = await found.renew().catch((error: unknown) => {
      if (last === undefined || Date.now() >= (last.expiresMs ?? Number.POSITIVE_INFINITY)) throw error;
    });
    const access = renewed ? { ...found.settings, ...renewed } : last;
    if (access === undefined) throw noCredentials();
    const { expiresMs } = access;
    this.#dueMs =
      expiresMs === undefined
        ? Date.now() + filePauseMs
        : Math.max(Date.now() + rolePauseMs, expiresMs - renewedBeforeMs);
    [this.#found, this.#access] = [found, access];
    return access;
  }

  async #find(): Promise<{
    readonly settings: S3Settings;
    readonly renew: () => Promise<Credentials | undefined>;
  }> {
    const variables = this.#variables;
    const profile = await profileOf(variables);
    const settings = s3Settings(variables, profile);
    const fixed = keysIn(variables, (name) => name.toUpperCase());
    if (fixed !== undefined) return { settings, renew: async () => fixed };
    // If the profile has a role, its keys are only used to assume that role.
    if (!profile["role_arn"] && keysIn(profile) !== undefined)
      return { settings, renew: async () => keysIn(await profileOf(variables)) };
    let lasting: Credentials | undefined;
    const renew = async (): Promise<Credentials | undefined> => {
      const role = lasting ?? (await this.#askForRole(settings.region));
      if (role?.expiresMs === undefined) lasting = role;
      return role;
    };
    return { settings, renew };
  }
}

function keysIn(
  values: Profile | Variables,
  nameOf = (name: string): string => name,
): Credentials | undefined {
  const [accessKeyId, secretAccessKey, sessionToken] = [
    "aws_access_key_id",
    "aws_secret_access_key",
    "aws_session_token",
  ].map((name) => values[nameOf(name)]);
  if (!accessKeyId || !secretAccessKey) return undefined;
  return { accessKeyId, secretAccessKey, ...(sessionToken ? { sessionToken } : {}) };
}

function noCredentials(): FanfoldError {
  const message =
    "There are no credentials for S3 here. Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_PROFILE, where the workers run. " +
    "For AWS roles (machines, containers, SSO, role_arn, credential_process), install the AWS credential providers next to fanfold: npm install @aws-sdk/credential-providers";
  return new FanfoldError("USAGE", message);
}

async function roleOfAws(region: string): Promise<Credentials | undefined> {
  const library = await import("@aws-sdk/credential-providers").catch(() => undefined);
  if (library === undefined) return undefined;
  try {
    const role = await library.fromNodeProviderChain({ clientConfig: { region } })();
    const { accessKeyId, secretAccessKey, sessionToken, expiration } = role;
    return {
      accessKeyId,
      secretAccessKey,
      ...(sessionToken === undefined ? {} : { sessionToken }),
      ...(expiration === undefined ? {} : { expiresMs: expiration.getTime() }),
    };
  } catch (error) {
    const message = `The AWS SDK found no credentials for S3 on this machine (${(error as Error).message}).`;
    throw new FanfoldError("USAGE", message, { cause: error });
  }
}
