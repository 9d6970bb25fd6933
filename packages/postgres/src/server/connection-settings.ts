/** Finds the settings of a connection where libpq does: in the connection string, then the service file, then variables. */
import { existsSync, readFileSync, statSync } from "node:fs";
import { homedir, userInfo } from "node:os";
import { join } from "node:path";
import { isInScript } from "@fanfold/job";
import { type Keywords, parseConnectionString } from "./connection-string.js";
import { PostgresError } from "./server-options.js";

/** One of the servers that are tried in turn. */
export interface Endpoint {
  /** A name, an address, or the folder of a Unix socket. */
  readonly host: string;
  /** Where to connect: `hostaddr` if it is given, otherwise `host`. */
  readonly address: string;
  readonly port: number;
}

export type Settings = Keywords & { readonly user: string; readonly dbname: string };

const defaultVariable = "DATABASE_URL";
const defaultPort = "5432";
/** Where Debian's and PostgreSQL's own builds put the socket. */
const socketFolders = ["/var/run/postgresql", "/tmp"];

const variables: Keywords = {
  host: "PGHOST",
  hostaddr: "PGHOSTADDR",
  port: "PGPORT",
  dbname: "PGDATABASE",
  user: "PGUSER",
  password: "PGPASSWORD",
  passfile: "PGPASSFILE",
  service: "PGSERVICE",
  options: "PGOPTIONS",
  application_name: "PGAPPNAME",
  connect_timeout: "PGCONNECT_TIMEOUT",
  target_session_attrs: "PGTARGETSESSIONATTRS",
  load_balance_hosts: "PGLOADBALANCEHOSTS",
  channel_binding: "PGCHANNELBINDING",
  require_auth: "PGREQUIREAUTH",
  gssencmode: "PGGSSENCMODE",
  sslmode: "PGSSLMODE",
  sslnegotiation: "PGSSLNEGOTIATION",
  sslrootcert: "PGSSLROOTCERT",
  sslcert: "PGSSLCERT",
  sslkey: "PGSSLKEY",
  sslcrl: "PGSSLCRL",
  ssl_min_protocol_version: "PGSSLMINPROTOCOLVERSION",
  ssl_max_protocol_version: "PGSSLMAXPROTOCOLVERSION",
};

/** @throws `PostgresError` */
export function connectionSettings(urlFrom: string | undefined): Settings {
  const fromVariables = Object.entries(variables).map(([name, variable]) => [
    name,
    process.env[variable] ?? "",
  ]);
  const ambient = withoutEmpty(Object.fromEntries(fromVariables));
  const given = givenKeywords(urlFrom);
  const service = given["service"] ?? ambient["service"];
  const all = { ...ambient, ...(service === undefined ? {} : serviceKeywords(service)), ...given };
  const user = all["user"] ?? (process.env["USER"] || userInfo().username);
  return { ...all, user, dbname: all["dbname"] ?? user };
}

function givenKeywords(urlFrom: string | undefined): Keywords {
  const text = process.env[urlFrom ?? defaultVariable] ?? "";
  if (text === "" && urlFrom !== undefined)
    throw new PostgresError(
      `the environment variable ${urlFrom}, which should contain the server's URL, is not set${isInScript() ? "" : `: pass it to jobs by starting the worker with --pass-env ${urlFrom}`}`,
    );
  const keywords = parseConnectionString(text);
  if (keywords === undefined)
    throw new PostgresError(
      `the variable ${urlFrom ?? defaultVariable} contains neither a URL such as postgres://user:password@host:5432/database, nor settings such as "host=db dbname=shop"`,
    );
  const { ssl, ...others } = withoutEmpty(keywords);
  return ssl === undefined
    ? others
    : { sslmode: /^(?:0|false)$/.test(ssl) ? "disable" : "require", ...others };
}

function withoutEmpty(keywords: Keywords): Keywords {
  return Object.fromEntries(Object.entries(keywords).filter(([, value]) => value !== ""));
}

