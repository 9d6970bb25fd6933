import {
  type AnyJob,
  FanfoldError,
  type Reader,
  type TextDecoding,
  unreadOptionOf,
  type Writer,
} from "@fanfold/job";

/** Returns advice on the options that apply only to reading, or only to writing. @throws `JOB_INVALID` */
export function unusedOptionsOf({ input, output, outputs = {} }: AnyJob): readonly string[] {
  const written = [output, ...Object.values(outputs)];
  const problem = written.some((each) => Object.is(each, input)) ? undefined : unreadOptionOf(input);
  if (problem !== undefined) throw new FanfoldError("JOB_INVALID", `${problem}.`);
  return written.flatMap(unusedEncoding);
}

/** Warns if a format that is used for writing has an encoding, which applies only to reading. */
function unusedEncoding(writer: (Writer & Partial<Reader<unknown>>) | undefined): readonly string[] {
  const { kind, encoding = "utf-8" } = (writer?.reader ?? {}) as Partial<TextDecoding> & { kind?: string };
  if (encoding !== "binary" && new TextDecoder(encoding).encoding === "utf-8") return [];
  const advice = kind === "csv" ? "; for a spreadsheet, use csv({ spreadsheet: true })" : "";
  return [`${kind}: encoding applies only to reading: the output is written in UTF-8${advice}.`];
}
