/** The interface of the protocols that publish a job's files. */
import type { Basis, TableBasis } from "@fanfold/job";
import type { NamedMark } from "../input/unmarked-outputs.js";
import type { AfterStep, PublishRequest } from "./publish-request.js";
import type { ShortManifest } from "./short-manifest.js";

/** An output folder and the options for writing it. */
export interface Destination
  extends Pick<
    PublishRequest,
    "out" | "force" | "owner" | "mode" | "tables" | "loading" | "once" | "partition" | "basis" | "warn"
  > {}

/** The part of a job's `Basis` that a destination holds. */
export interface OutputState {
  readonly tables: readonly TableBasis[];
  /** Set if the job loads new files or has a key. */
  readonly marks: readonly NamedMark[];
}

/** Returns the folder of an output. The main output has no name, or the name `part`, and is the output folder itself. */
export function tableRoot(out: string, name: string | undefined): string {
  return `${out.replace(/\/$/, "")}${name === undefined || name === "part" ? "" : `/${name}`}`;
}

/** Publishes to one destination. It takes files, not rows. Each method is idempotent, and two workers may run it at once. */
export interface Committer {
  /** Runs before the first task, and fails if the job could not publish to the destination. */
  check(): Promise<void>;
  /** @param read the paths of the tables that the job reads */
  state(read: readonly string[]): Promise<OutputState>;
  /** Returns what tasks must know of each table, and creates those that they need. It runs once the inputs have been accepted. */
  open?(read: readonly string[]): Promise<Pick<Basis, "tables" | "sinks">>;
  /** Runs in place of the commit if the job has no new files. It only warns of a failure. */
  maintain?(): Promise<void>;
  /**
   * The first phase of the commit: does all work that may fail, durably but invisibly to readers. May be
   * repeated after the commit.
   */
  prepare(request: PublishRequest, afterStep: AfterStep): Promise<ShortManifest>;
  /** Makes the prepared files visible. */
  commit(request: PublishRequest, afterStep: AfterStep): Promise<ShortManifest>;
}
