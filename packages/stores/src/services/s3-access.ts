/// <reference path="./credential-libraries.d.ts" />
/**
 * Finds the credentials for S3: in environment variables, in the files of `~/.aws`, or from a role. Their source is found
 * once for each setting of the variables, and afterwards they are only renewed from that source.
 */
import { FanfoldError } from "@fanfold/job";
import {
  type Expiring,
  givenAccess,
  nextSearchMs,
  renewedBeforeMs,
  useAccess,
} from "../places/store-access.js";
import { type Profile, profileOf, type S3Settings, s3Settings } from "../requests/s3-settings.js";
import { type Variables, variableNames } from "../store-variables.js";
import { AccessSources } from "./access-sources.js";

interface Credentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string;
  /** When the credentials of a role expire, in milliseconds since 1970. */
  readonly expiresMs?: number;
}

export interface S3Access extends S3Settings, Credentials, Pick<Expiring, "lacks"> {}

class NoCredentials extends FanfoldError {}

type AskForRole = (region: string) => Promise<Credentials | undefined>;

const rolePauseMs = 5_000;
/**
 * How often credential files are read again. They do not say when their session token expires, and other
 * programs rewrite them.
 */
const filePauseMs = 1_000;

const sources = new AccessSources(
  variableNames.s3,
  (variables, afterSearch) =>
    new S3AccessSource(variables, (region) =>
      roleOfAws(region, variables["AWS_PROFILE"]).finally(afterSearch),
    ),
);

/** Makes this process use the given S3 settings and credentials from now on. */
export function useS3Access(access: S3Access): void {
  useAccess("s3", access);
}

/** @throws `USAGE` if a setting is invalid */
export async function s3Access(): Promise<S3Access> {
  return givenAccess<S3Access>("s3") ?? sources.current().getOrAnonymous();
}

export async function s3Variables(): Promise<Variables> {
  const { region, addressing, endpoint, headers = {} } = await s3Access();
  // A customer's encryption key is a credential.
  const plain = Object.entries(headers).filter(([name]) => !name.includes("-customer-"));
  return {
    AWS_DEFAULT_REGION: region,
    AWS_ENDPOINT_URL: endpoint,
    FANFOLD_S3_ADDRESSING: addressing,
    FANFOLD_S3_HEADERS: plain.map((pair) => pair.join("=")).join(),
  };
}

export class S3AccessSource {
  readonly #variables: Variables;
  readonly #askForRole: AskForRole;
  #found:
    | { readonly settings: S3Settings; readonly renew: () => Promise<Credentials | undefined> }
    | undefined;
  #access: S3Access | undefined;
  #anonymous: { readonly access: S3Access; readonly untilMs: number } | undefined;
  #dueMs = 0;
  #asking: Promise<S3Access> | undefined;

  constructor(variables: Variables, askForRole: AskForRole = roleOfAws) {
    this.#variables = variables;
    this.#askForRole = askForRole;
  }

  /** Without credentials, public buckets can still be read. @throws `USAGE` if a setting is invalid */
  async getOrAnonymous(): Promise<S3Access> {
    const startedMs = Date.now();
    if (this.#anonymous !== undefined && startedMs < this.#anonymous.untilMs) return this.#anonymous.access;
    try {
      return await this.get();
    } catch (error) {
      if (this.#found !== undefined || !(error instanceof NoCredentials)) throw error;
      const settings = s3Settings(this.#variables, await profileOf(this.#variables));
      const access = { ...settings, accessKeyId: "", secretAccessKey: "", lacks: error.message };
      this.#anonymous = { access, untilMs: nextSearchMs(startedMs) };
      return access;
    }
  }

  /** @throws `USAGE` if there are no credentials, or a setting is invalid */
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
  return new NoCredentials("USAGE", message);
}

async function roleOfAws(region: string, profile?: string): Promise<Credentials | undefined> {
  const library = await import("@aws-sdk/credential-providers").catch(() => undefined);
  if (library === undefined) return undefined;
  try {
    const role = await library.fromNodeProviderChain({
      clientConfig: { region },
      ...(profile ? { profile } : {}),
    })();
    const { accessKeyId, secretAccessKey, sessionToken, expiration } = role;
    return {
      accessKeyId,
      secretAccessKey,
      ...(sessionToken === undefined ? {} : { sessionToken }),
      ...(expiration === undefined ? {} : { expiresMs: expiration.getTime() }),
    };
  } catch (error) {
    const message = `The AWS SDK found no credentials for S3 on this machine (${(error as Error).message}).`;
    throw new NoCredentials("USAGE", message, { cause: error });
  }
}
