/** Decides which variables of the caller reach the tests. */

const kept = [
  /^(PATH|TMPDIR|USER|LOGNAME|SHELL|TERM|NO_COLOR|CI|TZ|LANG|LC_\w+)$/,
  // Set by Vitest, its launcher and `vitest.config.ts`.
  /^(VITEST\w*|TEST|NODE_(ENV|PATH|OPTIONS))$/,
  // The places of other programs.
  /^(CHROMIUM|JAVA_HOME|PYENV_(ROOT|VERSION)|LD_LIBRARY_PATH)$/,
  /^FANFOLD_(BENCH_PEERS|CLOUDS|DEBEZIUM|DELTA_SPARK|ICEBERG|INSTALLED|MODELS|PGVECTOR|PYTHON|RELEASED|RUNTIMES)$/,
  // The choice of cases and of optimizations. Other names with this prefix are a user's settings, such as a cluster and its token.
  /^FANFOLD_(TEST_\w+|FUZZ_\w+|COMPARE|HOSTS|ORACLES|ROUND_TRIPS|SEEDS|SWEEPS|ANALYSIS|KERNELS|OFF)$/,
  /^(PAXOS|SIMULATION)_/,
];

/** For installing packages, which needs the network and the caller's registry, proxy, certificates and caches. */
export const installEnvironment: NodeJS.ProcessEnv = {
  ...process.env,
  NODE_EXTRA_CA_CERTS: process.env["REGISTRY_CA_CERTS"],
  TEST_NETWORK: "open",
};

export function isolateEnvironment(home: string, cache: string): void {
  for (const name of Object.keys(process.env))
    if (!kept.some((names) => names.test(name))) delete process.env[name];
  Object.assign(process.env, { HOME: home, AWS_EC2_METADATA_DISABLED: "true", PYTHONUNBUFFERED: "1" });
  // With a cache of its own, the first processes of each file would compile Fanfold and record the result again.
  process.env["XDG_CACHE_HOME"] = cache;
  // esbuild spends a fifth of a small build on collecting garbage.
  process.env["GOGC"] = "800";
}