function serviceKeywords(service: string): Keywords {
  const { PGSERVICEFILE: own, PGSYSCONFDIR: system } = process.env;
  const files = [
    own || join(homedir(), ".pg_service.conf"),
    ...(system ? [join(system, "pg_service.conf")] : []),
  ];
  for (const file of files.filter((each) => existsSync(each))) {
    const lines = readFileSync(file, "utf8")
      .split("\n")
      .map((line) => line.trim());
    const start = lines.indexOf(`[${service}]`);
    if (start < 0) continue;
    const end = lines.findIndex((line, index) => index > start && line.startsWith("["));
    const pairs = lines.slice(start + 1, end < 0 ? undefined : end).map((line) => /^(\w+)=(.+)$/.exec(line));
    return Object.fromEntries(pairs.flatMap((pair) => (pair === null ? [] : [pair.slice(1)])));
  }
  throw new PostgresError(`the service "${service}" is not defined in ${files.join(" or ")}`);
}

/** Returns a setting that has a fixed set of values, of which the first is the default. @throws `PostgresError` */
export function chosen<const T extends string>(settings: Keywords, name: string, values: readonly T[]): T {
  const value = values.find((each) => each === (settings[name] ?? values[0]));
  if (value !== undefined) return value;
  throw new PostgresError(`${name} must be one of ${values.join(", ")}, not "${settings[name]}"`);
}

/** @throws `PostgresError` */
export function endpointsOf(settings: Keywords): readonly Endpoint[] {
  const [hosts = [], addresses = [], ports = []] = ["host", "hostaddr", "port"].map((name) =>
    (settings[name] ?? "").split(",").map((each) => each.trim()),
  );
  const count = Math.max(hosts.length, addresses.length);
  if (ports.length > 1 && ports.length !== count)
    throw new PostgresError(
      `there are ${ports.length} ports for ${count} hosts: give one, or one for each host`,
    );
  const endpoints = Array.from({ length: count }, (_, index): Endpoint[] => {
    const port = Number(ports[ports.length === 1 ? 0 : index] || defaultPort);
    if (!Number.isInteger(port) || port < 1 || port > 65_535)
      throw new PostgresError("the server's port must be a number from 1 to 65535");
    const host = hosts[index] || addresses[index];
    if (host) return [{ host, address: addresses[index] || host, port }];
    const sockets = socketFolders.filter((folder) => existsSync(join(folder, `.s.PGSQL.${port}`)));
    return ["localhost", ...sockets].map((each) => ({ host: each, address: each, port }));
  }).flat();
  if (chosen(settings, "load_balance_hosts", ["disable", "random"]) === "disable") return endpoints;
  const drawn = endpoints.map((endpoint) => ({ endpoint, lot: Math.random() }));
  return drawn.sort((a, b) => a.lot - b.lot).map(({ endpoint }) => endpoint);
}

/** Returns the password of the settings, or else that of the first matching line in the password file. */
export function passwordFor(settings: Settings, { host, port }: Endpoint): string | undefined {
  const { password, passfile = join(homedir(), ".pgpass"), dbname, user } = settings;
  if (password !== undefined || !existsSync(passfile)) return password;
  if (process.platform !== "win32" && (statSync(passfile).mode & 0o077) !== 0)
    throw new PostgresError(
      `other users can access the password file, so it is not used: chmod 600 ${passfile}`,
    );
  const wanted = [socketFolders.includes(host) ? "localhost" : host, String(port), dbname, user];
  for (const line of readFileSync(passfile, "utf8").split(/\r?\n/)) {
    const fields = [...`${line}:`.matchAll(/((?:[^:\\]|\\.)*):/g)].map(([, field]) => field!);
    const texts = fields.map((field) => field.replaceAll(/\\(.)/g, "$1"));
    if (wanted.every((value, index) => fields[index] === "*" || texts[index] === value)) return texts[4];
  }
  return undefined;
}
