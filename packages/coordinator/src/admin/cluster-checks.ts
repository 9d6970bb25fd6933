/** Runs `fanfold cluster check` on the leader: asks all workers in steps, and compares their answers. */
import type {
  CheckedWorker,
  ClusterCheck,
  ClusterSummary,
  Probe,
  Probed,
  QuestionAsked,
} from "@fanfold/protocol";
import type { WorkerInfo } from "@fanfold/scheduler";
import { clockSkewText, clockSkewToldMs, type Surroundings } from "@fanfold/transport";
import { WorkerQuestions } from "../workers/worker-questions.js";

type Step = Exclude<Probe["step"], "reach">;

/** How long each step waits for a worker. Listing many files takes longest. */
const timeoutsMs: Readonly<Record<Step, number>> = { write: 10_000, read: 60_000, remove: 2_000 };
/**
 * Each worker connects to at most this many others, so that the cost grows linearly with the number of
 * workers.
 */
const peersMax = 32;
/** The maximum number of workers that one problem lists. */
const namedMax = 10;

export interface ClusterChecksDependencies {
  readonly surroundings: Surroundings;
  workers(): readonly WorkerInfo[];
  send(workerId: string, order: Probe | QuestionAsked): void;
  /** Whether a worker is an edge worker, which others do not need to reach. */
  isEdge(workerId: string): boolean;
}

interface Answer extends Probed {
  /** The part of the difference between the clocks that the time of the round trip cannot explain. */
  readonly skewMs: number;
}

type Answers = ReadonlyMap<string, Answer>;

export class ClusterChecks {
  /** Forwards clients' questions to workers, over the same links. */
  readonly questions: WorkerQuestions;
  readonly #with: ClusterChecksDependencies;
  readonly #open = new Map<string, (workerId: string, answer: Probed) => void>();

  constructor(dependencies: ClusterChecksDependencies) {
    this.#with = dependencies;
    this.questions = new WorkerQuestions(dependencies);
  }

  async run(path: string, cluster: ClusterSummary): Promise<ClusterCheck> {
    const all = this.#with.workers();
    const probe = {
      type: "probe",
      probe: this.#with.surroundings.randomBytes(8).toString("hex"),
      path,
    } as const;
    const written = await this.#step({ ...probe, step: "write" }, all);
    const read = await this.#step(
      { ...probe, step: "read" },
      all.filter(({ workerId }) => written.has(workerId)),
    );
    await this.#step({ ...probe, step: "remove" }, all);
    const ids = all.map(({ workerId }) => workerId);
    const silent = ids.filter((workerId) => !read.has(workerId));
    const problems = [
      ...coordinatorProblems(cluster),
      ...(ids.length === 0 ? ["no worker is connected"] : []),
      ...(silent.length === 0
        ? []
        : [`no answer in time from ${names(silent)}: the storage may be unresponsive there`]),
      ...storageProblems(path, written, read),
      ...[...written].flatMap(([workerId, { skewMs }]) => skewProblems(`worker ${workerId}`, skewMs)),
      ...[...read].flatMap(([workerId, { unreached = [] }]) =>
        unreached.map((text) => `worker ${workerId} cannot reach ${text}`),
      ),
    ];
    return { problems, workers: ids.map((workerId) => checkedWorker(workerId, written, read)) };
  }

  answered(workerId: string, answer: Probed): void {
    this.#open.get(`${answer.probe} ${answer.step}`)?.(workerId, answer);
  }

  #step(
    probe: Omit<Probe, "peers"> & { readonly step: Step },
    workers: readonly WorkerInfo[],
  ): Promise<Answers> {
    const { clock } = this.#with.surroundings;
    const name = `${probe.probe} ${probe.step}`;
    const answers = new Map<string, Answer>();
    const sentMs = clock.nowMs();
    return new Promise((resolve) => {
      const end = (): void => {
        cancel();
        this.#open.delete(name);
        resolve(answers);
      };
      const cancel = clock.after(workers.length === 0 ? 0 : timeoutsMs[probe.step], end);
      this.#open.set(name, (workerId, answer) => {
        const skewMs = answer.clockMs - Math.min(Math.max(answer.clockMs, sentMs), clock.nowMs());
        if (answers.set(workerId, { ...answer, skewMs }).size === workers.length) end();
      });
      for (const [index, { workerId, release }] of workers.entries()) {
        const others = probe.step === "read" ? [...workers.slice(index + 1), ...workers.slice(0, index)] : [];
        const peers = others
          .filter((peer) => peer.release === release && !this.#with.isEdge(peer.workerId))
          .slice(0, peersMax)
          .map((peer) => ({ workerId: peer.workerId, url: peer.shuffleUrl }));
        this.#with.send(workerId, { ...probe, peers });
      }
    });
  }
}

