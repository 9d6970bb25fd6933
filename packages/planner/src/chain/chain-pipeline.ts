/** Turns chains into the inputs and the `plan` function of a pipeline. */

import {
  atSite,
  catalogScheme,
  FanfoldError,
  isLoadedOnce,
  type Outputs,
  type PlanTools,
  withoutQuery,
} from "@fanfold/job";
import { type Planned, PlannedValue } from "../builder/planned.js";
import { PlannedRows } from "../builder/planned-rows.js";
import { refuseSurplus } from "../builder/step-arguments.js";
import type { StepList } from "../builder/step-list.js";
import { WrittenRows } from "../builder/written-rows.js";
import { type Chain, type ChainInput, type ChainRound, chainSites, withChainsReplaced } from "./chain.js";
import { neededBy, warningsOfChecks } from "./chain-checks.js";
import { withHoistedFunctions } from "./hoisted-functions.js";

type Tools = Pick<PlanTools<unknown>, "value" | "repeat">;
type Handle = Readonly<Record<string, unknown>>;

export class ChainPipeline {
  /** By name, in the order in which they were written. */
  readonly inputs: ReadonlyMap<string, ChainInput>;
  readonly #outputs: Readonly<Record<string, Chain>>;
  /** The chains that the outputs need, by the round that they belong to, in order. */
  readonly #chains = new Map<ChainRound | undefined, Chain[]>();
  readonly #starts: Chain[] = [];
  readonly #warnings: ReadonlyMap<Chain, string>;

  /** @param isScript whether the chains run in the calling process, where other runs may follow */
  constructor(outputs: Readonly<Record<string, Chain>>, isScript = false) {
    this.#outputs = outputs;
    for (const output of Object.values(outputs)) output.markUsed();
    const needed = neededBy(Object.values(outputs));
    this.#warnings = warningsOfChecks(needed, isScript);
    const inputs = new Map<string, ChainInput>();
    for (const chain of [...needed].sort((a, b) => a.number - b.number)) {
      const { link, round } = chain;
      if (link.type === "bytes" && !isScript)
        throw new FanfoldError(
          "JOB_INVALID",
          'In a job, from() cannot take a stream, a Buffer, a Blob or "-", because its tasks run in other processes. Pass a path; fanfold run can replace it with standard input, by --input NAME=-.',
        );
      if (link.type === "files" || link.type === "bytes" || link.type === "source" || link.type === "rows") {
        inputs.set(freeName(stemOf(link), inputs), link);
        this.#starts.push(chain);
      } else this.#chains.getOrInsert(round, []).push(chain);
    }
    this.inputs = inputs;
  }

  /** A load must keep its name when its file is renamed, or it would load every file again. */
  nameOr(usual: string): string {
    const isLoad = [...this.inputs.values()].some(
      (each) =>
        (each.type === "files" || each.type === "source") && each.format && isLoadedOnce(each.format.reader),
    );
    return isLoad ? "load" : portableStem(usual);
  }

  /** @param inputs the plan's handles, in the order of `this.inputs` */
  readonly plan = (inputs: object, tools: Tools): Outputs => {
    const handles = new Map<Chain, unknown>(Object.values(inputs).map((each, n) => [this.#starts[n]!, each]));
    const listOf = (): StepList => (handles.values().next().value as Planned).list;
    const planned = (given: unknown): never =>
      withChainsReplaced(given, (chain) => handles.get(chain)) as never;
    const planRound = (round: ChainRound | undefined, last: unknown): void => {
      for (const chain of this.#chains.get(round) ?? []) {
        const plan = (): unknown => handleOf(chain, last);
        // A value() may be the first handle.
        handles.set(chain, chain.link.type === "value" ? plan() : listOf().at(chainSites.get(chain), plan));
      }
    };
    const handleOf = ({ link }: Chain, last: unknown): unknown => {
      if (link.type === "value") return tools.value(link.value);
      if (!("of" in link)) return last;
      const of = handles.get(link.of) as Handle;
      if (link.type === "branch") return of[link.label];
      if (link.type === "step") return called(listOf(), of, link.method, link.given.map(planned));
      return tools.repeat(link.name, of as never, link.rounds.length, (before, number) => {
        planRound(link.rounds[number - 1], before);
        return planned(link.rounds[number - 1]!.returned);
      });
    };
    planRound(undefined, undefined);
    for (const [check, text] of this.#warnings)
      listOf().at(chainSites.get(check), () => listOf().warnings.add({ code: "STEP_UNUSED", text }));
    return planned({ ...this.#outputs });
  };
}

function called(list: StepList, handle: Handle, method: string, given: readonly unknown[]): unknown {
  refuseSurplus(list, method, given);
  if (method === "write" && handle instanceof PlannedValue)
    return new WrittenRows(handle, given[0], undefined);
  const hoisted =
    handle instanceof PlannedRows && handle.list.options.runsOnce
      ? withHoistedFunctions(handle, method, given)
      : undefined;
  if (hoisted !== undefined) return hoisted;
  const step = handle[method];
  if (typeof step === "function") return step.apply(handle, given);
  const needs = !("filter" in handle)
    ? "rows, and not a value or a write()"
    : method === "withPath"
      ? "from() directly"
      : "keyBy()";
  throw new FanfoldError("JOB_INVALID", atSite(list.site, `${method}() must follow ${needs}.`));
}

/** An input of files is named after the last part of its path that is neither a pattern nor a partition. */
function stemOf(input: ChainInput): string {
  if (input.type !== "files")
    return portableStem(input.type === "source" ? input.format.reader.name : input.type);
  if (input.paths[0]!.startsWith(catalogScheme)) return portableStem(input.paths[0]!.split(".").at(-1)!);
  const parts = withoutQuery(input.paths[0]!).split(/[/\\]/);
  return portableStem(parts.findLast((part) => /^[^*?[{=.]+(\.|$)/.test(part)) ?? "input");
}

/** Names an input whose path differs from run to run without the digits of its path, which may be a date. */
export function undatedName(input: ChainInput, taken: ReadonlyMap<string, unknown>): string {
  if (input.type !== "files") return freeName(stemOf(input), taken);
  const parts = withoutQuery(input.paths[0]!).split(/[/\\]/);
  const undated = parts.map((part) => part.replace(/[-_ ]*\d(?:[-_ T]*\d)*/g, ""));
  return freeName(stemOf({ ...input, paths: [undated.join("/")] }), taken);
}

/** It begins with a letter, because an object would move a name such as `2026` before the others. */
function portableStem(name: string): string {
  const stem = name
    .split(".")[0]!
    .replace(/[^\w-]+/g, "-")
    .slice(0, 60);
  return /^[a-z]/i.test(stem) ? stem : `from-${stem}`;
}

function freeName(stem: string, taken: ReadonlyMap<string, unknown>): string {
  let name = stem;
  for (let number = 2; taken.has(name); number += 1) name = `${stem}-${number}`;
  return name;
}
