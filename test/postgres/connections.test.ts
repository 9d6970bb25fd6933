/** Connection strings and variables reach the same server in the same way as they do for `psql`, or fail as they do there. */
import { execFileSync } from "node:child_process";
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { postgres } from "fanfold/postgres";
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from "vitest";
import { freePorts } from "../../scripts/free-ports.js";
import { notTested } from "../oracles.js";
import { isInstalled } from "../programs.js";
import { hasPostgres, PostgresServer, password, psql } from "./postgres-server.js";
import { rowsOf } from "./steps.js";

const hasAll = hasPostgres && isInstalled("openssl");
if (hasPostgres && !hasAll) notTested("connections to PostgreSQL: openssl is not installed");

let dir: string;
let servers: PostgresServer[] = [];
/** What `<NAME>` stands for in the cases. */
let places: Readonly<Record<string, unknown>>;
const oddPassword = "p@ss: 'w\\rd/?#%ä+";

/** Writes NAME.key and NAME.crt, signed by `authority` or by itself. */
function certify(name: string, subject: string, authority?: string): void {
  const key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", `${name}.key`];
  const signed = [
    "-CA",
    `${authority}.crt`,
    "-CAkey",
    `${authority}.key`,
    "-addext",
    `subjectAltName=DNS:${subject}`,
  ];
  const args = [
    "req",
    "-x509",
    ...key,
    "-out",
    `${name}.crt`,
    "-subj",
    `/CN=${subject}`,
    ...(authority ? signed : []),
  ];
  execFileSync("openssl", args, { cwd: dir, stdio: "ignore" });
  chmodSync(join(dir, `${name}.key`), 0o600);
}

beforeAll(async () => {
  if (!hasAll) return;
  dir = mkdtempSync(join(tmpdir(), "fanfold-tls-"));
  mkdirSync(join(dir, "sockets"));
  chmodSync(dir, 0o755);
  chmodSync(join(dir, "sockets"), 0o777);
  certify("ca", "Authority");
  certify("other", "Other");
  certify("server", "localhost", "ca");
  certify("client", "holder", "ca");
  const files = Object.fromEntries(
    ["ca.crt", "server.crt", "server.key"].map((name) => [name, readFileSync(join(dir, name), "utf8")]),
  );
  const rules = [
    "local all all scram-sha-256",
    "host all tester 127.0.0.1/32 scram-sha-256",
    "hostssl all holder 127.0.0.1/32 cert",
    "hostnossl all plain 127.0.0.1/32 password",
    "hostssl all app,odd 127.0.0.1/32 scram-sha-256",
  ];
  const tls = { ssl: "on", ssl_ca_file: "ca.crt", unix_socket_directories: join(dir, "sockets") };
  servers = [await PostgresServer.start(tls, { ...files, "pg_hba.conf": `${rules.join("\n")}\n` })];
  servers.push(await PostgresServer.start());
  const [secure, bare] = servers as [PostgresServer, PostgresServer];
  await secure.query(`CREATE ROLE app LOGIN PASSWORD 'secret'; CREATE ROLE holder LOGIN; CREATE ROLE plain LOGIN PASSWORD 'secret';
    CREATE ROLE odd LOGIN PASSWORD $$${oddPassword}$$`);
  await secure.query('CREATE DATABASE "my db/1"');
  await bare.query(
    "CREATE ROLE app LOGIN PASSWORD 'secret'; ALTER ROLE app SET default_transaction_read_only = on",
  );
  places = {
    TLS: secure.port,
    BARE: bare.port,
    NONE: (await freePorts(1))[0],
    DIR: dir,
    SOCKETS: encodeURIComponent(join(dir, "sockets")),
  };
  writeFileSync(
    join(dir, "passwords"),
    `# comment\n*:1:*:app:wrong\nlocalhost:${secure.port}:*:odd:${oddPassword.replaceAll(/[:\\]/g, "\\$&")}\n`,
    { mode: 0o600 },
  );
  writeFileSync(
    join(dir, "services"),
    `[other]\nport=1\n[shop]\nhost=localhost\nport=${secure.port}\nuser=app\ndbname=postgres\n`,
  );
  mkdirSync(join(dir, "home/.postgresql"), { recursive: true });
  writeFileSync(join(dir, "home/.postgresql/root.crt"), readFileSync(join(dir, "other.crt")));
});
afterEach(() => vi.unstubAllEnvs());
afterAll(async () => {
  for (const server of servers) await server.remove();
  if (hasAll) rmSync(dir, { recursive: true, force: true });
});

