/**
 * The header with the dialler's protocol version. Incompatible versions disconnect before the first message,
 * and both can report why.
 */
import { FanfoldError } from "@fanfold/job";
import { protocolVersion } from "@fanfold/protocol";

/**
 * The header's name. It is sent in a dialler's request, and in the answer of a listener with another protocol
 * version.
 */
export const protocolHeader = "x-fanfold-protocol";
/** "Upgrade Required" (RFC 9110, section 15.5.22). */
export const mismatchStatus = 426;

/** Validates the version in a peer's header, which is untrusted. */
export function spokenProtocol(header: unknown): string {
  return typeof header === "string" && /^\d{1,9}$/.test(header) ? header : "unknown";
}

/** Returns the message for a version mismatch. */
export function mismatchText(theirs: string, own: number = protocolVersion): string {
  return `protocol ${theirs} there, protocol ${own} here: the same version of Fanfold must run everywhere`;
}

export function protocolMismatch(url: string, theirs: string, own: number): FanfoldError {
  const message = `${url} runs another version of Fanfold: ${mismatchText(theirs, own)}.`;
  return new FanfoldError("PROTOCOL_MISMATCH", message, { details: { url, theirs, own } });
}
