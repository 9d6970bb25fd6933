/**
 * Node's `process` as a job's code sees it in the simulation. To end it is to end the simulated executor that the code
 * runs in, as in production, and not the command with all its seeds.
 */

/** Thrown where the code would not go on: nothing behind it is to happen. Whoever catches it is in no process any more. */
export class ProcessEnded extends Error {
  constructor(how: string) {
    super(`the process ${how}`);
    this.name = "ProcessEnded";
  }
}

/** `onExit` is told how the process ended, in words like "exited with code 1". */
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
      // The command has an exit code of its own to end with.
      if (name === "exitCode") exitCode = value;
      else return Reflect.set(target, name, value);
      return true;
    },
  });
}
