/**
 * Publishes all outputs of a job that writes tables with a log, of whatever kinds.
 *
 * Each table commits on its own, and records the job in that commit, so repeating it does nothing. The order is fixed, because the
 * first output decides between two runs of a load: tables with a storage of their own, those in the job's folder, and plain files.
 * All that can fail is done for every table before the first one commits, so a disk that fills up hardly ever splits the commit.
 */
import { createHash } from "node:crypto";
import { type Basis, catalogScheme, FanfoldError, mergeOutputOf, type TableBasis } from "@fanfold/job";
import { currentStoreRun, inParallel, inStoreRun, type ManifestFile, together } from "@fanfold/stores";
import type { NamedMark } from "../input/unmarked-outputs.js";
import type { Committer, Destination, OutputState } from "../output/committer.js";
import { publicationError, siteOf } from "../output/destination.js";
import { folderMarks } from "../output/file-committer.js";
import type { OutputSite } from "../output/output-site.js";
import type { AfterStep, PublishRequest, WinningFile } from "../output/publish-request.js";
import { manifestWith, type ShortManifest } from "../output/short-manifest.js";
import { type FolderCommit, isInTable, type JobFolder, jobFolder } from "./job-folder.js";
import {
  type CommitMeans,
  codeOf,
  type TableCommit,
  type TableFile,
  type TableOutput,
} from "./table-code.js";

/** Each lost race means that another writer has committed, so only a continuously written table approaches this limit. */
const triesMax = 200;

interface NamedTable {
  readonly name: string;
  readonly table: TableOutput;
}

type Begun = NamedTable & { readonly commit: TableCommit };

export async function tableCommitter(destination: Destination): Promise<Committer> {
  const tables: NamedTable[] = [];
  for (const each of destination.tables!.filter(({ writer }) => writer.table)) {
    const table = await (await codeOf(each.writer.table!)).output(each, destination);
    if (tables.some((other) => other.table.place === table.place))
      throw new FanfoldError("JOB_INVALID", `Two outputs write to ${table.place}. Join them with union().`);
    tables.push({ name: each.name ?? "part", table });
  }
  tables.sort((one, other) => Number(hasOwnStorage(other)) - Number(hasOwnStorage(one)));
  const committer = new TableCommitter(destination, await siteOf(destination.out), tables);
  if (!tables.some(hasOwnStorage)) return committer;
  // The credentials that a catalog gives for a table belong to a run.
  const inRun = <T>(work: () => Promise<T>): Promise<T> => (currentStoreRun() ? work() : inStoreRun(work));
  return {
    check: () => inRun(() => committer.check()),
    state: (read) => inRun(() => committer.state(read)),
    open: (read) => inRun(() => committer.open(read)),
    maintain: () => inRun(() => committer.maintain()),
    prepare: (request, afterStep) => inRun(() => committer.prepare(request, afterStep)),
    commit: (request, afterStep) => inRun(() => committer.commit(request, afterStep)),
  };
}

class TableCommitter implements Committer {
  readonly #destination: Destination;
  readonly #site: OutputSite;
  readonly #tables: readonly NamedTable[];
  readonly #hasFiles: boolean;
  readonly #folder: JobFolder;
  /** The tables whose commit was sent without an answer, and may still arrive. */
  readonly #inDoubt = new Set<string>();

  constructor(destination: Destination, site: OutputSite, tables: readonly NamedTable[]) {
    this.#destination = destination;
    this.#site = site;
    this.#tables = tables;
    this.#hasFiles = tables.length < destination.tables!.length;
    this.#folder = jobFolder(destination, { site, folders: foldersOf(tables), hasFiles: this.#hasFiles });
  }

