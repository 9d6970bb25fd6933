/**
 * The stored results of one attempt: the journals that it reads, and the one that it writes.
 *
 * A row can have several results, for example from an attempt that was given up but kept running. The first one counts. Before an attempt
 * reports success, it saves the list of the journals and lengths that it used. If its output is lost, the next attempt reads that list, and
 * so gives the same output even if the function's answers vary.
 */

import { randomBytes } from "node:crypto";
import type { StepOf } from "@fanfold/planner";
import {
  codeName,
  hasFingerprint,
  isConfirmed,
  isOfCode,
  otherCodeError,
  type StepCode,
} from "./cached-code.js";
import {
  type CodeDigest,
  cacheFolderOf,
  digestOf,
  type KeyRange,
  prefixOf,
  rangeOfPartition,
} from "./call-keys.js";
import type { JournalFolder, Journals, JournalWriter, StoredJournal } from "./call-ports.js";
import {
  type Entry,
  entriesOf,
  formatJournalName,
  frameOf,
  labelName,
  parseJournalName,
} from "./journal-format.js";

export interface TaskJournalOptions {
  readonly step: StepOf<"mapAsync">;
  readonly range: KeyRange;
  /** Digests of the side values and of the function. */
  readonly sides: string;
  readonly code: CodeDigest;
}

/** The origin of a stored entry. */
export interface Origin {
  readonly isOwnJob: boolean;
}

interface Label {
  /** Stands for the fingerprint of the journals whose names have none. */
  readonly fingerprint?: string;
}

interface UsedJournal extends StoredJournal {
  /** Set if the journal belongs to the attempt whose result was accepted. The rows that it skipped then stay skipped. */
  readonly hasWon?: true;
}

/**
 * Results are buffered for this long before they are written, so that fast functions do not cause a system
 * call per row.
 */
const flushMs = 20;
const bufferBytesMax: number = 1024 * 1024;

export class TaskJournal {
  readonly #options: TaskJournalOptions;
  readonly #journals: Journals;
  readonly #temporary: JournalFolder;
  readonly #folder: JournalFolder;
  readonly #job: string;
  readonly #attempt: string;
  #used: readonly UsedJournal[] = [];
  #code: StepCode;
  #lacksLabel = false;
  #labelling: Promise<void> | undefined;
  #own: { readonly name: string; readonly writer: JournalWriter; bytes: number } | undefined;
  #frames: Buffer[] = [];
  #frameBytes = 0;
  #flushedMs = Number.NEGATIVE_INFINITY;

  constructor(options: TaskJournalOptions, journals: Journals) {
    const { name, policy } = options.step;
    const { version } = policy;
    const cached = version === undefined ? undefined : journals.cached(cacheFolderOf(name, version));
    this.#options = options;
    this.#journals = journals;
    this.#code = { ...options.code, fingerprint: undefined };
    // If the step has no version, name the folder by the function's digest. Otherwise a resumed job with a
    // changed function would reuse the old results.
    this.#temporary = journals.temporary(cacheFolderOf(name, version ?? options.code.ofText));
    this.#folder = cached ?? this.#temporary;
    this.#job = digestOf(journals.jobId).slice(0, 16);
    this.#attempt = digestOf(journals.series ?? randomBytes(8)).slice(0, 8);
  }

