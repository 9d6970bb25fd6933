/** Parses and compares locations: paths on a disk, and places in stores such as `s3://bucket/key`. */
import { isAbsolute, posix, relative, resolve } from "node:path";
import { env } from "node:process";
import { FanfoldError } from "@fanfold/job";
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

export function isOnS3(location: string): boolean {
  return location.startsWith("s3://");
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
  // The bucket name may contain a secret here, so the message leaves it out.
  if (/[@:]/.test(bucket))
    throw new FanfoldError(
      "USAGE",
      `An ${scheme}:// path must begin with the bucket name only. Credentials belong in the worker's environment, and the endpoint of S3 in --s3-endpoint.`,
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
  const [scheme = ""] = location.split(":");
  if (["s3", "hdfs", "webhdfs"].includes(scheme) || isWebScheme(scheme) || env[storesVariable])
    return objectLocation(objectPlaceOf(location));
  const message = `Fanfold reads and writes files and s3://, hdfs:// and webhdfs:// paths, and reads https:// URLs, but not ${scheme}://. To add other stores, list their modules in ${storesVariable}.`;
  throw new FanfoldError("USAGE", message);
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
