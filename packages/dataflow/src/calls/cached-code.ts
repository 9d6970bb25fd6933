/**
 * Stops a cached step whose code differs from the one that its stored results came from. The code is not part of a row's key, because
 * calls cost money and most edits leave the answers as they are. So the user decides.
 */
import { FanfoldError } from "@fanfold/job";
import type { StepOf } from "@fanfold/planner";
import type { CodeDigest } from "./call-keys.js";
import type { Fingerprint } from "./call-ports.js";
import type { JournalName } from "./journal-format.js";
import { sourceDigestsOf } from "./upgrade-keys.js";

const sourceChars = 8;
const namesShown = 8;

export interface StepCode extends CodeDigest {
  /** Unset if the runtime cannot show captured variables. */
  readonly fingerprint: Fingerprint | undefined;
}

/** Returns the field `code` of a new journal's name: the digest of the source, and then the fingerprint. */
export function codeName({ current, fingerprint }: StepCode): string {
  return current + (fingerprint?.digest ?? "");
}

export function hasFingerprint({ code }: JournalName): boolean {
  return code.length > sourceChars;
}

/**
 * @param labelled the fingerprint of the first run that has used the journals which have none
 * @param isOwnJob the processes of one job have the same code, even if a captured value such as their start time differs
 */
export function isOfCode(
  name: JournalName,
  code: StepCode,
  { labelled, isOwnJob }: { readonly labelled: string | undefined; readonly isOwnJob: boolean },
): boolean {
  const { fingerprint } = code;
  const isSameSource = sourceDigestsOf(code).includes(name.code.slice(0, sourceChars));
  if (fingerprint === undefined || (isOwnJob && isSameSource)) return isSameSource;
  const stored = hasFingerprint(name) ? name.code.slice(sourceChars) : labelled;
  return stored === undefined ? isSameSource : stored === fingerprint.digest;
}

export function isConfirmed({ policy }: StepOf<"mapAsync">, { current, fingerprint }: StepCode): boolean {
  return policy.confirmed === true || policy.confirmed === (fingerprint?.digest ?? current);
}

export function otherCodeError(
  { name, policy }: StepOf<"mapAsync">,
  { current, fingerprint }: StepCode,
): FanfoldError {
  const names = fingerprint?.names ?? [];
  const shown = [...names.slice(0, namesShown), ...(names.length > namesShown ? ["…"] : [])].join(", ");
  const version = JSON.stringify(policy.version);
  const message =
    `The code of "${name}"${shown && `, or a value that it reads (${shown}),`} has changed since results were cached for its version ${version}. ` +
    "No call was made. If the answers may differ, change the version. If the stored ones are still right, confirm that with " +
    `cache: { version: ${version}, confirmed: "${fingerprint?.digest ?? current}" }.`;
  return new FanfoldError("DOUBTFUL_RESULT", message, { details: { retry: "never" } });
}
