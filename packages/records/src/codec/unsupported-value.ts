import { FanfoldError } from "@fanfold/job";

/** @param steps the path from the encoded value to the part that is refused */
export function unsupportedValue(
  what: string,
  steps: readonly (string | number)[],
  conversion: string | undefined,
): FanfoldError {
  const where = steps.length > 20 ? `${steps.slice(0, 20).map(step).join("")}…` : steps.map(step).join("");
  const subject =
    where === "" ? `a value cannot be ${what}` : `a value cannot contain ${what}, found at ${where}`;
  const advice = what.endsWith(" Promise")
    ? "is an await missing?"
    : `values must be plain, structured-cloneable data${conversion === undefined ? "" : `. Convert it first, as in ${conversion}`}`;
  return new FanfoldError("VALUE_UNSUPPORTED", `${subject}: ${advice}`, { details: { what, where } });
}

function step(part: string | number): string {
  if (typeof part === "number") return `[${part}]`;
  return /^[A-Za-z_$][\w$]*$/.test(part)
    ? `.${part}`
    : part.startsWith("(")
      ? part
      : `[${JSON.stringify(part)}]`;
}

export function classOf(value: object): string {
  const name: unknown = (value as { constructor?: { name?: unknown } }).constructor?.name;
  return typeof name === "string" && name !== "" ? `an instance of ${name}` : "an instance of a class";
}
