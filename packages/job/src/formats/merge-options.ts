/** The rules for `upsert`, `update` and `sync` that all kinds of tables share. */

export type MergeMode = "upsert" | "update" | "sync";

/** How a new value is combined with the stored one. */
export type CombineRule = "sum" | "min" | "max";
export type CombineRules = Readonly<Record<string, CombineRule>>;

/** The numbers of rows that a merge reports, as the counters `OUTPUT.inserted` and so on. The optional ones are absent if they are 0. */
export type MergeCounts = Readonly<
  Record<"inserted" | "updated" | "deleted" | "unchanged" | "unmatched", number> &
    Partial<Record<"outdated" | "blocked", number>>
>;

export function mergeCounters(output: string, counts: MergeCounts): Record<string, number> {
  return Object.fromEntries(Object.entries(counts).map(([name, rows]) => [`${output}.${name}`, rows]));
}

type Given = Readonly<
  Partial<
    Record<
      | MergeMode
      | "within"
      | "maxDeleted"
      | "keepIfSkipped"
      | "eraseMissing"
      | "wholeGroups"
      | "combine"
      | "newer"
      | "deleteIf",
      unknown
    >
  >
>;

/** An empty input must not empty a table. */
export const maxDeletedDefault = 0.5;

function modesOf(options: Given): readonly MergeMode[] {
  return (["upsert", "update", "sync"] as const).filter((mode) => (options[mode] ?? false) !== false);
}

/** Returns the option that names the key; `undefined` if rows are not merged. */
export function mergeModeOf(options: Given): MergeMode | undefined {
  return modesOf(options)[0];
}

/** Returns why these options cannot be used together, if they cannot. */
export function mergeOptionsProblem(options: Given): string | undefined {
  const [mode, other] = modesOf(options);
  const { within, maxDeleted, newer, deleteIf } = options;
  if (other !== undefined) return `${mode} and ${other} cannot be used together: choose one`;
  if (typeof (options.eraseMissing ?? false) !== "boolean") return "eraseMissing must be true or false";
  if (typeof (options.wholeGroups ?? false) !== "boolean") return "wholeGroups must be true or false";
  if (options.combine !== undefined) return combineProblem(options);
  const versions = newer === undefined ? [] : [newer].flat();
  if (newer !== undefined && (versions.length === 0 || new Set(versions).size < versions.length))
    return 'newer must name each of its columns once, as in ["updated", "sequence"]';
  if (mode !== "sync")
    return (within ?? maxDeleted) === undefined
      ? undefined
      : 'within and maxDeleted need sync, as in sync: ["id"]';
  if ((newer ?? deleteIf) !== undefined)
    return "newer and deleteIf cannot be used with sync, which stores exactly the job's rows: choose those with distinctOn() or filter()";
  if (maxDeleted !== undefined && !(typeof maxDeleted === "number" && maxDeleted >= 0 && maxDeleted <= 1))
    return "maxDeleted must be a share of the table, from 0 to 1";
  if (typeof (options.keepIfSkipped ?? false) !== "boolean") return "keepIfSkipped must be true or false";
  const groups = [within].flat();
  if (within !== undefined && (groups.length === 0 || groups.some((name) => typeof name !== "string")))
    return 'within must name the columns of a group, as in within: "doc"';
  return undefined;
}

function combineProblem({ combine, upsert, ...others }: Given): string | undefined {
  const entries = Object.entries(Object(combine));
  if (entries.length === 0 || entries.some(([, by]) => by !== "sum" && by !== "min" && by !== "max"))
    return 'combine must give "sum", "min" or "max" for each of its columns, as in { hits: "sum" }';
  if (!upsert) return 'combine needs a key, as in upsert: "minute"';
  const other = (["newer", "deleteIf", "within", "maxDeleted"] as const).find(
    (name) => others[name] !== undefined,
  );
  if (other !== undefined) return `combine and ${other} cannot be used together`;
  const [inKey] = entries.find(([name]) => [upsert].flat().includes(name)) ?? [];
  return inKey === undefined ? undefined : `combine has "${inKey}", which is part of the key`;
}

/** Returns why a sync may not delete so many of a table's rows, if it may not. */
export function deletionProblem(
  table: string,
  rows: { readonly deleted: number; readonly stored: number },
  maxDeleted: number,
): string | undefined {
  if (rows.deleted === 0 || rows.deleted / rows.stored <= maxDeleted) return undefined;
  return `sync would delete ${rows.deleted} of the ${rows.stored} rows of ${table}, which is more than maxDeleted: ${maxDeleted}. The table is unchanged. Check the input, or raise maxDeleted, up to 1`;
}

export const syncOfNewFilesProblem =
  'sync would delete the rows of all earlier files of newFiles(): limit it to the groups of the new files, as in within: "doc"';

/** Describes different changes of one key between which neither `newer` nor an order decides. */
export function tiedChangesProblem(key: string, newer: readonly string[]): string {
  return `different rows with the key ${key} have the same ${newer.join(" and ")}, and the plan gives them no order. Add a column that decides, as in newer: [${[...newer, "sequence"].map((name) => JSON.stringify(name)).join(", ")}], or sort by one with orderBy() just before the write, so that the later row wins`;
}
