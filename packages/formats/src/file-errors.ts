/** Errors about a binary file as a whole. A retry would fail the same way. */
import type { InputRange } from "@fanfold/job";
import { FanfoldError, isErrorObject } from "@fanfold/job";
import { inputName } from "@fanfold/stores";
export function unsupported(path: string, reason: string): FanfoldError {
  const details = { path, retry: "never" };
  return new FanfoldError("INPUT_UNSUPPORTED", `${inputName(path)} ${reason}`, { details });
}

export function corrupt({ path }: InputRange, error: unknown): FanfoldError {
  if (error instanceof FanfoldError) return error;
  const reason = isErrorObject(error) ? error.message : String(error);
  const message = `${inputName(path)} is damaged, or uses an unsupported feature: ${reason}`;
  return new FanfoldError("INPUT_CORRUPT", message, { details: { path, retry: "never" }, cause: error });
}
