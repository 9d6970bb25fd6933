/**
 * Names the uploads of stores that have nothing like S3's. Such an upload is kept under a hidden name in the folder of its key, so the
 * permissions for an output cover it. The store's `list` leaves these names out.
 */
import { randomUUID } from "node:crypto";
import type { Upload } from "../places/object-store.js";

export const unfinishedPrefix = ".fanfold-upload-";

/** The id holds the owner, so that beginning an upload needs no request. */
export function newUpload(key: string, owner: string): Upload {
  return { key, id: `${randomUUID()}.${Buffer.from(owner).toString("hex")}` };
}

/** Returns the field `owner` for an object that the upload with this id has made. */
export function ownerIn(id: string | undefined): { readonly owner?: string } {
  const hex = id?.split(".")[1];
  return hex === undefined ? {} : { owner: Buffer.from(hex, "hex").toString() };
}

export function hiddenKeyOf({ key, id }: Upload): string {
  return `${key.slice(0, key.lastIndexOf("/") + 1)}${unfinishedPrefix}${encodeURIComponent(id)}`;
}

export function isUnfinished(key: string): boolean {
  return `/${key}`.includes(`/${unfinishedPrefix}`);
}