const query = `SELECT concat_ws(' ', current_user, current_database(), current_setting('port'), current_setting('work_mem'),
  inet_client_addr(), (SELECT ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid())) AS session`;

const filled = (text: string): string => text.replaceAll(/<([A-Z]+)>/g, (_, name) => String(places[name]));

/** Returns the session that Fanfold gets or its error, and what `psql` does. */
async function connect(text: string, variables: Readonly<Record<string, string>> = {}) {
  const env = {
    HOME: dir,
    ...Object.fromEntries(Object.entries(variables).map(([name, value]) => [name, filled(value)])),
  };
  for (const name of Object.keys(process.env)) if (name.startsWith("PG")) vi.stubEnv(name, undefined);
  for (const [name, value] of Object.entries({ ...env, DATABASE_URL: filled(text) })) vi.stubEnv(name, value);
  const ours = await rowsOf(postgres({ query })).then(
    ([row]) => (row as { session: string }).session,
    String,
  );
  return { ours, theirs: psql(filled(text), query, env) };
}

const app = "postgres://app:secret@localhost:<TLS>/postgres";
const byAddress = app.replace("localhost", "127.0.0.1");
const bare = app.replace("<TLS>", "<BARE>");
const tester = app.replace("app:secret", `tester:${password}`);
const variables = {
  PGHOST: "localhost",
  PGPORT: "<TLS>",
  PGUSER: "app",
  PGPASSWORD: "secret",
  PGDATABASE: "postgres",
};

