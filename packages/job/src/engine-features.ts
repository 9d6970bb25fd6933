/**
 * A job is bundled with its project's copy of Fanfold, and may run under an older command or worker: the engine. An engine
 * ignores the parts of a definition that it does not know, so the project's copy has to ask whether it knows them.
 */
import { FanfoldError } from "./errors/fanfold-error.js";
import type { TableKind } from "./formats/format.js";

/** The parts of a definition that features are recognized by. */
interface Definition {
  readonly reader?: { readonly kind: string };
  readonly writer?: { readonly kind: string; readonly table?: TableKind | undefined };
  readonly warnings?: readonly string[] | undefined;
}

interface Feature {
  /** Engines of other releases announce this name, so it must never change. */
  readonly name: string;
  readonly since: string;
  isUsedBy(definition: Definition): boolean;
  /** The part that an older engine would misread. Without one, the rows are right all the same, and the job only gets a warning. */
  readonly part?: keyof Definition;
}

/** Add a line for each feature that an older engine would ignore. `job-entry.ts` must wrap the function that defines it. */
const features: readonly Feature[] = [
  {
    name: "delta({ sync })",
    since: "0.6.0",
    part: "writer",
    isUsedBy: ({ writer }) => writer?.table?.upsert?.mode === "sync",
  },
  {
    name: "delta({ update })",
    since: "0.6.0",
    part: "writer",
    isUsedBy: ({ writer }) => writer?.table?.upsert?.mode === "update",
  },
  {
    name: "delta({ keepIfSkipped })",
    since: "0.7.0",
    part: "writer",
    isUsedBy: ({ writer }) => writer?.table?.upsert?.keepIfSkipped === true,
  },
  {
    name: "jsonLines({ at })",
    since: "0.7.0",
    part: "reader",
    isUsedBy: ({ reader }) => reader?.kind === "jsonLines" && "at" in reader,
  },
  {
    name: "jsonLines({ bigints })",
    since: "0.8.0",
    part: "writer",
    isUsedBy: ({ writer }) => writer?.kind === "jsonLines" && "bigints" in writer,
  },
  ...["parquet", "arrow"].map(
    (kind): Feature => ({
      name: `${kind}({ types })`,
      since: "0.9.0",
      part: "writer",
      isUsedBy: ({ writer }) => writer?.kind === kind && "planned" in writer,
    }),
  ),
  {
    name: "defineSource({ position })",
    since: "0.10.0",
    part: "reader",
    isUsedBy: ({ reader }) => reader !== undefined && "position" in reader,
  },
  {
    name: "newRows()",
    since: "0.10.0",
    part: "reader",
    isUsedBy: ({ reader }) => reader !== undefined && "newRows" in reader,
  },
  {
    name: "iceberg()",
    since: "0.10.0",
    part: "writer",
    isUsedBy: ({ writer }) => writer?.table?.kind === "iceberg",
  },
  { name: "xlsx()", since: "0.7.0", part: "reader", isUsedBy: ({ reader }) => reader?.kind === "xlsx" },
  {
    name: "writing xlsx()",
    since: "0.11.0",
    part: "writer",
    isUsedBy: ({ writer }) => writer?.kind === "xlsx",
  },
  { name: "delta({ compact })", since: "0.6.0", isUsedBy: ({ writer }) => writer?.table?.compacts === true },
  {
    name: "delta({ vacuum })",
    since: "0.6.0",
    isUsedBy: ({ writer }) => writer?.table?.vacuumMs !== undefined,
  },
];

/** Returns the names that this engine announces to bundles. */
export function engineFeatures(): readonly string[] {
  return features.map(({ name }) => name);
}

/**
 * Returns a definition whose parts throw `JOB_INVALID` if the engine would misread them. A job that only reads a table
 * never asks for its writer, and keeps running.
 *
 * @param engine the object that the engine provides to bundles. Before 0.6.0 there is none, and in 0.6.0 it has no list.
 */
export function forEngine<D extends Definition>(
  definition: D,
  engine: { readonly features?: readonly string[] } | undefined,
): D {
  const isKnown = ({ name, since }: Feature): boolean =>
    engine !== undefined && (engine.features?.includes(name) ?? since === "0.6.0");
  const missing = features.filter((feature) => !isKnown(feature) && feature.isUsedBy(definition));
  if (missing.length === 0) return definition;
  const guarded = { ...definition, warnings: [...(definition.warnings ?? [])] };
  for (const { name, since, part } of missing) {
    const problem = `${name} needs Fanfold ${since} or later, and this command or worker has an older version.`;
    const get = (): never => {
      throw new FanfoldError(
        "JOB_INVALID",
        `${problem} Upgrade it, or use the project's own command: npx fanfold`,
      );
    };
    if (part === undefined) guarded.warnings.push(`${problem} The option is ignored.`);
    else Object.defineProperty(guarded, part, { get });
  }
  return guarded;
}
