/**
 * Finds the secret that a cluster's processes share. On a single machine it needs no setup: it is created on
 * first use in the user's configuration folder, readable only by that user.
 */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { FanfoldError } from "@fanfold/job";
import { createToken } from "@fanfold/transport";
import { userFolder } from "./user-folders.js";

/**
 * Returns the token from `--token-file`, else from `FANFOLD_TOKEN`, else the user's default token.
 * @throws `USAGE` if it cannot be read or created
 */
export function readToken(file: string | undefined): string {
  const given = process.env["FANFOLD_TOKEN"];
  if (file === undefined && given !== undefined && given !== "") return checked(given, "FANFOLD_TOKEN");
  const path = file ?? join(userFolder(), "token");
  try {
    if (file === undefined) createOnce(path);
    return checked(readFileSync(path, "utf8").trim(), path);
  } catch (cause) {
    if (cause instanceof FanfoldError) throw cause;
    throw new FanfoldError("USAGE", `The token cannot be read from ${path}: ${(cause as Error).message}.`, {
      cause,
    });
  }
}

/** Validates a token. It is sent in an HTTP header, so it must be one word of printable ASCII. */
function checked(token: string, where: string): string {
  if (token.length >= tokenCharsMin && /^[\x21-\x7e]+$/.test(token)) return token;
  const message = `${where} does not contain a valid token: expected at least ${tokenCharsMin} letters, digits or punctuation characters, without spaces.`;
  throw new FanfoldError("USAGE", message);
}

/** Whether the user has specified a token, as opposed to relying on the default one. */
export function hasChosenToken(file: string | undefined): boolean {
  return file !== undefined || Boolean(process.env["FANFOLD_TOKEN"]);
}

const tokenCharsMin = 16;

function createOnce(path: string): void {
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
  try {
    writeFileSync(path, `${createToken()}\n`, { mode: 0o600, flag: "wx" });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
  }
}
