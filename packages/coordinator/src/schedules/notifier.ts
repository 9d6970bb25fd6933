/**
 * Posts the job table's notices to the operator's URL, in order and at least once. Nothing waits for it: while the
 * endpoint fails, the notices stay in the table.
 */

import { type Backoff, backoffMs, shownJson } from "@fanfold/job";
import type { Notice, NoticeTopic } from "@fanfold/scheduler";
import { needsEachRun, openDueTimes } from "@fanfold/scheduler";
import type { Clock } from "@fanfold/transport";
import type { CommandLog, NodeLog } from "../ports.js";
import { dueTimesOf } from "./due-calendar.js";
import { type NoticeDays, type NotifyFormat, noticeBody } from "./notice-body.js";

const retry: Backoff = { firstMs: 1_000, maxMs: 60_000 };
const answerTimeoutMs = 10_000;
/** Statuses by which an endpoint rejects one body. Repeating it would hold up all later notices. */
const rejections: ReadonlySet<number> = new Set([400, 413, 422]);

export interface NotifyOptions {
  /** The URL to which the leader posts failures of jobs, the first success after one, and stopped schedules. */
  readonly notifyUrl?: string | undefined;
  readonly notifyFormat?: NotifyFormat | undefined;
  /** Also posts successes with skipped files, or with checks that have warned. */
  readonly notifyWarnings?: boolean | undefined;
}

export interface NotifierDependencies {
  readonly log: Pick<CommandLog, "table" | "propose">;
  readonly nodeLog: NodeLog;
  readonly clock: Clock;
  /** Returns the address of this coordinator's web page. */
  pageUrl(): string;
}

export class Notifier {
  readonly #url: URL | undefined;
  readonly #format: NotifyFormat | undefined;
  readonly #topics: readonly NoticeTopic[];
  readonly #with: NotifierDependencies;
  /** Notices whose removal is proposed. */
  readonly #delivered = new Set<string>();
  #isSwitching = false;
  #posting: AbortController | undefined;
  #failures = 0;
  #retryAtMs = 0;

  constructor(
    { notifyUrl: url, notifyFormat, notifyWarnings }: NotifyOptions,
    dependencies: NotifierDependencies,
  ) {
    this.#url = url === undefined ? undefined : new URL(url);
    this.#format = notifyFormat;
    this.#topics = url === undefined ? [] : notifyWarnings ? ["stopped", "warned"] : ["stopped"];
    this.#with = dependencies;
  }

  /** Call it regularly while this coordinator leads. */
  tick(): void {
    const { isOn, topics = [], pending } = this.#with.log.table.notices;
    const url = this.#url;
    const differs = isOn !== (url !== undefined) || topics.join() !== this.#topics.join();
    if (differs && !this.#isSwitching) {
      this.#isSwitching = true;
      this.#propose([]);
    }
    for (const id of this.#delivered)
      if (!pending.some((notice) => notice.id === id)) this.#delivered.delete(id);
    if (url === undefined || this.#posting !== undefined || this.#with.clock.elapsedMs() < this.#retryAtMs)
      return;
    const notice = pending.find(({ id }) => !this.#delivered.has(id));
    if (notice !== undefined) void this.#deliver(url, notice);
  }

  /** Stops posting, because the term has ended. The next leader continues. */
  stop(): void {
    this.#posting?.abort();
    this.#posting = undefined;
    this.#delivered.clear();
    this.#isSwitching = false;
  }

  async #deliver(url: URL, notice: Notice): Promise<void> {
    const { clock, nodeLog, pageUrl } = this.#with;
    const posting = new AbortController();
    this.#posting = posting;
    const cancel = clock.after(answerTimeoutMs, () => posting.abort(), true);
    const body = shownJson(noticeBody(notice, pageUrl(), this.#format, this.#daysOf(notice)));
    const answer = await post(url, notice.id, body, posting.signal).catch(problemOf);
    cancel();
    if (this.#posting !== posting) return;
    this.#posting = undefined;
    // Only the origin is logged, because the path of a webhook is its credential.
    const fields = { notification: notice.id, origin: url.origin };
    if (typeof answer === "string" || (answer >= 300 && !rejections.has(answer))) {
      const why = typeof answer === "string" ? answer : `HTTP ${answer}`;
      nodeLog.warn(fields, `a notification was not delivered (${why}), and will be repeated`);
      this.#retryAtMs = clock.elapsedMs() + backoffMs(retry, this.#failures);
      this.#failures += 1;
      return;
    }
    if (answer >= 300) nodeLog.error(fields, `a notification was rejected (HTTP ${answer}), and is dropped`);
    this.#failures = 0;
    this.#delivered.add(notice.id);
    this.#propose([notice.id]);
    this.tick();
  }

  #daysOf({ schedule: name = "", jobId = "" }: Notice): NoticeDays | undefined {
    const { table } = this.#with.log;
    const schedule = table.schedules.get(name);
    const times = schedule && needsEachRun(schedule) ? dueTimesOf(schedule, table) : undefined;
    if (times === undefined) return undefined;
    const dueMs = table.job(jobId)?.spec.schedule?.dueMs;
    const open = new Set(openDueTimes(schedule!).map((each) => times.nameOfRun(each)));
    return { day: dueMs === undefined ? null : times.nameOfRun(dueMs), open: [...open] };
  }

  #propose(delivered: readonly string[]): void {
    const { log, clock } = this.#with;
    log.propose({
      type: "noticesChanged",
      atMs: clock.nowMs(),
      isOn: this.#url !== undefined,
      topics: this.#topics,
      delivered,
    });
  }
}

function problemOf({ name, code }: NodeJS.ErrnoException): string {
  return name === "AbortError" ? "no answer" : (code ?? name);
}

/** Resolves with the status. It does not follow redirects. Unlike `fetch`, it sends a URL's password as basic authentication. */
async function post(url: URL, id: string, body: string, signal: AbortSignal): Promise<number> {
  const { request } = url.protocol === "https:" ? await import("node:https") : await import("node:http");
  const headers = { "content-type": "application/json", "idempotency-key": id, "user-agent": "fanfold" };
  return await new Promise((resolve, reject) => {
    const sent = request(url, { method: "POST", headers, signal, agent: false }, (response) => {
      resolve(response.statusCode!);
      response.destroy();
    });
    sent.on("error", reject).end(body);
  });
}
