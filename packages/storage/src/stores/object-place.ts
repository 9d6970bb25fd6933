/** Places in object stores, as users write them: `s3://bucket/key`. */
import { isAbsolute, posix, relative, resolve } from "node:path";
import { env } from "node:process";
import { FanfoldError } from "@fanfold/job";
import { nameNodesOf } from "./hdfs-location.js";

export interface ObjectPlace {
  /** Names the store, as in `s3://`. */
  readonly scheme: string;
  readonly bucket: string;
  /** A key or the beginning of keys, without a slash at either end; empty for the whole bucket. */
  readonly key: string;
}

const form = /^([a-z][a-z0-9+.-]+):\/\/([^/]*)\/?(.*)$/is;
/** Names the modules of stores that are not built in. */
export const storesVariable = "FANFOLD_STORES";

/** Lists the headers that are sent to web servers. It lacks the usual prefix, so that it can be passed to executors. */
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
  // What stands there may be a secret, so the message does not repeat it.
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

/** The host and its port stand for the bucket. The key is all the rest, with its query and a final slash. */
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

/** The addresses of the NameNodes stand for the bucket. */
function hdfsPlace(nameNodes: string, path: string): ObjectPlace {
  if (nameNodes.split(",").every((address) => /^[\w.-]+:\d+$/.test(address)))
    return { scheme: "webhdfs", bucket: nameNodes, key: posix.resolve("/", path).slice(1) };
  throw new FanfoldError(
    "USAGE",
    "A path on HDFS needs the NameNode's host and HTTP port: webhdfs://NAMENODE:9870/path.",
  );
}

/**
 * The location of an input or output as jobs carry it: a path in an object store, or an absolute path of this machine.
 *
 * @throws `USAGE` for schemes that no store here has.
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

/** Whether `inner` is `outer`, or lies in it. */
export function isWithin(inner: string, outer: string): boolean {
  return inner === outer || inner.startsWith(outer.endsWith("/") ? outer : `${outer}/`);
}
