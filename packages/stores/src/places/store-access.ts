/**
 * Holds the settings and credentials that this process has been given for a store.
 *
 * Credentials are never part of a job, a path or a message. A worker finds them, and renews them. Its executors get them
 * from the worker, because they lack its variables and would find a different identity or service.
 */
import type { StoreDefinition } from "./define-store.js";

export interface BuiltInStore extends StoreDefinition {
  /** Returns the current settings and credentials, as plain data. */
  access?(): Promise<object>;
  /** Returns environment variables that lead another machine to the same service. They hold no credentials. */
  variables(): Promise<Readonly<Record<string, string | undefined>>>;
}

/** By the scheme of each store. */
const given = new Map<string, object>();
let isLender = false;

export function givenAccess<T extends object>(scheme: string): T | undefined {
  return given.get(scheme) as T | undefined;
}

export function useAccess(scheme: string, access: object): void {
  given.set(scheme, access);
}

/** Returns the current access to some stores as text, for a worker's executors. */
export async function accessText(
  stores: readonly Pick<BuiltInStore, "scheme" | "access">[],
): Promise<string> {
  isLender = true;
  return JSON.stringify(
    await Promise.all(stores.map(async (store) => [store.scheme, await store.access?.()])),
  );
}

/** Uses a result of `accessText`. An executor that runs inside the worker's process keeps the worker's own access. */
export function acceptAccess(text: string): void {
  if (isLender) return;
  for (const [scheme, access] of JSON.parse(text) as [string, object][]) useAccess(scheme, access);
}

/** The part of a store's settings that `Renewed` reads. */
export interface Expiring {
  /** When a token expires, in milliseconds since 1970. */
  readonly expiresMs?: number | undefined;
  /** Set if no credentials were found, so that only public data can be read. It says how to give some. */
  readonly lacks?: string | undefined;
}

export const renewedBeforeMs: number = 5 * 60_000;

/** Returns when to search for credentials again. A search may wait for a metadata server that does not exist. */
export function nextSearchMs(startedMs: number): number {
  return Date.now() + Math.max(1_000, 20 * (Date.now() - startedMs));
}

/** Finds an access when it is first needed, and again before it expires or while it lacks credentials. */
export class Renewed<T extends Expiring> {
  readonly #find: () => Promise<T>;
  #access: T | undefined;
  #dueMs = 0;
  #asking: Promise<T> | undefined;

  constructor(find: () => Promise<T>) {
    this.#find = find;
  }

  async get(): Promise<T> {
    if (this.#access !== undefined && Date.now() < this.#dueMs) return this.#access;
    this.#asking ??= this.#ask().finally(() => {
      this.#asking = undefined;
    });
    return this.#asking;
  }

  async #ask(): Promise<T> {
    const startedMs = Date.now();
    const found = await this.#find();
    // The source of a token may be briefly unavailable.
    const isKept = found.lacks !== undefined && Date.now() < (this.#access?.expiresMs ?? 0);
    const access = isKept ? this.#access! : found;
    const endMs = access.lacks === undefined ? (access.expiresMs ?? Number.POSITIVE_INFINITY) : 0;
    [this.#access, this.#dueMs] = [access, Math.max(nextSearchMs(startedMs), endMs - renewedBeforeMs)];
    return access;
  }
}

/** A built-in store whose service has rules for folders. */
export interface StoreFolders {
  /** Whether the service drops the dots at the end of each part of a key. */
  readonly dropsFinalDots: boolean;
  /** Removes the folder with this key and those within it, as far as they are empty. */
  removeEmptyFolders(key: string): Promise<void>;
}
