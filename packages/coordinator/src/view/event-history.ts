/**
 * Keeps past events for display. Every replica derives them from the log, so they survive the leader. Only the leader
 * knows events of workers.
 */
import type { ClusterEvent, ClusterEventType } from "@fanfold/protocol";
import type {
  Command,
  FailedAttempt,
  JobTable,
  Quarantine,
  SchedulerInput,
  TableEvent,
} from "@fanfold/scheduler";

/** How many events are kept; the oldest are forgotten first. Each takes about 200 bytes. */
const eventsMax = 10_000;
/** How many characters of an error an event quotes. The job's status has the full text. */
const quotedCharsMax = 300;

export class EventHistory {
  readonly #events: ClusterEvent[] = [];
  readonly #workers = new Set<string>();
  readonly #listeners = new Set<(event: ClusterEvent) => void>();
  #index = 0;
  #restored = { index: 0, atMs: 0 };

  /** Continues from the events of an earlier process, which had seen the log up to `last`. Call it first. */
  restore(events: readonly ClusterEvent[], last: Pick<ClusterEvent, "index" | "atMs">): void {
    for (const event of events) this.#add(event);
    this.#restored = { index: last.index, atMs: last.atMs };
  }

  /** Adds the events of a command that was applied to `table`. */
  decided(index: number, command: Command, events: readonly TableEvent[], table: JobTable): void {
    this.#index = index;
    // After a start, the last commands may be decided again. A later time means another log.
    if (index <= this.#restored.index && command.atMs <= this.#restored.atMs) return;
    for (const each of eventsOf(command, events, table)) this.#add({ ...each, index });
  }

  /** Adds events of workers. Other inputs are ignored. */
  heard(input: SchedulerInput, atMs: number): void {
    switch (input.type) {
      case "workerJoined": {
        const { workerId, slots } = input.worker;
        if (this.#workers.has(workerId)) return;
        this.#workers.add(workerId);
        this.#note("workerJoined", atMs, `worker ${workerId} joined with ${counted(slots, "slot")}`);
        return;
      }
      case "workerLost":
        this.#workers.delete(input.workerId);
        if (input.isDrained) this.#note("workerLeft", atMs, `worker ${input.workerId} has left`);
        else this.#note("workerLost", atMs, `worker ${input.workerId} is gone`);
        return;
      case "workerDraining":
        this.#note("workerDraining", atMs, `worker ${input.workerId} accepts no new tasks`);
        return;
    }
  }

  /** Notes who has told a worker to drain. */
  drainOrdered(workerId: string, by: string, atMs: number): void {
    this.#note("workerDraining", atMs, `worker ${workerId} was told to drain by ${by}`);
  }

  /** Records that a worker's quarantine has begun or ended. */
  quarantined(workerId: string, quarantine: Quarantine | undefined, atMs: number): void {
    if (quarantine === undefined) {
      this.#note("quarantineEnded", atMs, `worker ${workerId} is out of quarantine`);
      return;
    }
    const until = new Date(quarantine.untilMs).toISOString();
    this.#note(
      "workerQuarantined",
      atMs,
      `worker ${workerId} gets no tasks until ${until}: ${quarantine.text}`,
    );
  }

  /** Forgets the workers: they join again in the next term. */
  termEnded(): void {
    this.#workers.clear();
  }

  /** Returns the events after `afterIndex`, oldest first. */
  list(filter: { readonly afterIndex: number; readonly jobId?: string }): readonly ClusterEvent[] {
    const { afterIndex, jobId } = filter;
    return this.#events.filter(
      (event) => event.index > afterIndex && (jobId === undefined || event.jobId === jobId),
    );
  }

  /** Calls `listener` for each new event. Returns a function that ends this. */
  listen(listener: (event: ClusterEvent) => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  #note(type: ClusterEventType, atMs: number, text: string): void {
    this.#add({ index: this.#index, atMs, type, jobId: null, text });
  }

