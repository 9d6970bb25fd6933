/** Makes a pipeline of a job file whose default export is a chain, an object of chains, or a function that returns those. */
import {
  type AnyPipeline,
  bundleFormat,
  checkPipeline,
  FanfoldError,
  hashOf,
  type InputSpec,
  loggedReader,
  type PlanTools,
  type ReaderSpec,
  type Readers,
  type StoredWarning,
  serveStoredBundles,
  values,
  warningOf,
} from "@fanfold/job";
import { refuseRun } from "../builder/planned.js";
import { chainExports, chainSources } from "../pipeline-steps.js";
import { Chain, type ChainInput, type ChainRunner, chainFrom, chainLoop, withOwnChecks } from "./chain.js";
import { ChainPipeline } from "./chain-pipeline.js";

/** The decisions of the client, which every process that loads the job follows. */
export interface ChainBinding {
  readonly name: string;
  readonly params: unknown;
  readonly inputs: readonly BoundInput[];
  /** Set if each run of a schedule may have its own paths and `only`: the folder at which relative paths start. */
  readonly base?: string;
}

export interface BoundInput {
  readonly name: string;
  /** The files to read unless the submission names others. */
  readonly paths?: readonly string[];
  readonly guessed?: ReaderSpec;
  readonly warnings?: readonly StoredWarning[];
}

const refusing: ChainRunner = {
  toArray: () => refuseRun("toArray"),
  count: () => refuseRun("count"),
  iterate: () => refuseRun("iterate"),
  show: () => refuseRun("show"),
  run: () => refuseRun("writeBatches"),
  save: () => refuseRun("save"),
};

const starts = {
  from: (given: unknown, format: unknown) => chainFrom(refusing, given, format),
  value: (value: unknown) => new Chain({ type: "value", value }, refusing),
  repeat: chainLoop,
  bundleFormat,
};

let engine: object | undefined;

/** Call it before a bundle is loaded. A bundle has no planner, so its `from()` is that of the process. It also checks `bundleFormat` here. */
export function provideChains(): void {
  // An incremental run would take another object for a change that the job has made to the globals.
  engine ??= serveStoredBundles(starts);
  Reflect.set(globalThis, Symbol.for("fanfold.chains"), engine);
}

/** Returns undefined if the export is something else, such as a pipeline. */
export function exportedChains(exported: unknown, params: unknown): ChainPipeline | undefined {
  return withOwnChecks(() => chainsOf(exported, params));
}

function chainsOf(exported: unknown, params: unknown): ChainPipeline | undefined {
  const given: unknown = typeof exported === "function" ? exported(params) : exported;
  const outputs = given instanceof Chain ? { result: given } : { ...(given as object) };
  const other = Object.entries(outputs).find(([, each]) => !(each instanceof Chain));
  const hasChains = Object.values(outputs).some((each) => each instanceof Chain);
  if (hasChains && other === undefined) return new ChainPipeline(outputs as Record<string, Chain>);
  if (hasChains) throw new FanfoldError("JOB_INVALID", `The output ${other![0]} is not a chain.`);
  if (typeof exported !== "function") return undefined;
  throw new FanfoldError(
    "JOB_INVALID",
    "The exported function must return a chain or an object of chains, and cannot be async.",
  );
}

/** @throws `JOB_INVALID`, `PLAN_DIFFERS` */
export function pipelineOfChains(exported: unknown, binding: ChainBinding): AnyPipeline {
  const { name, params, inputs, base } = binding;
  const differs = (): FanfoldError =>
    new FanfoldError(
      "PLAN_DIFFERS",
      `The inputs of ${name} are not those that it was submitted with. They must be the same in every process. In a schedule, only their paths and the option only of inFolders() may depend on dueTime; to read what is new, use newFiles().`,
      { details: { retry: "never" } },
    );
  const first = exportedChains(exported, params);
  if (first?.inputs.size !== inputs.length) throw differs();
  const readers = [...first.inputs.values()].map((input, n) => {
    const { name: own, paths, guessed, warnings = [] } = inputs[n]!;
    const format = guessed ? { ...formatOf(input), reader: guessed } : formatOf(input);
    if (format === undefined) throw differs();
    return [own, { ...format, guesses: warnings.map(warningOf), paths: paths ?? [] }] as const;
  });
  const identityOf = (chains: ChainPipeline): number => identityOfInputs(chains, base === undefined);
  const plan = (handles: object, tools: PlanTools<unknown>) => {
    const chains = exportedChains(exported, tools.params)!;
    if (identityOf(chains) !== identityOf(first)) throw differs();
    return chains.plan(handles, tools);
  };
  chainExports.set(plan, exported);
  // The log has only the name of a source, so its query may follow the due time.
  const sourcesOf = ({ inputs: all }: ChainPipeline): (InputSpec | undefined)[] =>
    [...all.values()].map((input) =>
      input.type !== "rows" && input.format?.reader.kind === "source" ? input.format.reader : undefined,
    );
  if (base !== undefined && sourcesOf(first).some(Boolean))
    chainSources.set(plan, (own) => sourcesOf(exportedChains(exported, own)!));
  return checkPipeline({ name, inputs: Object.fromEntries(readers), plan });
}

/** Returns the inputs that a job of chains names for these parameters, in the order of its pipeline's inputs. */
export function chainInputsOf({ plan }: AnyPipeline, params: unknown): readonly ChainInput[] {
  return [...(exportedChains(chainExports.get(plan), params)?.inputs.values() ?? [])];
}

/** @param withFiles whether the paths and `only` count. Only the listing uses them, and no task. */
function identityOfInputs({ inputs }: ChainPipeline, withFiles: boolean): number {
  const readerOf = ({ reader }: Readers[string]): object =>
    withFiles || reader.kind === "source" || reader.folders === undefined
      ? loggedReader(reader)
      : { ...loggedReader(reader), folders: { ...reader.folders, only: undefined } };
  const parts = [...inputs.values()].flatMap((input): unknown[] =>
    input.type === "rows"
      ? [...(input.rows as Iterable<unknown>)]
      : [
          JSON.stringify([
            input.type === "files" && (!withFiles || input.paths),
            input.format && readerOf(input.format),
          ]),
        ],
  );
  return parts.reduce<number>((hash, part) => hashOf(part, hash), 0);
}

function formatOf(input: ChainInput): Readers[string] | undefined {
  if (input.type !== "rows") return input.format;
  if (Symbol.iterator in input.rows && !("next" in input.rows)) return values([...input.rows]);
  throw new FanfoldError(
    "JOB_INVALID",
    "In a job, from() cannot take a generator, a stream or a cursor, because a task may have to read its rows again. Pass an array, or use defineSource().",
  );
}