  /**
   * Yields the stored entries in the task's range of keys. Those that take precedence come first. Call it before `append`.
   *
   * @throws `DOUBTFUL_RESULT` if the cache has results of other code
   */
  async *stored(): AsyncGenerator<Origin & { readonly entries: readonly Entry[] }> {
    const { range } = this.#options;
    const listed = await this.#folder.list();
    if (this.#folder !== this.#temporary) await this.#checkCode(listed);
    const relevant = listed.filter(({ name }) => this.#isRelevant(name)).sort(byName);
    // The rows that this attempt has given up in an earlier process are not called again.
    this.#used =
      (await this.#usedByWinner()) ??
      relevant.map((journal) => (this.#isOwn(journal.name) ? { ...journal, hasWon: true } : journal));
    for (const journal of this.#used) {
      const isOwnJob = parseJournalName(journal.name)!.job === this.#job;
      for await (const all of entriesOf(this.#folder.read(journal))) {
        const entries = all.filter(({ key, note }) => {
          const prefix = prefixOf(key);
          return (
            prefix >= range.first && prefix <= range.last && (note?.error === undefined || journal.hasWon)
          );
        });
        yield { isOwnJob, entries };
      }
    }
  }

  /** Looks at the journals of all ranges, so that every task stops before its first call. */
  async #checkCode(listed: readonly StoredJournal[]): Promise<void> {
    const { step, sides, code } = this.#options;
    const { run, policy } = step;
    this.#code = {
      ...code,
      fingerprint: await this.#journals.fingerprintOf?.([run, policy.open, policy.key]),
    };
    const file = listed.find(({ name }) => name === labelName);
    const label = file && (await readJson<Label>(this.#folder, file));
    this.#lacksLabel = label === undefined;
    if (isConfirmed(step, this.#code)) return;
    let isAdopted = false;
    for (const journal of listed) {
      const name = parseJournalName(journal.name);
      if (name?.sides !== sides) continue;
      const facts = { labelled: label?.fingerprint, isOwnJob: name.job === this.#job };
      if (isOfCode(name, this.#code, facts)) isAdopted ||= !hasFingerprint(name);
      else if (await this.#hasResults(journal)) throw otherCodeError(step, this.#code);
    }
    const fingerprint = this.#code.fingerprint?.digest;
    if (isAdopted && label?.fingerprint === undefined && fingerprint !== undefined)
      await this.#label({ fingerprint });
  }

  async #hasResults(journal: StoredJournal): Promise<boolean> {
    for await (const entries of entriesOf(this.#folder.read(journal)))
      if (entries.some(({ note }) => note?.error === undefined)) return true;
    return false;
  }

  /** Ignores a failure, because a cache may be read-only. If results cannot be written, the journal reports that. */
  #label(facts: Pick<Label, "fingerprint"> = {}): Promise<void> {
    const { name, policy } = this.#options.step;
    this.#lacksLabel = false;
    return save(this.#folder, labelName, { step: name, version: policy.version, ...facts }).catch(
      () => undefined,
    );
  }

  ofAllKeys(): TaskJournal {
    return new TaskJournal({ ...this.#options, range: rangeOfPartition(0, 1) }, this.#journals);
  }

  append(entry: Entry): void {
    const frame = frameOf(entry);
    this.#frames.push(frame);
    this.#frameBytes += frame.length;
  }

  /** When `flush` must be called next. */
  get dueMs(): number {
    if (this.#frames.length === 0) return Number.POSITIVE_INFINITY;
    return this.#frameBytes > bufferBytesMax ? 0 : this.#flushedMs + flushMs;
  }

  /**
   * Writes the buffered results to the journal. Returns a promise if the storage is behind, and calls should
   * wait.
   */
  flush(nowMs: number): Promise<void> | undefined {
    if (this.#frames.length === 0) return undefined;
    this.#own ??= this.#create();
    const bytes = Buffer.concat(this.#frames);
    [this.#frames, this.#frameBytes, this.#flushedMs] = [[], 0, nowMs];
    this.#own.writer.append(bytes);
    this.#own.bytes += bytes.length;
    return this.#own.writer.backlog();
  }

  /** Makes the results durable. It is safe to call more than once. */
  async close(): Promise<void> {
    try {
      await this.flush(0);
    } finally {
      await Promise.all([this.#own?.writer.close(), this.#labelling]);
    }
  }

  /**
   * Saves the list of the journals whose results this attempt has used, so that a rerun can reproduce its
   * output.
   */
  async seal(): Promise<void> {
    await this.close();
    const own = this.#own && { name: this.#own.name, bytes: this.#own.bytes, hasWon: true };
    await save(this.#temporary, `${this.#journals.attempt}.json`, [...this.#used, ...(own ? [own] : [])]);
  }

  #create(): { readonly name: string; readonly writer: JournalWriter; bytes: number } {
    const { range, sides } = this.#options;
    const name = formatJournalName({
      createdMs: Date.now(),
      sides,
      ...range,
      code: codeName(this.#code),
      job: this.#job,
      attempt: this.#attempt,
    });
    if (this.#lacksLabel) this.#labelling = this.#label();
    return { name, writer: this.#folder.create(name), bytes: 0 };
  }

  #isOwn(file: string): boolean {
    const name = parseJournalName(file);
    return name?.job === this.#job && name.attempt === this.#attempt;
  }

  #isRelevant(file: string): boolean {
    const { sides, range } = this.#options;
    const name = parseJournalName(file);
    return name?.sides === sides && name.first <= range.last && name.last >= range.first;
  }

  async #usedByWinner(): Promise<readonly UsedJournal[] | undefined> {
    const { winner } = this.#journals;
    if (winner === undefined) return undefined;
    const file = (await this.#temporary.list()).find(({ name }) => name === `${winner}.json`);
    const used = file && (await readJson<readonly UsedJournal[]>(this.#temporary, file));
    return used?.filter(({ name }) => this.#isRelevant(name));
  }
}

function byName(a: StoredJournal, b: StoredJournal): number {
  return a.name < b.name ? -1 : 1;
}

async function save(folder: JournalFolder, name: string, data: unknown): Promise<void> {
  const writer = folder.create(name);
  writer.append(Buffer.from(JSON.stringify(data)));
  await writer.close();
}

/** Reads a JSON file; `undefined` if it is damaged. */
export async function readJson<T>(folder: JournalFolder, file: StoredJournal): Promise<T | undefined> {
  const chunks: Uint8Array[] = [];
  for await (const chunk of folder.read(file)) chunks.push(chunk);
  try {
    return JSON.parse(Buffer.concat(chunks).toString()) as T;
  } catch {
    return undefined;
  }
}
