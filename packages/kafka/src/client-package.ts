/**
 * Loads `@platformatic/kafka`, which provides connections with TLS and SASL, requests and codecs. Users install it, so the parts
 * in use are declared here.
 */
import { createRequire } from "node:module";
import { join } from "node:path";
import { FanfoldError } from "@fanfold/job";

export interface Connection {
  on(event: "error", listener: () => void): void;
  connect(host: string, port: number): Promise<void>;
  isConnected(): boolean;
  readonly socket?: { destroy(): void };
  close(): Promise<void>;
}

export interface Api<Answer> {
  async(connection: Connection, ...given: unknown[]): Promise<Answer>;
}

export interface Metadata {
  readonly brokers: readonly { readonly nodeId: number; readonly host: string; readonly port: number }[];
  readonly topics: readonly {
    readonly errorCode: number;
    readonly topicId?: string;
    readonly partitions: readonly { readonly partitionIndex: number; readonly leaderId: number }[];
  }[];
}

export interface ResponseReader {
  readInt16(): number;
  readInt32(): number;
  readInt64(): bigint;
  readString(isCompact: false): string;
  readNullableBytes(isCompact: false): Buffer | null;
}

export interface ClientPackage {
  readonly clientSoftwareVersion: string;
  readonly Connection: new (clientId: string, options: object) => Connection;
  readonly ProtocolError: new (code: number) => Error;
  readonly apiVersionsV1: {
    readonly api: Api<{
      readonly apiKeys: readonly { readonly apiKey: number; readonly maxVersion: number }[];
    }>;
  };
  readonly metadataV8: { readonly api: Api<Metadata> };
  readonly metadataV10: { readonly api: Api<Metadata> };
  readonly listOffsetsV5: {
    readonly api: Api<{
      readonly topics: readonly {
        readonly partitions: readonly {
          readonly partitionIndex: number;
          readonly offset: bigint;
          readonly leaderEpoch: number;
        }[];
      }[];
    }>;
  };
  readonly offsetForLeaderEpochV3: {
    readonly api: Api<{
      readonly topics: readonly {
        readonly partitions: readonly { readonly partition: number; readonly endOffset: bigint }[];
      }[];
    }>;
  };
  readonly describeConfigsV2: {
    readonly api: Api<{
      readonly results: readonly {
        readonly configs: readonly { readonly name: string; readonly value: string | null }[];
      }[];
    }>;
  };
  readonly fetchV11: { readonly createRequest: unknown };
  createAPI<Answer>(
    ...api: readonly [
      key: number,
      version: number,
      createRequest: unknown,
      parse: (...header: readonly [number, number, number, ResponseReader]) => Answer,
      hasRequestTags: boolean,
      hasResponseTags: boolean,
    ]
  ): Api<Answer>;
  readonly compressionsAlgorithmsByBitmask: Readonly<
    Record<number, { decompressSync(bytes: Buffer): Uint8Array }>
  >;
  crc32c(bytes: Buffer): number;
}

const [name, leastMajor, leastMinor] = ["@platformatic/kafka", 2, 15];
const install = `npm install ${name}@^${leastMajor}.${leastMinor}`;

/** @throws `JOB_LOAD_FAILED` if the package is missing or too old */
export async function loadClient(): Promise<ClientPackage> {
  const client = await imported();
  const [major = 0, minor = 0] = String(client.clientSoftwareVersion).split(".").map(Number);
  if (major > leastMajor || (major === leastMajor && minor >= leastMinor)) return client;
  throw unusable(
    `${name} ${leastMajor}.${leastMinor} or later, and this is ${client.clientSoftwareVersion}. Run "${install}".`,
  );
}

/** Versions that have the entry `apis` print a deprecation when a request is taken from their root. */
async function imported(): Promise<ClientPackage> {
  try {
    // @ts-expect-error: the package is not installed here.
    const root = await import("@platformatic/kafka");
    // @ts-expect-error: the same.
    return { ...root, ...(await import("@platformatic/kafka/apis").catch(() => ({}))) };
  } catch {
    // A script may have it only in its own project, so try the working directory.
  }
  try {
    const load = async (path: string): Promise<object> => createRequire(join(process.cwd(), "job.js"))(path);
    return { ...(await load(name)), ...(await load(`${name}/apis`).catch(() => ({}))) } as ClientPackage;
  } catch (cause) {
    const { code, message } = cause as NodeJS.ErrnoException;
    const reason = code === "MODULE_NOT_FOUND" ? "" : ` (${message})`;
    throw unusable(`the package ${name}${reason}. Run "${install}" in your project.`, cause);
  }
}

function unusable(need: string, cause?: unknown): FanfoldError {
  return new FanfoldError("JOB_LOAD_FAILED", `kafka() needs ${need}`, { cause, details: { retry: "never" } });
}
