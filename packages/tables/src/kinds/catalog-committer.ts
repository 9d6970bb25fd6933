/**
 * Publishes a job that writes tables of a catalog. Their files are already in place, so each table only needs its commit. They commit
 * first, in the order of the outputs. The committer of the job's other outputs follows, and removes the staging.
 */
import { createHash } from "node:crypto";
import { catalogScheme, FanfoldError, isInCatalog, type TableBasis, type TableKind } from "@fanfold/job";
import { currentStoreRun, inStoreRun } from "@fanfold/stores";
import type { NamedMark } from "../input/unmarked-outputs.js";
import type { Committer, Destination } from "../output/committer.js";
import { discardDestination, publicationError, siteOf } from "../output/destination.js";
import {
  type AfterStep,
  manifestOf,
  type PublishRequest,
  type WinningFile,
} from "../output/publish-request.js";
import type { ShortManifest } from "../output/short-manifest.js";
import { removeAbandoned } from "../output/updates/abandoned-jobs.js";
import type { CatalogOutput, TableCode } from "./table-code.js";

interface Registry {
  codeOf(kind: TableKind): Promise<TableCode>;
  committerOf(destination: Destination): Promise<Committer>;
}

interface NamedOutput {
  readonly name: string;
  readonly table: CatalogOutput;
}

export async function catalogCommitter(destination: Destination, registry: Registry): Promise<Committer> {
  const outputs: NamedOutput[] = [];
  for (const each of destination.tables!.filter(({ writer }) => isInCatalog(writer))) {
    const table = (await registry.codeOf(each.writer.table!)).catalog!.output(each, destination);
    if (outputs.some((other) => other.table.place === table.place))
      throw new FanfoldError("JOB_INVALID", `Two outputs write to ${table.place}. Join them with union().`);
    outputs.push({ name: each.name ?? "part", table });
  }
  const committer = new CatalogCommitter(destination, outputs, registry);
  // The credentials that a catalog gives for a table belong to a run.
  const inRun = <T>(work: () => Promise<T>): Promise<T> => (currentStoreRun() ? work() : inStoreRun(work));
  return {
    check: () => inRun(() => committer.check()),
    state: (read) => inRun(() => committer.state(read)),
    describe: async () => (await (await committer.others())?.describe?.()) ?? [],
    open: (read) => inRun(() => committer.open(read)),
    maintain: async () => (await committer.others())?.maintain?.(),
    prepare: (request, afterStep) => inRun(() => committer.prepare(request, afterStep)),
    commit: (request, afterStep) => inRun(() => committer.commit(request, afterStep)),
    // A commit may be under way, so the files in the tables' storage are left to the catalog's upkeep.
    abort: async (jobId) => await discardDestination(destination.out, jobId),
  };
}

class CatalogCommitter {
  readonly #destination: Destination;
  readonly #outputs: readonly NamedOutput[];
  readonly #registry: Registry;

  constructor(destination: Destination, outputs: readonly NamedOutput[], registry: Registry) {
    this.#destination = destination;
    this.#outputs = outputs;
    this.#registry = registry;
  }

