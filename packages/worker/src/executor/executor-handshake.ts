/** The message that an executor reads from its standard input, as one line of JSON. */
export interface ExecutorHandshake {
  readonly url: string;
  readonly path: string;
  readonly token: string;
  readonly executorId: string;
  /** The cluster's certificate authority, if links are encrypted. */
  readonly tlsCa?: string;
  /**
   * Whether `ExecutorGuard` kills the executor when the worker dies, so that the executor need not watch its
   * parent.
   */
  readonly isGuarded?: boolean;
  /** The file descriptor of the pipe for the executor's profiler. Without one, no profiler is started. */
  readonly profilerFd?: number;
  /** The folder for the executor's temporary files, including those of user code. */
  readonly tempDir?: string | undefined;
}
