import {
  type AnyJob,
  type Reader,
  type TextDecoding,
  type Warned,
  type Writer,
  warningsOfPart,
} from "@fanfold/job";

/** Collects the warnings of the job's readers, writers, sinks and other parts. */
export function warningsOf(job: AnyJob): readonly string[] {
  const { input, output, outputs = {}, sinks = {}, partitioner } = job;
  const ranges = typeof partitioner === "object" ? [partitioner] : [];
  const written = [output, ...Object.values(outputs)];
  const parts: readonly (Warned | undefined)[] = [
    input,
    ...written,
    ...ranges,
    job.reduce as Warned | undefined,
    ...(Object.values(sinks) as Warned[]),
  ];
  return [...parts.flatMap(warningsOfPart), ...written.flatMap(unusedEncoding)];
}

/** Warns if a format that is used for writing has an encoding, which applies only to reading. */
function unusedEncoding(writer: (Writer & Partial<Reader<unknown>>) | undefined): readonly string[] {
  const { kind, encoding = "utf-8" } = (writer?.reader ?? {}) as Partial<TextDecoding> & { kind?: string };
  if (encoding !== "binary" && new TextDecoder(encoding).encoding === "utf-8") return [];
  const advice = kind === "csv" ? "; for a spreadsheet, use csv({ spreadsheet: true })" : "";
  return [`${kind}: encoding applies only to reading: the output is written in UTF-8${advice}.`];
}
