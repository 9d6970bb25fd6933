/**
 * Sends requests to the cluster. The token is stored for this tab only, and is sent only in the Authorization
 * header. If the coordinator that served the page is gone, the other coordinators are tried.
 */
import type { ErrorReport } from "@fanfold/job";
import { type ReadonlySignal, signal } from "@preact/signals";

const storageKey = "fanfold-token";
const answerTimeoutMs = 10_000;

export class RequestError extends Error {
  readonly status: number;
  readonly code: string;
  /** Whether the request would be carried out with `yes=true`. */
  readonly isConfirmable: boolean;

  constructor(status: number, code: string, message: string, isConfirmable = false) {
    super(message);
    this.status = status;
    this.code = code;
    this.isConfirmable = isConfirmable;
  }
}

const tokenSignal = signal<string>(globalThis.sessionStorage?.getItem(storageKey) ?? "");
export const token: ReadonlySignal<string> = tokenSignal;

/** Says why the page asks for the token again. */
export const refusal: ReturnType<typeof signal<string>> = signal<string>("");

export function signIn(given: string): void {
  sessionStorage.setItem(storageKey, given);
  refusal.value = "";
  tokenSignal.value = given;
}

export function signOut(why = ""): void {
  sessionStorage.removeItem(storageKey);
  refusal.value = why;
  tokenSignal.value = "";
}

/** This page's own origin first; then those of the other coordinators. */
let origins: readonly string[] = [""];
let answering = 0;

/** Records the origins to fall back to. `urls` are the WebSocket URLs of the cluster's coordinators. */
export function learnOrigins(urls: readonly string[]): void {
  const others = urls
    .map((url) => url.replace(/^ws/, "http"))
    .filter((url) => url !== globalThis.location?.origin);
  origins = ["", ...others];
}

/** Switches to the next coordinator, when the current one does not answer. */
export function moveOn(): void {
  answering = (answering + 1) % origins.length;
}

/**
 * Moves to a coordinator that knows a leader, if another one does: the one that answers may be cut off from the rest.
 */
export async function moveToLeader(): Promise<boolean> {
  const asked = origins;
  const now = answering;
  for (const [i, other] of asked.entries()) {
    if (i === now || !(await knowsLeader(other))) continue;
    if (asked !== origins || now !== answering) return false;
    answering = i;
    return true;
  }
  return false;
}

async function knowsLeader(at: string): Promise<boolean> {
  try {
    const signal = AbortSignal.timeout(answerTimeoutMs);
    const response = await fetch(`${at}/v1/cluster`, withToken({ signal }));
    const { cluster } = (await response.json()) as { cluster?: { leader: string | null } };
    return typeof cluster?.leader === "string";
  } catch {
    return false;
  }
}

/** Returns the origin that requests currently go to. */
export function origin(): string {
  return origins[answering] ?? "";
}

/** Sends a request, trying each coordinator until one answers. @throws RequestError */
export async function ask(path: string, init: RequestInit = {}): Promise<Response> {
  let lastError: unknown;
  for (const _ of origins) {
    try {
      return await checked(await fetch(`${origin()}${path}`, withToken(init)));
    } catch (error) {
      if (error instanceof RequestError || init.signal?.aborted === true) throw error;
      lastError = error;
      moveOn();
    }
  }
  throw new RequestError(0, "NO_COORDINATOR", `No coordinator can be reached (${String(lastError)}).`);
}

export async function getJson<T>(path: string): Promise<T> {
  const response = await ask(path, { signal: AbortSignal.timeout(answerTimeoutMs) });
  return (await response.json()) as T;
}

export async function post<T>(path: string, timeoutMs: number = answerTimeoutMs): Promise<T> {
  const response = await ask(path, { method: "POST", signal: AbortSignal.timeout(timeoutMs) });
  return (await response.json()) as T;
}

function withToken(init: RequestInit): RequestInit {
  const headers = { ...init.headers, authorization: `Bearer ${tokenSignal.peek()}` };
  return { ...init, headers, credentials: "omit", cache: "no-store" };
}

async function checked(response: Response): Promise<Response> {
  if (response.ok) return response;
  const body = (await response.json().catch(() => ({}))) as { error?: Partial<ErrorReport> };
  const message = body.error?.message ?? `HTTP ${response.status}`;
  if (response.status === 401) signOut(message);
  throw new RequestError(
    response.status,
    body.error?.code ?? "INTERNAL",
    message,
    body.error?.details?.["isConfirmable"] === true,
  );
}
