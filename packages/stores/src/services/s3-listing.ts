/** Lists a bucket of S3 with `ListObjectsV2`. */
import { FanfoldError } from "@fanfold/job";
import type { StoredObject } from "../places/object-store.js";
import { elementsOf, textOf } from "../places/s3-xml.js";
import { askS3 } from "./s3-requests.js";
import type { FolderPage } from "./tree-listing.js";

export async function* s3Pages(
  bucket: string,
  wanted: { readonly prefix: string; readonly delimiter?: string },
  keysPerPage: number,
  after?: string,
): AsyncGenerator<FolderPage, void, undefined> {
  const query = { "list-type": "2", ...wanted, "encoding-type": "url", "max-keys": String(keysPerPage) };
  // Directory buckets do not support `start-after`.
  const start = after && !bucket.endsWith("--x-s3") ? { "start-after": after } : {};
  for (let token: string | undefined = ""; token !== undefined;) {
    const next = token === "" ? start : { "continuation-token": token };
    const { body } = await askS3(bucket, { method: "GET", query: { ...query, ...next }, hasResult: true });
    const xml = body.toString();
    const isEncoded = textOf(xml, "EncodingType") === "url";
    const keyOf = (text = ""): string => (isEncoded ? decodeURIComponent(text.replaceAll("+", " ")) : text);
    yield {
      objects: Array.from(elementsOf(xml, "Contents"), (each) => objectOf(keyOf(textOf(each, "Key")), each)),
      // Some services put all prefixes into one element.
      folders: [...elementsOf(xml, "CommonPrefixes")].flatMap((all) =>
        all
          .split(/(?<=<\/Prefix>)/)
          .flatMap((each) => textOf(each, "Prefix") ?? [])
          .map(keyOf),
      ),
    };
    token = nextPage(bucket, xml, "NextContinuationToken", token);
  }
}

/** Returns the token of the page after `present`; undefined after the last. @throws `INPUT_UNSUPPORTED` */
export function nextPage(bucket: string, xml: string, element: string, present: string): string | undefined {
  if (textOf(xml, "IsTruncated") !== "true") return undefined;
  const next = textOf(xml, element);
  if (next !== undefined && next !== "" && next !== present) return next;
  const message = `A listing of s3://${bucket} cannot be continued: the service says that it is truncated, but gives no new ${element}. Fanfold needs a service that supports ListObjectsV2.`;
  throw new FanfoldError("INPUT_UNSUPPORTED", message, { details: { retry: "never" } });
}

function objectOf(key: string, xml: string): StoredObject {
  return {
    key,
    bytes: Number(textOf(xml, "Size")),
    version: textOf(xml, "ETag") ?? "",
    modifiedMs: Date.parse(textOf(xml, "LastModified") ?? ""),
  };
}
