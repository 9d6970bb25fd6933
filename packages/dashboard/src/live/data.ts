/** Loads the data of views by path, from the cluster or from a saved report. */
import { type Signal, signal } from "@preact/signals";
import { useEffect, useMemo } from "preact/hooks";
import { getJson, RequestError, token } from "./session.js";

/** A saved report: the API's responses by path, and the time at which it was saved. */
export interface SavedReport {
  readonly jobId: string;
  readonly savedMs: number;
  readonly version: string;
  readonly answers: Readonly<Record<string, unknown>>;
}

function readReport(): SavedReport | undefined {
  const text = globalThis.document?.getElementById("fanfold-report")?.textContent;
  return text ? (JSON.parse(text) as SavedReport) : undefined;
}

export const report: SavedReport | undefined = readReport();

export interface Answer<T> {
  readonly data: T | undefined;
  readonly error: string | undefined;
}

/** @throws RequestError */
export function fetchData<T>(path: string): Promise<T> {
  if (report === undefined) return getJson<T>(path);
  const known = report.answers[path];
  if (known !== undefined) return Promise.resolve(known as T);
  return Promise.reject(new RequestError(404, "USAGE", "The saved report does not include this view."));
}

/** The minimum interval between two requests for the same path. */
const refetchMs = 1_000;

/**
 * Returns the data at a path, and fetches it again when `version` changes, at most once per second. The old
 * data stays until the new arrives, or until the cluster says that it is gone.
 */
export function useData<T>(path: string, version: unknown = 0): Answer<T> {
  const source = useMemo(() => new DataSource<T>(path), [path, token.value]);
  useEffect(() => () => source.close(), [source]);
  useEffect(() => source.refresh(), [source, String(version)]);
  return source.answer.value;
}

/** Has one request under way at a time. A refresh waits for it, so that a slow answer is still shown. */
class DataSource<T> {
  readonly answer: Signal<Answer<T>> = signal({ data: undefined, error: undefined });
  readonly #path: string;
  #isWanted = false;
  #isBusy = false;
  #isClosed = false;

  constructor(path: string) {
    this.#path = path;
  }

  refresh(): void {
    this.#isWanted = true;
    if (!this.#isBusy) void this.#run();
  }

  close(): void {
    this.#isClosed = true;
  }

  async #run(): Promise<void> {
    this.#isBusy = true;
    while (this.#isWanted && !this.#isClosed) {
      this.#isWanted = false;
      await Promise.all([this.#fetch(), new Promise((resolve) => setTimeout(resolve, refetchMs))]);
    }
    this.#isBusy = false;
  }

  async #fetch(): Promise<void> {
    try {
      this.answer.value = { data: await fetchData<T>(this.#path), error: undefined };
    } catch (error) {
      const status = error instanceof RequestError ? error.status : 0;
      const message = error instanceof Error ? error.message : String(error);
      this.answer.value = { data: status === 404 ? undefined : this.answer.peek().data, error: message };
      // A view whose version does not change must also recover from a change of leader.
      if (status === 0 || status > 500) this.#isWanted = true;
    }
  }
}