  async check(): Promise<void> {
    const checkTables = (): Promise<unknown> => inParallel(this.#tables, 1, ({ table }) => table.check());
    const cleared = this.#folder.check();
    // There is seldom anything to clean up, so the tables are checked meanwhile.
    const checked = checkTables().catch(async (error: unknown) =>
      (await cleared) ? checkTables() : Promise.reject(error),
    );
    await together([cleared, checked]).catch((error: unknown) =>
      Promise.reject(publicationError(this.#site.out, error)),
    );
  }

  async state(read: readonly string[]): Promise<OutputState> {
    const [tables, marks]: [TableBasis[], NamedMark[]] = [[], []];
    for (const { name, table } of this.#tables) {
      const state = await table.state(read);
      if (state.table !== undefined) tables.push(state.table);
      if (state.mark !== undefined) marks.push({ ...state.mark, output: name });
    }
    return { tables, marks: [...marks, ...(this.#hasFiles ? await folderMarks(this.#destination) : [])] };
  }

  async open(read: readonly string[]): Promise<Pick<Basis, "tables" | "sinks">> {
    const opened = await together(this.#tables.map(({ table }) => table.open(read)));
    return {
      tables: opened.flatMap(({ table }) => table ?? []),
      sinks: opened.flatMap(({ description }, at) =>
        description === undefined ? [] : { output: this.#tables[at]!.name, description },
      ),
    };
  }

  async maintain(): Promise<void> {
    for (const { table } of this.#tables) await table.maintain?.();
  }

  async prepare(request: PublishRequest, afterStep: AfterStep): Promise<ShortManifest> {
    const folder = await this.#beginFolder(request, afterStep);
    const begun = await this.#begin(request);
    const open = (await this.#hasEnded(request, begun)) ? [] : begun.filter(isOpen);
    const { listed, result } = await folder.prepare(open.length > 0);
    const merged = await inParallel(open, 1, (each) => each.commit.prepare(filesOf(each, request, listed)));
    const inFolder = merged.filter((_, at) => !hasOwnStorage(open[at]!)).flat();
    const manifest = result ?? (await manifestWith(request, [...listed, ...inFolder]));
    return this.#withOwnStorage(request, manifest, new Map(open.map(({ name }, at) => [name, merged[at]!])));
  }

  async commit(request: PublishRequest, afterStep: AfterStep): Promise<ShortManifest> {
    const folder = await this.#beginFolder(request, afterStep);
    let listed: readonly ManifestFile[] = [];
    let committed: readonly Begun[] = [];
    try {
      const list = async (): Promise<void> => {
        listed = await folder.list();
      };
      const [, begun] = await together([list(), this.#begin(request)]);
      const open = begun.filter(isOpen);
      await folder.moveIn(foldersOf(open));
      await this.#commitAll(open, (each) => filesOf(each, request, listed), { request, afterStep });
      committed = begun;
    } catch (error) {
      await this.#unlessAllDone(request, error);
    }
    const places = this.#tables.map(({ table }) => table.place);
    const result = await folder
      .commit()
      .catch((error: unknown) => Promise.reject(this.#failure(error, places)));
    for (const each of committed) await each.commit.finish(filesOf(each, request, listed), afterStep);
    return this.#withOwnStorage(request, result ?? (await manifestWith(request, listed)));
  }

  /** A writer that loses the race for a table builds its commit again on the winner's. */
  async #commitAll(
    open: readonly Begun[],
    filesFor: (table: NamedTable) => readonly TableFile[],
    { request, afterStep }: { readonly request: PublishRequest; readonly afterStep: AfterStep },
  ): Promise<void> {
    const checkIsOpen = async (): Promise<void> => {
      if (!(await this.#site.staging.exists(request.jobId)))
        throw new Error("the job was discarded before its commit");
    };
    try {
      for (const each of open) await each.commit.stage(filesFor(each));
      for (const each of open) {
        const means: CommitMeans = {
          checkIsOpen,
          afterStep,
          onDoubt: () => this.#inDoubt.add(each.table.place),
        };
        for (let tries = 1; ; tries += 1) {
          await checkIsOpen();
          if (await each.commit.send(means)) break;
          if (tries === triesMax) throw new Error(`other writers committed first ${triesMax} times`);
          await each.commit.stage(filesFor(each));
        }
      }
    } finally {
      for (const { commit } of open) await commit.discard?.();
    }
  }

  /** Ignores an error if all tables have the job's rows: an answer was lost, or another worker was faster. */
  async #unlessAllDone(request: PublishRequest, error: unknown): Promise<void> {
    const hasEnded = async (): Promise<boolean> =>
      !(await this.#site.staging.exists(request.jobId)) && !(await this.#begin(request)).some(isDue);
    if (await hasEnded().catch(() => false)) return;
    const areDone = await Promise.all(
      this.#tables.map(({ table }) => table.isDone(request).catch(() => undefined)),
    );
    if (areDone.every(Boolean)) return;
    const places = this.#tables.filter((_, at) => areDone[at]).map(({ table }) => table.place);
    throw this.#failure(
      error,
      areDone.includes(undefined) ? [...places, "unknown, because a log cannot be read"] : places,
    );
  }

  /** Adds the tables that have changed to an error. The scheduler decides by them whether the job may run again. */
  #failure(error: unknown, places: readonly string[]): FanfoldError {
    const { code, message, details, cause } = publicationError(this.#site.out, error);
    const published = [...places, details["published"]].filter(Boolean).join(", ");
    const unanswered = [...this.#inDoubt].find((place) => !places.includes(place));
    return new FanfoldError(code, message, {
      details: { ...details, published, ...(unanswered && { unanswered }) },
      cause,
    });
  }

  #begin(request: PublishRequest): Promise<readonly Begun[]> {
    return inParallel(this.#tables, 1, async (each) => ({
      ...each,
      commit: await each.table.begin(request),
    }));
  }

  /** Whether an earlier try has made every commit that the job needs, and has removed the staging. */
  async #hasEnded({ jobId }: PublishRequest, begun: readonly Begun[]): Promise<boolean> {
    return !begun.some(isDue) && !(await this.#site.staging.exists(jobId));
  }

  /** The folder treats the tables that lie elsewhere as it treats sinks. */
  #beginFolder(request: PublishRequest, afterStep: AfterStep): Promise<FolderCommit> {
    const elsewhere = this.#tables.filter(hasOwnStorage).map(({ name }) => name);
    const isHere = ({ name = "part" }: { readonly name?: string }): boolean =>
      !elsewhere.some((each) => name === each || name === mergeOutputOf(each));
    const rest = {
      ...request,
      tables: request.tables!.filter(isHere),
      tasks: request.tasks.map((task) => ({ ...task, outputs: task.outputs.filter(isHere) })),
      outputNames: request.outputNames?.filter((name) => isHere({ name })),
      hasSinks: request.hasSinks || elsewhere.length > 0,
    };
    return this.#folder.begin(rest, afterStep);
  }

  /** Adds one entry for each table whose files the folder does not know. */
  #withOwnStorage(
    request: PublishRequest,
    manifest: ShortManifest,
    merged?: ReadonlyMap<string, readonly ManifestFile[]>,
  ): ShortManifest {
    const entries = this.#tables.filter(hasOwnStorage).map(({ name, table }) => {
      const files = [...placedFilesOf(request, name), ...(merged?.get(name) ?? [])];
      const sumOf = (field: "records" | "bytes"): number => files.reduce((sum, file) => sum + file[field], 0);
      const sizes = { records: sumOf("records"), bytes: sumOf("bytes"), count: 1 };
      const hash = files.reduce((all, { sha256 }) => all.update(sha256), createHash("sha256"));
      return { name: catalogScheme + table.place, ...sizes, sha256: hash.digest("hex") };
    });
    return { ...manifest, files: [...entries, ...manifest.files] };
  }
}

function hasOwnStorage({ table }: NamedTable): boolean {
  return table.folder === undefined;
}

function isOpen({ commit }: Begun): boolean {
  return commit.progress !== "done";
}

function isDue({ commit }: Begun): boolean {
  return commit.progress === "due";
}

function foldersOf(tables: readonly NamedTable[]): readonly string[] {
  return tables.flatMap(({ table }) => table.folder ?? []);
}

function filesOf(
  { name, table: { folder } }: NamedTable,
  request: PublishRequest,
  listed: readonly ManifestFile[],
): readonly TableFile[] {
  return folder === undefined
    ? placedFilesOf(request, name)
    : listed.filter((file) => isInTable(folder, file.name));
}

function placedFilesOf({ tasks }: PublishRequest, output: string): readonly WinningFile[] {
  return tasks.flatMap(({ outputs }) =>
    outputs.filter(({ name, records }) => name === output && records > 0),
  );
}
