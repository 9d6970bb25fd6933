/** Loads the data of views by path, from the cluster or from a saved report. */
import { type Signal, signal } from "@preact/signals";
import { useEffect, useRef } from "preact/hooks";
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
 * data stays until the new arrives.
 */
export function useData<T>(path: string, version: unknown = 0): Answer<T> {
  const box = useRef<Signal<Answer<T> & { path: string }> | undefined>(undefined);
  box.current ??= signal({ data: undefined, error: undefined, path });
  const answer = box.current;
  const askedMs = useRef(0);
  // Fetch again only when one of the listed dependencies changes.
  useEffect(() => {
    let isGone = false;
    const isSame = answer.peek().path === path;
    if (!isSame) answer.value = { data: undefined, error: undefined, path };
    const waitMs = isSame ? Math.max(0, askedMs.current + refetchMs - performance.now()) : 0;
    const timer = setTimeout(() => {
      askedMs.current = performance.now();
      fetchData<T>(path).then(
        (data) => {
          if (!isGone) answer.value = { data, error: undefined, path };
        },
        (error: unknown) => {
          const message = error instanceof Error ? error.message : String(error);
          if (!isGone) answer.value = { ...answer.peek(), error: message, path };
        },
      );
    }, waitMs);
    return () => {
      isGone = true;
      clearTimeout(timer);
    };
  }, [path, String(version), token.value]);
  return answer.value.path === path ? answer.value : { data: undefined, error: undefined };
}
