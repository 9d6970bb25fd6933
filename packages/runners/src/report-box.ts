/**
 * Stores the reports of attempts, for the client and for later tasks. They are kept with the job's output,
 * the only place that all tasks can write to: in the staging folder, or under a hidden prefix in an object
 * store.
 */
import { randomUUID } from "node:crypto";
import { mkdir, readdir, readFile, rename, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { decodeValue, encodeValue, type TaskOutcome } from "@fanfold/dataflow";
import type { ErrorReport } from "@fanfold/job";
import { inParallel, isInStore, objectOutputError, outputStoreOf, stagingDirOf } from "@fanfold/storage";

/** How an attempt ended. */
export interface AttemptReport {
  readonly stage: number;
  readonly task: number;
  readonly attempt: number;
  readonly outcome?: Omit<TaskOutcome, "segment"> & { readonly digest: string };
  readonly error?: ErrorReport;
  /** Warnings from readers and from the job's code. */
  readonly warnings?: readonly string[];
}

interface ReportFile {
  readonly name: string;
  read(): Promise<Uint8Array>;
}

/** The storage of reports. Each file must appear atomically. */
interface ReportFiles {
  write(name: string, bytes: Uint8Array): Promise<void>;
  list(prefix: string): Promise<readonly ReportFile[]>;
  /** Not needed for files that are removed with the staging folder. */
  removeAll?(): Promise<void>;
}

const filesAtATime = 16;
const probeSuffix = ".probe";

export class ReportBox {
  readonly #out: string;
  readonly #files: ReportFiles;
  readonly #seen = new Set<string>();

  static async open({ out, jobId }: { readonly out: string; readonly jobId: string }): Promise<ReportBox> {
    // Publication ignores names that begin with `.fanfold-`.
    const files = isInStore(out)
      ? await inStore(`${out.replace(/\/$/, "")}/.fanfold-${jobId}-reports`)
      : await inFolder(join(stagingDirOf(out, jobId), "reports"));
    return new ReportBox(out, files);
  }

  private constructor(out: string, files: ReportFiles) {
    this.#out = out;
    this.#files = files;
  }

  /** @param id unique among the attempts of the task */
  add(id: number, report: AttemptReport): Promise<void> {
    return this.#files.write(`${report.stage}-${report.task}-${id}`, encodeValue(report)).catch(this.#fail);
  }

  /** @throws the error of the file system or the store, as it is */
  checkWritable(): Promise<void> {
    return this.#files.write(`${randomUUID()}${probeSuffix}`, new Uint8Array());
  }

  /** Returns the reports that no earlier call has returned: those of one stage, or of all. */
  async unread(stage?: number): Promise<readonly AttemptReport[]> {
    const listed = await this.#files.list(stage === undefined ? "" : `${stage}-`).catch(this.#fail);
    const files = listed.filter(({ name }) => !this.#seen.has(name) && !name.endsWith(probeSuffix));
    for (const { name } of files) this.#seen.add(name);
    const contents = await inParallel(files, filesAtATime, ({ read }) => read()).catch(this.#fail);
    return contents.map((bytes) => decodeValue(bytes) as AttemptReport);
  }

  get hasReadAny(): boolean {
    return this.#seen.size > 0;
  }

  /** Leftover reports are hidden and harmless, so a failure here does not change the job's outcome. */
  async remove(): Promise<void> {
    await this.#files.removeAll?.().catch(() => undefined);
  }

  readonly #fail = (error: unknown): never => {
    throw objectOutputError(this.#out, error);
  };
}

async function inFolder(folder: string): Promise<ReportFiles> {
  // Not recursive: a task that cannot see the staging folder must fail before it does any work.
  await mkdir(folder).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== "EEXIST") throw error;
  });
  return {
    write: async (name, bytes) => {
      await writeFile(join(folder, `${name}.part`), bytes);
      await rename(join(folder, `${name}.part`), join(folder, name));
    },
    list: async (prefix) =>
      (await readdir(folder))
        .filter((name) => name.startsWith(prefix) && !name.endsWith(".part"))
        .map((name) => ({ name, read: () => readFile(join(folder, name)) })),
  };
}

async function inStore(location: string): Promise<ReportFiles> {
  const { store, key: folder } = await outputStoreOf(location);
  const list = async (prefix: string): Promise<readonly ReportFile[]> => {
    const files: ReportFile[] = [];
    for await (const page of store.list(`${folder}/${prefix}`))
      for (const { key, bytes: end, version } of page)
        files.push({ name: key, read: () => store.read(key, { start: 0, end, version }) });
    return files;
  };
  return {
    write: (name, bytes) => store.write(`${folder}/${name}`, bytes),
    list,
    removeAll: async () => {
      await inParallel(await list(""), filesAtATime, ({ name }) => store.remove(name));
    },
  };
}
