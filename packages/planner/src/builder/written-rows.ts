import {
  type CallSite,
  extensionOf,
  isSink,
  jsonLines,
  nearestField,
  type SinkExtension,
  type WriterSpec,
} from "@fanfold/job";
import type { StepOutput } from "../pipeline-steps.js";
import type { Planned } from "./planned.js";
import type { StepList } from "./step-list.js";

/** The destination of `writeBatches()`. */
export const byCalls: WrittenRows["to"] = { writer: jsonLines().writer, isWrittenByCalls: true };

/** The result of `write()` or `writeBatches()`. */
export class WrittenRows {
  readonly rows: Planned;
  readonly to: Pick<StepOutput, "writer" | "sink" | "isWrittenByCalls">;
  readonly sizes: unknown;
  readonly site: CallSite | undefined;

  constructor(rows: Planned, to: unknown, sizes: unknown) {
    this.rows = rows;
    if (to === byCalls) this.to = byCalls;
    else this.to = isSink(to) ? { writer: jsonLines().writer, sink: to } : { writer: writerOf(rows, to) };
    this.sizes = sizes;
    this.site = rows.list.site;
    rows.list.written.add(this);
  }
}

function writerOf({ list, step }: Planned, to: unknown): WriterSpec {
  const writer = (to as { readonly writer?: WriterSpec } | undefined)?.writer;
  if (writer === undefined) throw list.invalid("write() takes a writer such as tsv(), or a sink");
  if (list.steps[step]!.hasVaryingFields === true && writer.kind === "csv" && writer.columns === undefined)
    list.refuse(
      `the columns of ${writer.kind}() are not known: in an outer join of undeclared fields, rows without a match lack the other side's fields. Name them with select() before write()`,
    );
  return writer;
}

const effects = {
  newer: "no row counts as newer than a stored one",
  deleteIf: "nothing is deleted",
} as const;

/** Checks that an output's rows can have the fields that its writer declares, and that the options of its upsert name. */
export function checkNamedFields(list: StepList, output: StepOutput): void {
  const { name, of, sink, writer } = output;
  const { schema, mayHaveMoreFields, listed } = list.steps[of]!;
  const declared = mayHaveMoreFields ? undefined : schema && [...schema.keys()];
  const fields = declared ?? (listed?.isComplete ? listed.names : undefined);
  if (fields === undefined) return;
  const written = ("fields" in writer ? (writer.fields ?? []) : []).map((field) => field.name);
  const unwritten = fields.filter((field) => !written.includes(field));
  for (const field of written.filter((each) => !fields.includes(each))) {
    const meant = nearestField(field, unwritten);
    if (meant !== undefined)
      list.refuse(
        `the rows of the output ${name} have no field "${field}", which fields declares; did you mean "${meant}"?`,
      );
  }
  const { newer = [], deleteIf } = mergeOptionsOf(output) ?? {};
  const named = [
    ...[newer].flat().map((field) => ["newer", field] as const),
    ["deleteIf", deleteIf] as const,
  ];
  for (const [option, field] of named) {
    if (field === undefined || fields.includes(field)) continue;
    const problem = `rows of the output ${name} have no field "${field}", which ${option} names`;
    // A job that only inserts is right in the other cases.
    if (option === "deleteIf" && declared !== undefined && sink === undefined) list.refuse(`the ${problem}`);
    else
      list.warnings.add({
        code:
          option === "newer" || nearestField(field, fields) !== undefined
            ? "FIELD_MISSING"
            : "OPTION_IGNORED",
        text: `The ${problem}, so ${effects[option]}. Correct that option, or leave it out.`,
      });
  }
}

/** Returns the options of an output that is merged by key, into a table or by a sink. */
export function mergeOptionsOf({ writer, sink }: StepOutput): SinkExtension["upsert"] {
  const extension = extensionOf(sink);
  return writer.table?.upsert ?? (extension?.isKeyed === false ? undefined : extension?.upsert);
}
