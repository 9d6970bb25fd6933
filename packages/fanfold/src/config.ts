/** The settings file of a project: `fanfold.config.ts`. */
import type { JobSettings } from "@fanfold/job";

/** The settings of a project. All are optional. */
export interface FanfoldConfig extends JobSettings {
  /** URLs of the coordinators. */
  readonly coordinators?: readonly string[] | string;
  /** File with the cluster's token, relative to the settings file. */
  readonly tokenFile?: string;
  /** The PEM file of the cluster's certificate authority. `tlsCert` and `tlsKey` are this process's certificate and key. */
  readonly tlsCa?: string;
  readonly tlsCert?: string;
  readonly tlsKey?: string;
  /** Packages that are loaded from `node_modules` instead of being bundled with the job. */
  readonly external?: readonly string[] | string;
  /** Files or folders that are sent with a job, relative to the settings file. */
  readonly files?: readonly string[] | string;
  /** The names of environment variables that are given to a job as secrets. */
  readonly secrets?: readonly string[] | string;
  /** The number of executor processes for `fanfold run`. */
  readonly workers?: number;
  readonly tempDir?: string;
  /** The endpoint for `s3://` paths, for services other than AWS. */
  readonly s3Endpoint?: string;
  readonly quiet?: boolean;
  /** Let other machines connect without a token or TLS. */
  readonly insecure?: boolean | string;
  /** Settings for `fanfold coordinator`, named like its options; `worker` has those for `fanfold worker`. */
  readonly coordinator?: CoordinatorConfig;
  readonly worker?: WorkerConfig;
  /**
   * Settings can also be given by the dotted names that `fanfold config view` shows, such as `worker.slots`.
   */
  readonly [name: `${string}.${string}`]: unknown;
}

export interface DaemonConfig {
  readonly listen?: string;
  readonly dataDir?: string;
}

export interface CoordinatorConfig extends DaemonConfig {
  readonly id?: string;
  readonly peers?: readonly string[] | string;
  /** Like `peers`, but used only with an empty data folder. */
  readonly initialPeers?: readonly string[] | string;
  /** Lets clients cancel, pause and resume only their own jobs. Default: true. */
  readonly protectJobs?: boolean | string;
  /** The URL to which failures of jobs are posted. */
  readonly notifyUrl?: string;
  /** The body of notifications: `json`, `slack`, `discord`, `teams` or `google-chat`. */
  readonly notifyFormat?: string;
  /** Also notifies of skipped files, and of checks that have warned. */
  readonly notifyWarnings?: boolean | string;
  /** The number of finished jobs that the cluster remembers. */
  readonly history?: number | string;
  /** How long a leader may be silent before it is replaced, such as `"2s"`. Default: one second. */
  readonly electionTimeout?: string;
  /** The coordinators of a running cluster to join. Requires an empty data folder. */
  readonly join?: readonly string[] | string;
  /** The `host:port` at which others reach this coordinator, if `peers` is not set. */
  readonly advertise?: string;
}

export interface WorkerConfig extends DaemonConfig {
  readonly name?: string;
  readonly slots?: number | string;
  /** Resources and labels, such as `["gpu=2", "zone=eu"]`. */
  readonly has?: readonly string[] | string;
  readonly advertise?: string;
  readonly executorMemory?: number | string;
  readonly diskLimit?: number | string;
  readonly drainTimeout?: number | string;
  readonly networkShuffle?: boolean | string;
}

/** Adds type checking to a settings file, and returns the settings unchanged. */
export function defineConfig(config: FanfoldConfig): FanfoldConfig {
  return config;
}
