/** Questions of a client that the leader passes on to the workers, for clients that share no storage with them. */
import type { AttemptId } from "@fanfold/scheduler";
import * as s from "./schemas.js";

/** An external package that a bundle imports, with its folder on the client. */
export interface OutsidePackage {
  readonly name: string;
  readonly version: string;
  readonly folder: string;
}

export type WorkerQuestion =
  /**
   * A worker answers with its platform, unless that is in `except`. With `lacking`, it answers only if it has no
   * compatible version of a package, and with `usable` only if it has one of each.
   */
  | {
      readonly type: "findPackages";
      readonly packages: readonly OutsidePackage[];
      readonly state: "any" | "lacking" | "usable";
      readonly except: readonly string[];
    }
  /** A worker that sees this path answers with no bytes. */
  | { readonly type: "seesPath"; readonly path: string }
  /** The worker that holds this output file answers with some of its bytes. */
  | { readonly type: "readHeld"; readonly jobId: string; readonly sha256: string; readonly offset: number }
  | { readonly type: "dropHeld"; readonly jobId: string }
  /** The worker that runs the attempt answers with a `ProfileAnswer`. `followsJob`: the job's next tasks are sampled too. */
  | {
      readonly type: "profile";
      readonly attempt: AttemptId;
      readonly durationMs: number;
      readonly followsJob: boolean;
    };

/** From the leader to a worker. */
export interface QuestionAsked {
  readonly type: "question";
  readonly id: number;
  readonly question: WorkerQuestion;
}

/** From a worker to the leader. Without `bytes`, the answer is no. */
export interface QuestionAnswered {
  readonly type: "answered";
  readonly id: number;
  readonly bytes?: Uint8Array | undefined;
}

/** From the leader to the client. */
export interface WorkersAnswer {
  readonly type: "workersAnswer";
  /** The first positive answer. */
  readonly found?: { readonly workerId: string; readonly bytes: Uint8Array } | undefined;
  /** The number of workers that answered no. `silent` counts those that did not answer. */
  readonly refusals: number;
  readonly silent: number;
}

type Question<T> = Extract<WorkerQuestion, { type: T }>;

export const workerQuestion: s.SchemaOf<WorkerQuestion> = s.variant<WorkerQuestion>("type", [
  s.record<Question<"findPackages">>({
    type: s.literal("findPackages"),
    packages: s.list(s.record<OutsidePackage>({ name: s.path, version: s.path, folder: s.path }), 1_000),
    state: s.oneOf(["any", "lacking", "usable"]),
    except: s.list(s.path, 100),
  }),
  s.record<Question<"seesPath">>({ type: s.literal("seesPath"), path: s.path }),
  s.record<Question<"readHeld">>({
    type: s.literal("readHeld"),
    jobId: s.name,
    sha256: s.digest,
    offset: s.whole,
  }),
  s.record<Question<"dropHeld">>({ type: s.literal("dropHeld"), jobId: s.name }),
  s.record<Question<"profile">>({
    type: s.literal("profile"),
    attempt: s.attemptId,
    durationMs: s.whole,
    followsJob: s.flag,
  }),
]);

export const questionAnswered: s.SchemaOf<QuestionAnswered> = s.record<QuestionAnswered>({
  type: s.literal("answered"),
  id: s.whole,
  bytes: s.maybe(s.bytes),
});

export const workersAnswer: s.SchemaOf<WorkersAnswer> = s.record<WorkersAnswer>({
  type: s.literal("workersAnswer"),
  found: s.maybe(s.record<{ workerId: string; bytes: Uint8Array }>({ workerId: s.name, bytes: s.bytes })),
  refusals: s.whole,
  silent: s.whole,
});
