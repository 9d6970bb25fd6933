/**
 * Preloaded into every Node process of the tests. A connection, datagram or lookup outside loopback fails with EPERM, unless
 * `TEST_NETWORK` is `open`.
 *
 * It wraps Node's bindings instead of `node:net` and the like. All modules end there, none has to be loaded as a process starts, and
 * the built-ins that incremental runs watch stay as users have them.
 */
const { env, versions } = process;
const preload = `--require ${JSON.stringify(__filename)}`;
/** As a destination, the unspecified address means loopback too. `127.1` is short for `127.0.0.1`. */
const loopback =
  /^(?:localhost|(?:::ffff:)?127(?:\.(?:25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)){1,3}|::1?|0\.0\.0\.0)$/i;

function wrap(holder, name, around) {
  const original = holder[name];
  holder[name] = function guarded(...given) {
    return around(given, () => original.apply(this, given));
  };
}

function guardNetwork() {
  const refuse = () => process.binding("uv").UV_EPERM;
  // The destination is the only string among the arguments.
  const onlyLoopback = (given, call) =>
    given.every((each) => typeof each !== "string" || loopback.test(each)) ? call() : refuse();
  const [{ TCP }, { UDP }, dns] = ["tcp_wrap", "udp_wrap", "cares_wrap"].map((name) => process.binding(name));
  for (const name of ["connect", "connect6"]) wrap(TCP.prototype, name, onlyLoopback);
  for (const name of ["connect", "connect6", "send", "send6"]) wrap(UDP.prototype, name, onlyLoopback);
  for (const name of ["getaddrinfo", "getnameinfo"]) wrap(dns, name, onlyLoopback);
  // These ask a name server, whatever the name.
  for (const name of Object.getOwnPropertyNames(dns.ChannelWrap.prototype))
    if (name.startsWith("query") || name === "getHostByAddr") wrap(dns.ChannelWrap.prototype, name, refuse);
}

/** Workers and many tests start processes with an environment of their own, which would lack the isolation. */
function passOn(given, call) {
  // Later versions of Node pass the options of `spawn` one by one.
  const pairs = given[0].envPairs ?? given[3];
  const indexOf = (name) => pairs.findIndex((pair) => pair.startsWith(`${name}=`));
  for (const name of ["HOME", "AWS_EC2_METADATA_DISABLED", "TEST_NETWORK"])
    if (indexOf(name) < 0 && env[name] !== undefined) pairs.push(`${name}=${env[name]}`);
  const at = indexOf("NODE_OPTIONS");
  if (at < 0) pairs.push(`NODE_OPTIONS=${preload}`);
  else if (!pairs[at].includes(preload)) pairs[at] += ` ${preload}`;
  return call();
}

if (versions.bun === undefined && versions.deno === undefined) {
  if (env.TEST_NETWORK !== "open") guardNetwork();
  wrap(process.binding("process_wrap").Process.prototype, "spawn", passOn);
  wrap(process.binding("spawn_sync"), "spawn", passOn);
}
