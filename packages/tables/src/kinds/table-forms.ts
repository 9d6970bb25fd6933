/**
 * An existing table chooses how the declared columns are stored. Its columns are logged in the job's basis if they differ from
 * the declaration, so that no task has to read the log for them.
 */
import { type StoredForm, withStoredForms } from "@fanfold/formats";
import { type ColumnSpec, isInCatalog, type OutputOptions, type Writer, type WriterSpec } from "@fanfold/job";
import type { WritingTask } from "../output/updates/upgrade-forms.js";

type WithBasis = { readonly basis?: OutputOptions["basis"] | undefined };

export function descriptionIn({ basis }: WithBasis, output = "part"): string | undefined {
  return basis?.sinks.find((each) => each.output === output)?.description;
}

/** Returns the columns of an output's table when the job began; undefined if they are stored as declared. */
export function formsIn(options: WithBasis, output?: string): readonly StoredForm[] | undefined {
  const description = descriptionIn(options, output);
  return description === undefined ? undefined : JSON.parse(description);
}

/** The description of a table in a catalog has more than its `forms`. */
export function writerIn(options: WithBasis, output: string | undefined, writer: WriterSpec): WriterSpec {
  if (writer.table === undefined) return writer;
  if (!isInCatalog(writer)) return withStoredForms(writer, formsIn(options, output));
  const description = descriptionIn(options, output);
  if (description === undefined) return writer;
  const { forms, fields }: { forms: StoredForm[]; fields: ColumnSpec[] } = JSON.parse(description);
  // A merge compares the job's values with stored ones, so they must have the table's types.
  const own = writer.table.upsert && { fields };
  return withStoredForms({ ...writer, ...own, table: { ...writer.table, description } } as WriterSpec, forms);
}

/** Makes a task write the names and types of its tables. */
export function withTableForms<Task extends WritingTask>(task: Task, options: WithBasis): Task {
  if (!options.basis?.sinks.length) return task;
  const { main, named, rows } = task.program.outputs;
  const adjusted = <Output extends Writer>(name: string, output: Output): Output => ({
    ...output,
    writer: writerIn(options, name, output.writer),
  });
  const outputs = {
    ...task.program.outputs,
    ...(main && { main: writerIn(options, "part", main) }),
    ...(named && {
      named: Object.fromEntries(Object.entries(named).map(([name, each]) => [name, adjusted(name, each)])),
    }),
    rows: rows.map((each) => adjusted(each.name, each)),
  };
  return { ...task, program: { ...task.program, outputs } };
}
