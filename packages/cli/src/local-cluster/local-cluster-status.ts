/**
 * Describes why a cluster on this machine is not up yet, or failed to start. It uses the answers of the coordinators
 * and the logs of the processes.
 */
import { type ClusterSummary, type ErrorCode, errorCodes, FanfoldError } from "fanfold";

/** The answer of a coordinator, or its error. */
export interface Answer {
  readonly name: string;
  readonly view: ClusterSummary | undefined;
  readonly error: string;
  /** The error's code, if the request failed. */
  readonly code?: ErrorCode;
}

/** A process that has ended, with its last message. */
export interface EndedProcess {
  readonly name: string;
  readonly words: string;
  readonly log: string;
}

/** Returns the leader's view from the answers. */
export function leadersView(answers: readonly Answer[]): ClusterSummary | undefined {
  return answers.find(({ view }) => view?.isLeader === true)?.view;
}

/** Returns the error if all coordinators refuse this command, because waiting cannot help then. */
export function refusalByAll(answers: readonly Answer[]): FanfoldError | undefined {
  const [first] = answers;
  if (first?.code === undefined || !refusals.has(first.code)) return undefined;
  if (answers.some(({ code }) => code !== first.code)) return undefined;
  const next =
    first.code === "PROTOCOL_MISMATCH"
      ? "Processes of another build are still running. Restart them with this build: fanfold cluster down, then fanfold cluster up"
      : "They were started with a different token than the one in the cluster's folder. Stop them: fanfold cluster down";
  return new FanfoldError(first.code, `${withoutStop(first.error)}. ${next}`);
}

const refusals: ReadonlySet<ErrorCode> = new Set(["PROTOCOL_MISMATCH", "UNAUTHORIZED"]);

/** Explains why there is no leader, for each coordinator. */
export function noLeaderText(answers: readonly Answer[]): string {
  const each = answers.map(({ name, view, error }) => {
    if (view === undefined) return `${name} does not answer: ${withoutStop(error)}`;
    const role = view.replicas.find(({ id }) => id === name)?.role ?? "unknown";
    const problems = view.replicas.flatMap(({ id, problem }) =>
      problem === null ? [] : [`${id}: ${withoutStop(problem)}`],
    );
    return `${name} (${role}) ${problems.length === 0 ? "reaches all others" : `reports ${problems.join(", ")}`}`;
  });
  return `no leader yet: ${each.join("; ")}`;
}

/** Removes a trailing full stop, so that the text can be used inside a longer sentence. */
function withoutStop(text: string): string {
  return text.replace(/\.$/, "");
}

/** Lists the workers that the leader does not know, with the last message of each. */
export function missingWorkersText(
  view: ClusterSummary,
  workers: readonly { readonly name: string; readonly words: string }[],
): string {
  const here = new Set(view.workers.map(({ name }) => name));
  const missing = workers.filter(({ name }) => !here.has(name));
  return `waiting for ${missing.map(({ name, words }) => `${name} (${words})`).join(", ")}`;
}

/**
 * Returns the last useful message in a process' log: the error with which it ended, or the message of its last line.
 */
export function lastWords(log: string): string {
  const lines = log.trimEnd().split("\n");
  const error = lines.findLast((line) => errorLine.test(line));
  return error ?? messageOf(lines.at(-1) ?? "");
}

/** Returns the error for processes that have ended, with the code of the first that logged one. */
export function endedError(ended: readonly EndedProcess[]): FanfoldError {
  const lines = ended.map(({ name, words, log }) => `${name} has ended: ${words || "no output"} (${log})`);
  const code = ended.map(({ words }) => codeOf(words)).find((each) => each !== undefined);
  return new FanfoldError(code ?? "NO_COORDINATOR", lines.join("\n"));
}

/** Returns the code of a line `error CODE: …`. */
export function codeOf(words: string): ErrorCode | undefined {
  const name = errorLine.exec(words)?.[1];
  return errorCodes.find((code) => code === name);
}

const errorLine = /^error ([A-Z_]+): /;

function messageOf(line: string): string {
  try {
    const { msg } = JSON.parse(line) as { readonly msg?: unknown };
    return typeof msg === "string" ? msg : line;
  } catch {
    return line;
  }
}