function checkedWorker(workerId: string, written: Answers, read: Answers): CheckedWorker {
  const [first, second] = [written.get(workerId), read.get(workerId)];
  const view = second?.view?.error === undefined ? second?.view : undefined;
  const isWritable = first?.writeError !== undefined ? false : second?.firstMark === undefined ? null : true;
  return {
    workerId,
    files: view?.files ?? null,
    bytes: view?.bytes ?? null,
    isWritable,
    clockSkewMs: first?.skewMs ?? null,
  };
}

function coordinatorProblems({ replicas }: ClusterSummary): string[] {
  return replicas.flatMap(({ id, reachable, problem, clockSkewMs = 0 }) =>
    reachable
      ? skewProblems(`coordinator ${id}`, clockSkewMs)
      : [`coordinator ${id} ${problem ?? "cannot be reached"}`],
  );
}

function skewProblems(node: string, skewMs: number): string[] {
  return Math.abs(skewMs) < clockSkewToldMs
    ? []
    : [`the clock of ${node} is ${clockSkewText(skewMs)} the leader's`];
}

function storageProblems(path: string, written: Answers, read: Answers): string[] {
  const problems: string[] = [];
  const views = groupsOf(read, ({ view }) => view?.digest ?? "");
  const seen = (group: readonly string[]): string => {
    const { error, files, bytes } = read.get(group[0]!)?.view ?? {};
    return `${names(group)}: ${error ?? `${files} files of ${bytes} bytes`}`;
  };
  if (views.length > 1)
    problems.push(`the workers see different files at ${path}: ${views.map(seen).join("; ")}`);
  else if (views[0] !== undefined && read.get(views[0][0]!)?.view?.error !== undefined)
    problems.push(seen(views[0]));
  // Storage that no worker may write to is fine for inputs.
  const unwritable = [...written].filter(([, { writeError }]) => writeError !== undefined);
  if (unwritable.length > 0 && unwritable.length < written.size)
    problems.push(
      `${names(unwritable.map(([workerId]) => workerId))} cannot write: ${unwritable[0]![1].writeError}`,
    );
  const folders = groupsOf(read, ({ firstMark }) => firstMark ?? "");
  if (folders.length > 1)
    problems.push(
      `${path} is not shared: these groups do not see each other's writes: ${folders.map(names).join("; ")}`,
    );
  return problems;
}

/** Returns the ids of the workers by key, the largest group first. */
function groupsOf(answers: Answers, keyOf: (answer: Answer) => string): string[][] {
  const groups = new Map<string, string[]>();
  for (const [workerId, answer] of answers)
    groups.set(keyOf(answer), [...(groups.get(keyOf(answer)) ?? []), workerId]);
  return [...groups.values()].sort((a, b) => b.length - a.length);
}

function names(workerIds: readonly string[]): string {
  const more = workerIds.length > namedMax ? ` and ${workerIds.length - namedMax} more` : "";
  return `${[...workerIds].sort().slice(0, namedMax).join(", ")}${more}`;
}
