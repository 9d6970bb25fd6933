/** Parses and compares locations: paths on a disk, and places in stores such as `s3://bucket/key`. */
import { isAbsolute, posix, relative, resolve } from "node:path";
import { env } from "node:process";
import { fileURLToPath } from "node:url";
import { catalogScheme, FanfoldError, withFlags } from "@fanfold/job";
import { nameNodesOf } from "./hdfs-location.js";

export interface ObjectPlace {
  /** Names the store, as in `s3://`. */
  readonly scheme: string;
  readonly bucket: string;
  /** A key or key prefix, without a slash at either end; empty for the whole bucket. */
  readonly key: string;
}

const form = /^([a-z][a-z0-9+.-]+):\/\/([^/]*)\/?(.*)$/is;
/** The variable that lists the modules of the user's own stores. */
export const storesVariable = "FANFOLD_STORES";

/**
 * The variable that lists the headers for web servers. It lacks the prefix `FANFOLD_`, so that it can be
 * passed to executors.
 */
export const headersVariable = "HTTP_INPUT_HEADERS";

/** Whether a job's input or output is in an object store, and not on a disk. */
export function isInStore(location: string): boolean {
  return form.test(location);
}

const builtInSchemes = ["s3", "s3a", "webhdfs", "az", "abfss", "gs"] as const;
export type BuiltInScheme = (typeof builtInSchemes)[number];

export function isBuiltIn(scheme: string): scheme is BuiltInScheme {
  return builtInSchemes.includes(scheme as BuiltInScheme);
}

export function objectLocation({ scheme, bucket, key }: ObjectPlace): string {
  return `${scheme}://${bucket}/${key}`;
}

/** @throws `USAGE` */
export function objectPlaceOf(location: string): ObjectPlace {
  const [, scheme = "", bucket = "", key = ""] = form.exec(location) ?? [];
  if (isWebScheme(scheme)) return webPlace(location);
  if (scheme === "hdfs") return hdfsPlace(nameNodesOf(bucket), key);
  if (scheme === "webhdfs") return hdfsPlace(bucket, key);
  if (scheme === "abfss" && bucket.includes("@")) return azurePlace(bucket, key);
  // The bucket name may contain a secret here, so the message leaves it out.
  if (/[@:]/.test(bucket))
    throw new FanfoldError(
      "USAGE",
      `An ${scheme}:// path must begin with the bucket name only. Credentials belong in the worker's environment${scheme.startsWith("s3") ? withFlags`, and the endpoint of S3 in --s3-endpoint` : ""}.`,
    );
  if (!/^[A-Za-z0-9][\w.-]+$/.test(bucket))
    throw new FanfoldError("USAGE", `${location} does not name a bucket; write ${scheme}://bucket/path.`);
  return { scheme, bucket, key: key.replace(/\/+$/, "") };
}

export function isWebScheme(scheme: string): boolean {
  return scheme === "https" || scheme === "http";
}

/**
 * Parses an HTTP URL as a location. The bucket is the host and port. The key is the rest, including the query
 * and any trailing slash.
 */
