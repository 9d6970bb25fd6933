/**
 * Node's `process` as a job's code sees it in the simulation. `process.exit` ends only the simulated
 * executor, as in production, and not the whole simulation.
 */

/**
 * Thrown in place of exiting, so that the following code does not run. Code that catches it no longer belongs
 * to a live process.
 */
export class ProcessEnded extends Error {
  constructor(how: string) {
    super(`the process ${how}`);
    this.name = "ProcessEnded";
  }
}

/** `onExit` gets a description of how the process ended, such as "exited with code 1". */
export function simulatedProcessGlobal(onExit: (how: string) => void): object {
  let exitCode: unknown;
  const end = (how: string): never => {
    onExit(how);
    throw new ProcessEnded(how);
  };
  const exit = (code: unknown = exitCode): never => end(`exited with code ${Number(code ?? 0)}`);
  const own: Readonly<Record<string, unknown>> = {
    exit,
    reallyExit: exit,
    abort: () => end("was killed by SIGABRT"),
    kill: (pid: number, signal: string | number = "SIGTERM") =>
      pid === process.pid && signal !== 0 ? end(`was killed by ${signal}`) : process.kill(pid, signal),
  };
  return new Proxy(process, {
    get: (target, name) => {
      if (name === "exitCode") return exitCode;
      if (typeof name === "string" && Object.hasOwn(own, name)) return own[name];
      return Reflect.get(target, name) as unknown;
    },
    set: (target, name, value) => {
      // Keep the job's exit code apart from that of the real process.
      if (name === "exitCode") exitCode = value;
      else return Reflect.set(target, name, value);
      return true;
    },
  });
}
