/** The interface of the protocols that publish a job's files. */
import type { AfterStep, PublishRequest } from "./publish-request.js";
import type { ShortManifest } from "./short-manifest.js";

/** An output folder, and how the job treats it. */
export interface Destination extends Pick<PublishRequest, "out" | "force" | "mode" | "tables" | "warn"> {}

/** Publishes to one destination. It takes files, not rows. Each method is idempotent, and two workers may run it at once. */
export interface Committer {
  /** Refuses a destination that could not be published to, before the first task. */
  check(): Promise<void>;
  /** The participant's vote: does all that may fail, durably and invisibly. May be repeated after the commit. */
  prepare(request: PublishRequest, afterStep: AfterStep): Promise<ShortManifest>;
  /** Makes the prepared files visible. */
  commit(request: PublishRequest, afterStep: AfterStep): Promise<ShortManifest>;
  /** Removes what the job has prepared. Afterwards no worker can commit the job. */
  abort(jobId: string): Promise<void>;
}
