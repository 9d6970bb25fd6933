/**
 * Selects the environment variables for a process that runs user code. Variables often hold secrets, so the
 * process gets only those that programs need in order to run, and those that the worker's operator names.
 */

/**
 * The variables that are always passed on, because Node or the programs that user code may start need them.
 */
const kept: ReadonlySet<string> = new Set([
  "PATH",
  "HOME",
  "USER",
  "LOGNAME",
  "SHELL",
  "LANG",
  "LANGUAGE",
  "TZ",
  "TERM",
  "CI",
  "NODE_ENV",
  "NODE_EXTRA_CA_CERTS",
  "SSL_CERT_FILE",
  "SSL_CERT_DIR",
  "SYSTEMROOT",
  // The executor's own compiled code is cached.
  "XDG_CACHE_HOME",
  "NODE_DISABLE_COMPILE_CACHE",
  // Tasks write into folders that their worker has made, so both must be the same HDFS user.
  "HADOOP_USER_NAME",
  // Fanfold's variables that hold no secrets: optimization switches and the modules of custom stores.
  "FANFOLD_OFF",
  "FANFOLD_STORES",
]);

/** Returns the environment for user code on a cluster worker. `passed` names additional variables to keep. */
export function scrubbedEnvironment(
  env: NodeJS.ProcessEnv,
  passed: readonly string[] = [],
): NodeJS.ProcessEnv {
  const isKept = (name: string): boolean =>
    kept.has(name) || name.startsWith("LC_") || (passed.includes(name) && !isOurs(name));
  return Object.fromEntries(Object.entries(env).filter(([name]) => isKept(name)));
}

/**
 * Returns the environment for a job on its author's own machine: everything except Fanfold's variables,
 * especially the token.
 */
export function withoutOwnVariables(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  return Object.fromEntries(Object.entries(env).filter(([name]) => kept.has(name) || !isOurs(name)));
}

function isOurs(name: string): boolean {
  return name.startsWith("FANFOLD_");
}