  #add(event: ClusterEvent): void {
    this.#events.push(event);
    if (this.#events.length > eventsMax) this.#events.shift();
    for (const listener of this.#listeners) listener(event);
  }
}

type Told = Omit<ClusterEvent, "index">;

/** Returns the events of a decided command; most commands have none. */
export function eventsOf(command: Command, events: readonly TableEvent[], table: JobTable): Told[] {
  const { atMs } = command;
  const told = ofCommand(command, events, table);
  for (const event of events) {
    if (event.type === "jobStateChanged") told.push(...stateEvent(event, command, table));
    if (event.type === "jobRolledBack") {
      const name = table.job(event.jobId)?.spec.plan.stages[event.stage]?.name;
      const lost = `a lost output of ${name === undefined ? "the map stage" : `"${name}"`} was recomputed with other rows`;
      const text = `rolled back, discarding ${counted(event.tasks, "finished task")}: ${lost}`;
      told.push({ type: "jobRolledBack", atMs, jobId: event.jobId, text });
    }
    if (event.type === "stageDone") {
      const stage = table.job(event.jobId)?.stages[event.stage];
      if (stage === undefined) continue;
      const { name, kind } = stage.stage;
      const step = kind === "sample" ? `the sample of "${name}"` : `"${name}"`;
      const label = name === undefined ? `${kind} stage` : step;
      const text = `${label} is done: ${counted(stage.tasks, "task")}`;
      told.push({ type: "stageDone", atMs, jobId: event.jobId, text });
    }
  }
  return told;
}

function ofCommand(command: Command, events: readonly TableEvent[], table: JobTable): Told[] {
  const { atMs } = command;
  switch (command.type) {
    case "reignBegan":
      return [{ type: "leaderChanged", atMs, jobId: null, text: `${command.leader} is the leader` }];
    case "membersChanged": {
      const members = command.members.map(({ id, url }) => `${id} (${url})`).join(", ");
      const isChange = command.joining === undefined && table.roster?.version !== 1;
      return isChange
        ? [{ type: "membersChanged", atMs, jobId: null, text: `the coordinators are ${members}` }]
        : [];
    }
    case "accessChanged":
      return accessTexts(command, table.access).map((text) => ({
        type: "accessChanged",
        atMs,
        jobId: null,
        text,
      }));
    case "scheduleChanged": {
      const text = `schedule ${command.name} ${scheduleTexts[command.change.type]}${byText(command.by)}`;
      return events.length > 0 ? [] : [{ type: "scheduleChanged", atMs, jobId: null, text }];
    }
    case "outputsFound": {
      if (!events.some((event) => event.type === "outputFound")) return [];
      const text = `worker ${command.workerId} is back with its outputs, which need not be recomputed`;
      return [{ type: "outputsFound", atMs, jobId: command.jobId, text }];
    }
    case "jobSubmitted": {
      const isNew = events.some((event) => event.type === "jobAccepted" && event.isNew);
      const { name, owner, schedule } = command.spec;
      const text = `${name} was submitted${byText(schedule === undefined ? owner : `schedule ${schedule.name}`)}`;
      return isNew ? [{ type: "jobSubmitted", atMs, jobId: command.jobId, text }] : [];
    }
    case "jobPlanned": {
      if (!events.some((event) => event.type === "jobPlanned")) return [];
      const splits = command.from + command.splits.length;
      const text = `the input has ${counted(splits, "split")}, the output ${counted(command.partitions, "partition")}`;
      return [{ type: "jobPlanned", atMs, jobId: command.jobId, text }];
    }
    case "jobMoved": {
      const text =
        "moved to the workers of another release, which recompute the map outputs that it still needs";
      return table.job(command.jobId)?.isFinished === false
        ? [{ type: "jobMoved", atMs, jobId: command.jobId, text }]
        : [];
    }
    case "attemptsFailed":
      return [
        ...command.failures.map((failure) => failureEvent(failure, atMs, table)),
        ...unfetched(events, atMs),
      ];
    case "outputsLost": {
      const lost = events.filter(isOutputLost).length;
      const text = `${outputs(lost)} lost with worker ${command.workerId}`;
      return lost === 0 ? [] : [{ type: "outputsLost", atMs, jobId: command.jobId, text }];
    }
    default:
      return [];
  }
}

/**
 * Returns events for map outputs that are recomputed because several readers could not fetch them, although
 * their worker may be alive.
 */
function unfetched(events: readonly TableEvent[], atMs: number): Told[] {
  const lost = new Map<string, number>();
  for (const event of events)
    if (isOutputLost(event)) lost.set(event.jobId, (lost.get(event.jobId) ?? 0) + 1);
  return [...lost].map(([jobId, count]) => {
    const text = `${outputs(count)} lost: no worker can fetch ${count === 1 ? "it" : "them"}`;
    return { type: "outputsLost", atMs, jobId, text };
  });
}

function accessTexts(
  { change, by, atMs }: Extract<Command, { type: "accessChanged" }>,
  { invitations, grants }: JobTable["access"],
): string[] {
  switch (change.type) {
    case "invited":
      return [`invitation ${change.invitation.id} for a ${change.invitation.role} was created${byText(by)}`];
    case "admitted":
      return grants
        .filter(({ id, joinedMs }) => id === change.grant.id && joinedMs === atMs)
        .map(({ role, name, invitation }) => `${role} ${name} was admitted with invitation ${invitation}`);
    case "revoked":
      return [...invitations, ...grants]
        .filter(({ id }) => change.ids.includes(id))
        .map((each) => ("joinedMs" in each ? `${each.role} ${each.name}` : `invitation ${each.id}`))
        .map((what) => `${what} was revoked${byText(by)}`);
  }
}

const scheduleTexts = {
  set: "was set",
  update: "was changed",
  pause: "was paused",
  resume: "was resumed",
  delete: "was deleted",
  backfill: "was given a backfill",
  drop: "gave up a due time, because a later one is published",
  cancel: "had its backfill cancelled",
  skip: "skipped a due time whose rows were published already",
  rewind: "was corrected for a wrong clock",
} as const;

function byText(name: string | undefined): string {
  return name === undefined ? "" : ` by ${name}`;
}

function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? "" : "s"}`;
}

function isOutputLost(event: TableEvent): event is Extract<TableEvent, { type: "taskRequeued" }> {
  return event.type === "taskRequeued" && event.reason === "outputLost";
}

function outputs(count: number): string {
  return count === 1 ? "1 output was" : `${count} outputs were`;
}

const failureTypes = {
  failed: "attemptFailed",
  exited: "attemptExited",
  lost: "attemptLost",
  fetchFailed: "attemptFetchFailed",
} as const;

function failureEvent(
  { attempt, workerId, kind, error }: FailedAttempt,
  atMs: number,
  table: JobTable,
): Told {
  const { jobId, stage, task, attempt: number } = attempt;
  const what = error.message.slice(0, quotedCharsMax);
  const planned = table.job(jobId)?.spec.plan.stages[stage];
  const label = planned?.name === undefined ? `task ${stage}.${task}` : `task ${task} of "${planned.name}"`;
  const text = `attempt ${number} of ${label} on ${workerId}: ${error.code}: ${what}`;
  return { type: failureTypes[kind], atMs, jobId, text };
}

function stateEvent(
  event: Extract<TableEvent, { type: "jobStateChanged" }>,
  command: Command,
  table: JobTable,
): Told[] {
  const { jobId, from, state } = event;
  const { atMs } = command;
  const by = byText("by" in command ? command.by : undefined);
  const tell = (type: ClusterEventType, text: string): Told[] => [{ type, atMs, jobId, text }];
  switch (state) {
    case "paused":
      return tell("jobPaused", `paused${by}`);
    case "pending":
    case "running":
      return from === "paused" || from === "failed" ? tell("jobResumed", `resumed${by}`) : [];
    case "committing":
      return tell("jobCommitDecided", "the commit is decided");
    case "succeeded":
      return tell("jobSucceeded", "succeeded");
    case "cancelled":
      return tell("jobCancelled", `cancelled${by}`);
    case "failed": {
      const error = table.job(jobId)?.error;
      return tell(
        "jobFailed",
        error === undefined ? "failed" : `failed: ${error.code}: ${error.message.slice(0, quotedCharsMax)}`,
      );
    }
    default:
      return [];
  }
}