function webPlace(location: string): ObjectPlace {
  const [, scheme = "", bucket = "", rest = ""] = /^(\w+):\/\/([^/?#]*)\/?([^#]*)/s.exec(location) ?? [];
  if (bucket.includes("@"))
    throw new FanfoldError(
      "USAGE",
      `A URL must not hold a user or a password, because jobs are stored and shown. Put a header in ${headersVariable}.`,
    );
  if (!URL.canParse(`${scheme}://${bucket}`))
    throw new FanfoldError("USAGE", `${location} is not a valid URL.`);
  return { scheme, bucket, key: rest };
}

/** Parses a location with an account. Only Azure's own hosts are accepted, because they get the workers' credentials. */
function azurePlace(bucket: string, key: string): ObjectPlace {
  if (
    /^[a-z0-9$][a-z0-9-]+@[a-z0-9]{3,24}\.(?:dfs|blob)\.core\.(?:windows\.net|chinacloudapi\.cn|usgovcloudapi\.net)$/.test(
      bucket,
    )
  )
    return { scheme: "abfss", bucket, key: key.replace(/\/+$/, "") };
  throw new FanfoldError(
    "USAGE",
    "An abfss:// path must have the form abfss://CONTAINER@ACCOUNT.dfs.core.windows.net/path, in lower case.",
  );
}

/** Parses an HDFS location. The bucket is the list of NameNode addresses. */
function hdfsPlace(nameNodes: string, path: string): ObjectPlace {
  if (nameNodes.split(",").every((address) => /^[\w.-]+:\d+$/.test(address)))
    return { scheme: "webhdfs", bucket: nameNodes, key: posix.resolve("/", path).slice(1) };
  throw new FanfoldError(
    "USAGE",
    "A path on HDFS needs the NameNode's host and HTTP port: webhdfs://NAMENODE:9870/path.",
  );
}

/**
 * Returns an input or output in the form that jobs store: a location in a store, or an absolute path on this
 * machine.
 *
 * @throws `USAGE` for an unsupported scheme
 */
export function resolveLocation(location: string): string {
  if (!isInStore(location)) return resolve(location);
  if (location.startsWith(catalogScheme)) return location;
  const [, path] = /^file:\/\/(?:localhost)?(\/.*)$/s.exec(location) ?? [];
  if (path !== undefined) return resolve(pathOfUrl(path));
  const [scheme = ""] = location.split(":");
  if (env[storesVariable]) return objectLocation(objectPlaceOf(location));
  if (isBuiltIn(scheme) || scheme === "hdfs" || isWebScheme(scheme))
    return objectLocation(objectPlaceOf(location.replace(/^s3a:/, "s3:")));
  const advice = adviceOn(scheme) || ` To add other stores, list their modules in ${storesVariable}.`;
  const message = `Fanfold reads and writes files and s3://, az://, abfss://, gs://, hdfs:// and webhdfs:// paths, and reads https:// URLs, but not ${scheme === "file" ? "a file:// URL with a host" : `${scheme}://`}.${advice}`;
  throw new FanfoldError("USAGE", message);
}

/** A `?` stays a part of the path, because it may belong to a glob. So does a `%` that is not an escape. */
function pathOfUrl(path: string): string {
  try {
    return fileURLToPath(`file://${path.replace(/[?#]|%(?![\da-f]{2})/gi, encodeURIComponent)}`);
  } catch (cause) {
    throw new FanfoldError("USAGE", `file://${path} is not a valid URL of a file.`, { cause });
  }
}

/** Returns a sentence on what to write in place of a scheme that other programs have; otherwise an empty text. */
export function adviceOn(given: string): string {
  const scheme = given.toLowerCase();
  if (scheme !== given && (isBuiltIn(scheme) || /^(?:https?|hdfs|file)$/.test(scheme)))
    return ` Write ${scheme}:// in lower case.`;
  if (scheme === "file") return " Write file:///path with three slashes, or only the path.";
  if (/^(?:abfs|wasbs?|adls?|azure)$/.test(scheme))
    return " For Azure, write az://CONTAINER/path or abfss://CONTAINER@ACCOUNT.dfs.core.windows.net/path.";
  if (scheme === "gcs") return " For Google Cloud Storage, write gs://bucket/path.";
  if (/^(?:s3n|r2|oss|cosn?|minio)$/.test(scheme))
    return withFlags` For a service with the interface of S3, write s3://bucket/path, and give --s3-endpoint.`;
  if (/^postgres(?:ql)?$/.test(scheme))
    return " A database is not a path: declare the input with postgres().";
  if (/^(?:mysql|mariadb)$/.test(scheme))
    return " A database is not a path: read it with the package mysql2, as the recipe in docs/extending.md shows. A job needs defineSource(), and writeBatches() writes.";
  if (/^mongodb(?:\+srv)?$/.test(scheme))
    return ' A database is not a path: read a cursor of the package mongodb, as in from(client.db().collection("orders").find()). A job needs defineSource(), and writeBatches() writes.';
  return scheme === "hf" ? " For Hugging Face, give the https:// URL of a file." : "";
}

/** Whether the meaning of a location depends on the working directory. */
export function isRelativeLocation(location: string): boolean {
  return !isInStore(location) && !isAbsolute(location);
}

/** Returns the location as it is written in the folder `from`. A relative `location` is first resolved against `base`. */
export function locationFrom(from: string, location: string, base = "."): string {
  return isInStore(location) ? location : relative(from, resolve(base, location)) || ".";
}

/** Returns the locations at which two machines may see different files, because that depends on their mounts. */
export function mountedLocations(locations: readonly string[]): string[] {
  return locations.filter((location) => !isInStore(location));
}

/** Whether `inner` equals `outer`, or is inside it. */
export function isWithin(inner: string, outer: string): boolean {
  return inner === outer || inner.startsWith(outer.endsWith("/") ? outer : `${outer}/`);
}
