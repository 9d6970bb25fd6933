/**
 * Looks for a leader among all coordinators at once. A worker keeps its link and its attempts meanwhile, so the search
 * can start at the first sign of silence. A coordinator that does not lead answers again as soon as it does.
 */
import {
  type CoordinatorToWorker,
  frameBytesMax,
  type WorkerToCoordinator,
  workerCodec,
} from "@fanfold/protocol";
import type { Link, Surroundings } from "@fanfold/transport";

export const workerPath = "/v1/worker";
/**
 * An unanswered connection to a coordinator is replaced after this time, because it may have been cut without
 * notice.
 */
const askMs = 3_000;

export type MembersNews = Extract<CoordinatorToWorker, { type: "members" }>;

interface Question {
  readonly sinceMs: number;
  readonly giveUp: AbortController;
  link: Link<WorkerToCoordinator> | undefined;
}

export class LeaderSearch {
  readonly #token: string;
  readonly #surroundings: Surroundings;
  readonly #onNews: (url: string, news: MembersNews) => void;
  readonly #questions = new Map<string, Question>();

  constructor(token: string, surroundings: Surroundings, onNews: (url: string, news: MembersNews) => void) {
    this.#token = token;
    this.#surroundings = surroundings;
    this.#onNews = onNews;
  }

  /**
   * Asks each of these coordinators whether it leads, unless a request to it is still open. Call it
   * repeatedly until `stop`.
   */
  ask(urls: readonly string[]): void {
    const nowMs = this.#surroundings.clock.elapsedMs();
    for (const [url, { sinceMs }] of this.#questions) if (nowMs - sinceMs > askMs) this.#end(url);
    for (const url of urls) if (!this.#questions.has(url)) this.#ask(url, nowMs);
  }

  stop(): void {
    for (const url of [...this.#questions.keys()]) this.#end(url);
  }

  #ask(url: string, sinceMs: number): void {
    const question: Question = { sinceMs, giveUp: new AbortController(), link: undefined };
    this.#questions.set(url, question);
    const isOpen = (): boolean => this.#questions.get(url) === question;
    const ended = (): void => void (isOpen() && this.#questions.delete(url));
    const { signal } = question.giveUp;
    this.#surroundings.network
      .dial<CoordinatorToWorker, WorkerToCoordinator>(
        { url, path: workerPath, token: this.#token, frameBytesMax, signal },
        workerCodec,
        {
          onMessage: (message) => {
            if (message.type === "members" && isOpen()) this.#onNews(url, message);
          },
          onClose: ended,
        },
      )
      .then((link) => {
        question.link = link;
        if (isOpen()) link.send({ type: "awaitLeader" });
        else link.cut("the search is over");
      }, ended);
  }

  #end(url: string): void {
    const question = this.#questions.get(url);
    this.#questions.delete(url);
    question?.giveUp.abort();
    question?.link?.cut("the search is over");
  }
}