describe.skipIf(!hasAll)("a connection", () => {
  it.each<[string, Record<string, string>?]>([
    [app],
    [bare],
    [tester],
    ...["allow", "prefer", "require"].map((mode): [string] => [`${app}?sslmode=${mode}`]),
    ...["disable", "allow"].map((mode): [string] => [`${tester}?sslmode=${mode}`]),
    [`${bare}?sslmode=prefer`],
    [`${app}?ssl=true`],
    [app.replace("app:", "plain:")],
    [`${app}?sslmode=verify-full&sslrootcert=<DIR>/ca.crt`],
    [`${byAddress}?sslmode=verify-ca&sslrootcert=<DIR>/ca.crt`],
    [`${byAddress}?sslmode=require&sslrootcert=<DIR>/ca.crt`],
    [`${tester}?sslrootcert=<DIR>/other.crt`],
    [`${app}?hostaddr=127.0.0.1&sslmode=verify-full&sslrootcert=<DIR>/ca.crt`],
    [`${app}?sslmode=require&channel_binding=require`],
    [app, { PGSSLMODE: "verify-full", PGSSLROOTCERT: "<DIR>/ca.crt" }],
    [`${bare}?sslmode=disable`, { PGSSLMODE: "require" }],
    [
      "postgresql://holder@localhost:<TLS>/postgres",
      { PGSSLCERT: "<DIR>/client.crt", PGSSLKEY: "<DIR>/client.key" },
    ],
    ["postgres://app:secret@127.0.0.1:<NONE>,localhost:<TLS>/postgres"],
    ["postgres://app:secret@localhost:<BARE>,localhost:<TLS>/postgres"],
    ["postgres://app:secret@localhost:<BARE>,localhost:<TLS>/postgres?target_session_attrs=read-write"],
    ["postgres://app:secret@localhost:<TLS>,localhost:<BARE>/postgres?target_session_attrs=read-only"],
    [`${app}?target_session_attrs=prefer-standby&connect_timeout=20&options=-c%20work_mem%3D7MB`],
    [`postgres://odd:${encodeURIComponent(oddPassword)}@localhost:<TLS>/my%20db%2F1`],
    ["postgres:///postgres?host=localhost&port=<TLS>&user=app&password=secret"],
    ["postgres://app:secret@<SOCKETS>:<TLS>/postgres?sslmode=require"],
    ["host=localhost port = <TLS> user=app password=secret dbname='my db/1'"],
    [
      `host=127.0.0.1,localhost port=<NONE>,<TLS> user=odd password='${oddPassword.replaceAll(/['\\]/g, "\\$&")}' dbname=postgres`,
    ],
    ["", variables],
    ["", { ...variables, PGHOST: "<DIR>/sockets", PGOPTIONS: "-c work_mem=9MB" }],
    ["postgres://odd@localhost:<TLS>/postgres", { PGPASSFILE: "<DIR>/passwords" }],
    ["service=shop password=secret", { PGSERVICEFILE: "<DIR>/services", PGPORT: "<NONE>" }],
  ])("by %s with %o is the one that psql gets", async (text, env) => {
    const { ours, theirs } = await connect(text, env);
    expect(theirs.stderr).toBe("");
    expect(ours).toBe(theirs.stdout.trim());
  });

  it.each<[string, string, Record<string, string>?]>([
    [`${app}?sslmode=disable`, "no pg_hba.conf entry"],
    [`${bare}?sslmode=require`, "does not support SSL"],
    [`${app}?sslmode=verify-full`, "set the authority's certificate file in sslrootcert"],
    [`${app}?sslmode=verify-ca`, "not from a trusted authority"],
    [`${app}?sslmode=require&sslrootcert=<DIR>/other.crt`, "not from a trusted authority"],
    [`${app}?sslmode=require`, "not from a trusted authority", { HOME: "<DIR>/home" }],
    [`${byAddress}?sslmode=verify-full&sslrootcert=<DIR>/ca.crt`, "is for a different host name"],
    [
      `${app}?hostaddr=127.0.0.1&host=db.invalid&sslmode=verify-full&sslrootcert=<DIR>/ca.crt`,
      "is for a different host name",
    ],
    [`${app}?sslmode=verify-ca&sslrootcert=<DIR>/lost.crt`, "lost.crt, which cannot be read"],
    [`${app}?sslmode=always`, "sslmode must be one of"],
    [`${bare}?channel_binding=require`, "does not offer channel binding"],
    [`${app.replace("app:", "plain:")}?require_auth=scram-sha-256`, 'authenticates with "password"'],
    [`${bare}?target_session_attrs=read-write`, "is not read-write"],
    [app.replace("secret", "secret2"), "password authentication failed"],
    [app.replace(":secret", ""), "asks app for a password"],
    ["host=localhost password='secret", "contains neither a URL such as"],
    ["host=localhost port=1,2 password=secret", "2 ports for 1 hosts"],
    ["service=lost", 'the service "lost" is not defined'],
  ])("by %s fails as in psql, says %s, and shows no password", async (text, message, env) => {
    const { ours, theirs } = await connect(text, env);
    expect(theirs.status).toBe(2);
    expect(ours).toContain(message);
    expect(ours).not.toContain("secret");
  });

  it.each([
    `${app}?sslmode=no-verify&schema=public&pgbouncer=true`,
    `${app}?sslmode=require&uselibpqcompat=true&options=-c+work_mem%3D7MB`,
    app.replace("postgres:", "postgresql+psycopg2:"),
    "socket://app:secret@<DIR>/sockets?db=postgres&port=<TLS>",
  ])("by %s, which only other clients take, works", async (text) => {
    expect((await connect(text)).ours).toMatch(/^app postgres /);
  });
});
