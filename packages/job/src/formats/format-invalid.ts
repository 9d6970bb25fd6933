import { FanfoldError } from "../errors/fanfold-error.js";

export function formatInvalid(message: string): FanfoldError {
  return new FanfoldError("JOB_INVALID", message);
}