  get #hasOthers(): boolean {
    return this.#destination.tables!.length > this.#outputs.length;
  }

  /** Returns the committer of the outputs in the job's folder, if it has any. */
  async others(): Promise<Committer | undefined> {
    return this.#hasOthers ? await this.#registry.committerOf(this.#inFolder(this.#destination)) : undefined;
  }

  async check(): Promise<void> {
    const { out, warn } = this.#destination;
    for (const { table } of this.#outputs) await table.check();
    if (this.#hasOthers) await (await this.others())!.check();
    else await removeAbandoned(await siteOf(out), warn).catch(() => undefined);
  }

  async state(read: readonly string[]): ReturnType<Committer["state"]> {
    const [tables, marks]: [TableBasis[], NamedMark[]] = [[], []];
    for (const { name, table } of this.#outputs) {
      const state = await table.state(read);
      if (state.table !== undefined) tables.push(state.table);
      if (state.mark !== undefined) marks.push({ ...state.mark, output: name });
    }
    const others = await (await this.others())?.state(read);
    return { tables: [...tables, ...(others?.tables ?? [])], marks: [...marks, ...(others?.marks ?? [])] };
  }

  async open(read: readonly string[]): ReturnType<NonNullable<Committer["open"]>> {
    const opened = await Promise.all(this.#outputs.map(({ table }) => table.open(read)));
    return {
      tables: opened.map(({ table }) => table),
      sinks: opened.map(({ description }, at) => ({ output: this.#outputs[at]!.name, description })),
    };
  }

  async prepare(request: PublishRequest, afterStep: AfterStep): Promise<ShortManifest> {
    for (const { name, table } of this.#outputs) await table.prepare(request, filesOf(request, name));
    const rest = this.#restOf(request);
    return this.#summary(
      request,
      rest && (await (await this.#registry.committerOf(rest)).prepare(rest, afterStep)),
    );
  }

  async commit(request: PublishRequest, afterStep: AfterStep): Promise<ShortManifest> {
    const { out, jobId } = request;
    const [{ staging }, rest] = [await siteOf(out), this.#restOf(request)];
    const published: string[] = [];
    let unanswered: string | undefined;
    try {
      for (const { name, table } of this.#outputs) {
        const onDoubt = (): void => {
          unanswered = table.place;
        };
        await table.commit(request, filesOf(request, name), {
          isJobOpen: () => staging.exists(jobId),
          onDoubt,
          afterStep,
        });
        unanswered = undefined;
        published.push(table.place);
      }
      if (rest !== undefined)
        return this.#summary(request, await (await this.#registry.committerOf(rest)).commit(rest, afterStep));
      await discardDestination(out, jobId);
      afterStep("remove staging");
      return this.#summary(request, undefined);
    } catch (thrown) {
      // The scheduler decides by these details whether the job may run again.
      const { code, message, details, cause } = publicationError(out, thrown);
      const all = [...published, details["published"]].filter(Boolean).join(", ");
      throw new FanfoldError(code, message, {
        details: { ...details, published: all, ...(unanswered && { unanswered }) },
        cause,
      });
    }
  }

  #inFolder<D extends Destination>(destination: D): D {
    const tables = destination.tables!.filter(({ writer }) => !isInCatalog(writer));
    return { ...destination, tables: tables.some(({ writer }) => writer.table) ? tables : undefined };
  }

  /** Returns the request for the files in the job's folder; undefined if there are none. */
  #restOf(request: PublishRequest): PublishRequest | undefined {
    const isOwn = (name: string): boolean => this.#outputs.some((output) => output.name === name);
    const tasks = request.tasks.map((task) => ({
      ...task,
      outputs: task.outputs.filter(({ name }) => !isOwn(name)),
    }));
    const rest = {
      ...this.#inFolder(request),
      tasks,
      outputNames: request.outputNames?.filter((name) => !isOwn(name)),
      hasSinks: true,
    };
    if (this.#hasOthers) return rest;
    if (tasks.every(({ outputs }) => outputs.length === 0)) return undefined;
    // These are lists of skipped records. The folder has no mark or key, because it takes no rows.
    const { loading: _loading, once: _once, partition: _partition, basis: _basis, ...plain } = rest;
    return { ...plain, force: false, mode: "append" };
  }

  /** Each table is one entry. */
  #summary(request: PublishRequest, others: ShortManifest | undefined): ShortManifest {
    const tables = this.#outputs.map(({ name, table }) => {
      const files = filesOf(request, name);
      const sumOf = (field: "records" | "bytes"): number => files.reduce((sum, file) => sum + file[field], 0);
      const sizes = { records: sumOf("records"), bytes: sumOf("bytes"), count: 1 };
      const hash = files.reduce((all, { sha256 }) => all.update(sha256), createHash("sha256"));
      return { name: catalogScheme + table.place, ...sizes, sha256: hash.digest("hex") };
    });
    const manifest = others ?? manifestOf(request);
    return { ...manifest, files: [...tables, ...manifest.files] };
  }
}

function filesOf({ tasks }: PublishRequest, output: string): readonly WinningFile[] {
  return tasks.flatMap(({ outputs }) =>
    outputs.filter(({ name, records }) => name === output && records > 0),
  );
}
