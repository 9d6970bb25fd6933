/** Credentials for S3 that a catalog has given for one table. They take the place of the worker's own below some locations, until the run ends. */
import { currentStoreRun } from "../store-run.js";
import type { S3Access } from "./s3-access.js";

export type Grant = Pick<S3Access, "accessKeyId" | "secretAccessKey" | "sessionToken" | "expiresMs"> &
  Partial<Pick<S3Access, "endpoint" | "region" | "addressing">>;

const newGrants = (): Map<string, () => Promise<Grant>> => new Map();

/** @param location a bucket, with or without a folder. @param grant is asked before each request, and so may renew them */
export function grantAccess(location: string, grant: () => Promise<Grant>): void {
  currentStoreRun()
    ?.state(newGrants)
    .set(location.replace(/^\w+:\/\//, "").replace(/\/*$/, "/"), grant);
}

/** Returns the grant of the longest location that contains an object. */
export function grantFor(bucket: string, key = ""): Promise<Grant> | undefined {
  const grants = currentStoreRun()?.state(newGrants);
  if (grants === undefined || grants.size === 0) return undefined;
  const matching = [...grants.keys()].filter(
    (prefix) => prefix === "/" || `${bucket}/${key}`.startsWith(prefix),
  );
  return grants.get(matching.sort((one, other) => other.length - one.length)[0] ?? "")?.();
}
