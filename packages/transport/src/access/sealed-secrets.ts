/**
 * Encrypts a job's secrets with AES-256-GCM. The sealed bytes are stored beside the job's code, and the key is in the
 * job's spec. Logs, backups and answers to clients have only the key.
 */
import { createCipheriv, createDecipheriv, randomBytes } from "node:crypto";
import { FanfoldError } from "@fanfold/job";

export type Secrets = Readonly<Record<string, string>>;

const magic: Buffer = Buffer.from("fanfold secrets 1\n");
/** Linux allows 128 KiB for one variable. */
const secretBytesMax: number = 64 * 1024;
const tagBytes = 16;
/** Each key encrypts one text, so the nonce can be constant. */
const nonce: Buffer = Buffer.alloc(12);

/** Returns the sealed secrets, and their new key in base64url. @throws `LIMIT_EXCEEDED` */
export function sealSecrets(secrets: Secrets): { readonly sealed: Uint8Array; readonly key: string } {
  const key = randomBytes(32);
  const cipher = createCipheriv("aes-256-gcm", key, nonce);
  const text = Buffer.concat([cipher.update(JSON.stringify(secrets)), cipher.final()]);
  const sealed = Buffer.concat([magic, cipher.getAuthTag(), text]);
  if (sealed.length > secretBytesMax)
    throw new FanfoldError(
      "LIMIT_EXCEEDED",
      `The secrets of a job may have ${secretBytesMax / 1024} KiB in all.`,
    );
  return { sealed, key: key.toString("base64url") };
}

/** Whether stored bytes are secrets, which must go neither to a client nor over an exposed link. */
export function isSealed(bytes: Uint8Array): boolean {
  return magic.equals(bytes.subarray(0, magic.length));
}

/** @throws if the key does not belong to the bytes */
export function openSecrets(sealed: Uint8Array, key: string): Secrets {
  const decipher = createDecipheriv("aes-256-gcm", Buffer.from(key, "base64url"), nonce, {
    authTagLength: tagBytes,
  });
  decipher.setAuthTag(sealed.subarray(magic.length, magic.length + tagBytes));
  const text = Buffer.concat([decipher.update(sealed.subarray(magic.length + tagBytes)), decipher.final()]);
  return JSON.parse(text.toString()) as Secrets;
}
