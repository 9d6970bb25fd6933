/** Adds the steps for the second argument of `write`. */
import { checkOptions, type FileSizes, type OptionNames } from "@fanfold/job";
import type { StepOutput } from "../pipeline-steps.js";
import { StepMistake, shown } from "../schema.js";
import { whole } from "../step-options.js";
import { usedBy } from "../steps/known-steps.js";
import type { FileSize } from "../steps/sized-files.js";
import type { StepList } from "./step-list.js";
import type { WrittenRows } from "./written-rows.js";

const options: OptionNames<FileSizes> = {
  rowsPerFile: ["maxRecordsPerFile", "maxRowsPerFile", "rows"],
  bytesPerFile: ["fileSize", "maxFileSize", "bytes"],
  files: ["numFiles", "shards", "partitions"],
};
const bytesLeast = 1024;

/** The steps that only read a shuffle, so that their rows need not be stored to be read twice. */
const rereadable: readonly string[] = ["shuffle", "results", "sortBy", "orderBy"];

/** Returns `undefined` if no size is asked for. @throws {StepMistake} */
export function fileSizeOf(
  list: StepList,
  name: string,
  { sizes, to: { writer, sink } }: WrittenRows,
): FileSize | undefined {
  const [chosen, other] = knownOptions(list, `write of the output ${name}`, sizes ?? {});
  if (chosen === undefined) return undefined;
  const [unit, value] = chosen as [FileSize["unit"], unknown];
  if (other !== undefined) throw new StepMistake(`give either ${unit} or ${other[0]}, not both`);
  const hasOwnNames = writer.kind === "wholeFiles" && writer.archives === undefined;
  if (sink !== undefined || writer.table !== undefined || hasOwnNames)
    throw new StepMistake(`${unit} cannot be used with a sink, delta() or plain wholeFiles()`);
  if (unit === "bytesPerFile" && writer.kind === "xlsx")
    throw new StepMistake("bytesPerFile cannot be used with xlsx(): use rowsPerFile");
  if (unit === "bytesPerFile") return { unit, amount: bytesOf(value) };
  return {
    unit,
    amount: unit === "files" ? whole(unit, value, 1) : whole(unit, value, 1, Number.MAX_SAFE_INTEGER),
  };
}

function knownOptions(list: StepList, owner: string, given: unknown): readonly [string, unknown][] {
  try {
    checkOptions(owner, given, options);
  } catch (error) {
    list.refuse((error as Error).message);
  }
  return Object.entries(given as object).filter(
    ([name, value]) => value !== undefined && Object.hasOwn(options, name),
  );
}

function bytesOf(value: unknown): number {
  const [, amount, unit = ""] =
    /^(\d+(?:\.\d+)?) ?([KMGT]?)(?:I?B)?$/.exec(String(value).toUpperCase()) ?? [];
  const bytes = Math.floor(Number(amount) * 1024 ** ["", "K", "M", "G", "T"].indexOf(unit));
  if (bytes >= bytesLeast && Number.isSafeInteger(bytes)) return bytes;
  throw new StepMistake(`bytesPerFile must be a size of at least 1K, such as "256M", not ${shown(value)}`);
}

/** Returns the output with the steps that divide its rows. `all` has every output of the plan. */
export function sizedOutput(
  list: StepList,
  { size, ...output }: StepOutput & { readonly size?: FileSize | undefined },
  all: readonly StepOutput[],
): StepOutput {
  if (size === undefined) return output;
  const { name, writer } = output;
  const inFolders = writer.folders && { inFolders: { writer, size } };
  const files = { type: "files", name: list.freeName(`write ${name}`), output: name, ...inFolders } as const;
  if (size.unit === "files" && size.amount === 1)
    return { ...output, of: list.add({ ...files, of: output.of, isNumbered: false }) };
  // Both passes must see the same rows. With another user, a row that is skipped there could be missing from one.
  const isShared =
    all.filter(({ of }) => of === output.of).length > 1 ||
    list.steps.some((step) => usedBy(step).includes(output.of));
  const isSteady = rereadable.includes(list.steps[output.of]!.type) && !isShared;
  const rows = isSteady ? output.of : list.add({ type: "hint", of: output.of, hint: "persist" });
  const count = list.add({ type: "fileCount", name: list.freeName(`count ${name}`), of: rows, size, writer });
  const numbered = list.add({ type: "fileNumber", of: rows, side: { count } });
  return {
    name,
    of: list.add({ ...files, of: numbered, isNumbered: true }),
    writer: inFolders ? writer : { ...writer, isNumbered: true },
  };
}
