/**
 * Runs an executor inside the daemon's process, so that a debugger can step through user code. It uses the
 * same link and protocol as a child process, but nothing isolates user code from the daemon.
 */
import { noteOwnResources } from "@fanfold/dataflow";
import {
  type DaemonToExecutor,
  type ExecutorToDaemon,
  executorCodec,
  frameBytesMax,
} from "@fanfold/protocol";
import { joiningPages, type Link, systemSurroundings } from "@fanfold/transport";
import { Executor } from "../executor/executor.js";
import type { PoolDependencies } from "./executor-pool.js";

export const startInlineExecutor: PoolDependencies["startExecutor"] = ({ handshake }, handlers) => {
  process.setSourceMapsEnabled(true);
  let link: Link<ExecutorToDaemon> | undefined;
  let executor: Executor | undefined;
  const onStray = (thrown: unknown): void => executor?.blame(thrown);
  process.on("unhandledRejection", onStray);
  const ended = (how: string): void => {
    process.off("unhandledRejection", onStray);
    handlers.onExit(how);
  };
  systemSurroundings.network
    .dial<DaemonToExecutor, ExecutorToDaemon>(
      { ...handshake, frameBytesMax },
      executorCodec,
      joiningPages(
        executorCodec,
        {
          onMessage: (message) => executor?.take(message),
          onClose: (reason) => ended(`was closed: ${reason}`),
        },
        (reason) => link?.close(reason),
      ),
    )
    .then(
      (opened) => {
        link = opened;
        noteOwnResources();
        // A child process would be replaced after a stray error. This one cannot be, so the stray code keeps
        // running.
        executor = new Executor(opened, () => undefined);
        opened.send({ type: "ready", executorId: handshake.executorId });
      },
      (error: Error) => ended(`could not be started: ${error.message}`),
    );
  return { pid: process.pid, kill: () => link?.close("the daemon is done with it") };
};
