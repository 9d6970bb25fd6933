/** The projects that `fanfold init` can write. The files of each are in `templates/<name>/`. */

export interface ProjectTemplate {
  /** The name of the job file, without `.ts`. Its test is `<job>.test.ts`. */
  readonly job: string;
  /** The job's only input, or a pipeline's inputs by name. */
  readonly input: string | Readonly<Record<string, string>>;
  readonly out: string;
  /** The folder in which the part files appear. */
  readonly results: string;
}

export type TemplateName = "word-count" | "tables" | "api-calls" | "chain";

export const projectTemplates: Readonly<Record<TemplateName, ProjectTemplate>> = {
  "word-count": { job: "word-count", input: "input", out: "counts", results: "counts" },
  tables: {
    job: "sales",
    input: { orders: "data/orders.csv", customers: "data/customers.csv" },
    out: "report",
    results: "report/countries",
  },
  "api-calls": { job: "label-reviews", input: "data/reviews.csv", out: "labels", results: "labels/reviews" },
  chain: {
    job: "revenue",
    input: { orders: "data/orders.csv", customers: "data/customers.csv" },
    out: "report",
    results: "report/countries",
  },
};

/** Returns the arguments of `fanfold` that run the project; `locate` maps a path in the project to the one to use. */
export function runArguments(
  { job, input, out }: ProjectTemplate,
  locate: (path: string) => string = (path) => path,
): string[] {
  const inputs =
    typeof input === "string"
      ? [locate(input)]
      : Object.entries(input).flatMap(([name, path]) => ["--input", `${name}=${locate(path)}`]);
  return ["run", locate(`${job}.ts`), ...inputs, "--out", locate(out)];
}
