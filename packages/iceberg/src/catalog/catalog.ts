/** A client of the Iceberg REST catalog API. */
import { FanfoldError } from "@fanfold/job";
import { catalogVariables, ServiceError } from "@fanfold/stores";
import { jsonOf } from "../format/metadata.js";
import { Table } from "../format/table.js";
import { catalogUrl, Login } from "./login.js";
import { ask, type Request, type Sending } from "./requests.js";
import { type TableAccess, VendedAccess } from "./vended-access.js";

type Properties = Readonly<Record<string, string>>;

interface LoadedTable extends TableAccess {
  readonly metadata: unknown;
  readonly "read-restrictions"?: Readonly<Record<string, unknown>> | null;
}

interface Config {
  /** The address before `/namespaces`. */
  readonly base: string;
  readonly separator: string;
  readonly properties: Properties;
}

export interface Commit {
  readonly requirements: readonly object[];
  readonly updates: readonly object[];
}

export interface LoadOptions {
  /** Only `expiry` loads the log of snapshots. */
  readonly purpose?: "rows" | "expiry";
  /**
   * Is given the table with only the latest snapshot of each branch and tag. The others are most of an old table's metadata, and are
   * loaded only if it returns true. Without it, all are loaded.
   */
  needsHistory?(table: Table): boolean;
}

const onlyRefs = "?snapshots=refs";
const asksForCredentials = { "x-iceberg-access-delegation": "vended-credentials" } as const;

let latest: { readonly settings: string; readonly catalog: Catalog } | undefined;

export class Catalog {
  readonly #login: Login;
  readonly #vended = new Map<string, VendedAccess>();
  /** A catalog may give a token for the requests about one table. */
  readonly #tokens = new Map<string, string | undefined>();
  /** The tables that the catalog gives only to a client that asks for no credentials. */
  readonly #unvended = new Set<string>();
  #config: Promise<Config> | undefined;

  private constructor(login: Login) {
    this.#login = login;
  }

  /** Returns the catalog that the environment names. @throws `USAGE` */
  static current(): Catalog {
    const variables = catalogVariables();
    const settings = JSON.stringify(variables);
    if (latest?.settings !== settings) latest = { settings, catalog: new Catalog(new Login(variables)) };
    return latest.catalog;
  }

  /**
   * Also gives this run access to the table's files. Returns undefined if there is no such table.
   *
   * @throws `INPUT_UNREADABLE`; `INPUT_UNSUPPORTED` if the rows are to be read, and the catalog restricts that
   */
  async load(name: string, { purpose, needsHistory }: LoadOptions = {}): Promise<Table | undefined> {
    if (needsHistory === undefined) return await this.#table(name, "", purpose);
    const table = await this.#table(name, onlyRefs, purpose);
    return table !== undefined && needsHistory(table) ? await this.#table(name, "", purpose) : table;
  }

  async #table(name: string, query: string, purpose: LoadOptions["purpose"]): Promise<Table | undefined> {
    const loaded = await this.#load(name, query, purpose === "expiry").catch((error: unknown) => {
      if (hasStatus(error, 404)) return undefined;
      throw refusal(name, "read", error);
    });
    if (loaded === undefined) return undefined;
    if (purpose === "rows") checkUnrestricted(name, loaded);
    const table = new Table(name, loaded.metadata);
    this.#tokens.set(name, loaded.config?.["token"]);
    this.#vended.set(name, this.#accessTo(name, loaded));
    await this.grant(name);
    return table;
  }

  /** Whether the catalog has given credentials for a table that was loaded. */
  async vends(name: string): Promise<boolean> {
    return (await this.#vended.get(name)?.isVended()) === true;
  }

  /** Lets this run use the credentials that the catalog gives for a table. */
  async grant(name: string): Promise<void> {
    await this.#vended.getOrInsertComputed(name, () => this.#accessTo(name)).grant();
  }

  /** Creates a table and its namespace, unless they exist. @throws `OUTPUT_UNWRITABLE` */
  async create(name: string, definition: object): Promise<void> {
    const namespace = name.split(".").slice(0, -1);
    const post = (path: string, body: object): Promise<unknown> =>
      this.#send(path, body).catch((error: unknown) => {
        if (!hasStatus(error, 409)) throw error;
      });
    const table = { name: name.split(".").at(-1), ...definition };
    try {
      const path = await this.#namespacePath(namespace);
      // A user may have the right to create tables, but not to look at or create namespaces.
      const found = await this.#send<{ properties?: Properties }>(path).catch((error: unknown) =>
        hasStatus(error, 404) ? undefined : { properties: {} as Properties },
      );
      for (let depth = 1; found === undefined && depth <= namespace.length; depth += 1)
        await post("namespaces", { namespace: namespace.slice(0, depth), properties: {} });
      // Most catalogs choose a location, and some refuse any other. AWS Glue chooses none.
      await post(`${path}/tables`, table).catch((error: unknown) => {
        const folder = found?.properties?.["location"]?.replace(/\/+$/, "");
        if (!hasStatus(error, 400)) throw error;
        if (folder) return post(`${path}/tables`, { ...table, location: `${folder}/${table.name}` });
        const advice = ` Give the namespace ${namespace.join(".")} a location, below which the table is then created.`;
        throw refusal(name, "created", error, /location/i.test(error.message) ? advice : "");
      });
    } catch (error) {
      throw refusal(name, "created", error);
    }
  }

  /** @param beforeRetry runs if a try has got no clear answer. @throws `ServiceError` */
  async commit(name: string, commit: Commit, beforeRetry: () => Promise<void>): Promise<void> {
    const [parts, token] = [name.split("."), this.#tokens.get(name)];
    const identifier = { namespace: parts.slice(0, -1), name: parts.at(-1) };
    const headersFor = async ({ headers }: Request): Promise<Request["headers"]> => ({
      ...headers,
      authorization: `Bearer ${token}`,
    });
    await this.#send(
      await this.#tablePath(name),
      { identifier, ...commit },
      { beforeRetry, ignoresAnswer: true, ...(token && { headersFor }) },
    );
  }

  #accessTo(name: string, first?: LoadedTable): VendedAccess {
    const again = (): Promise<LoadedTable> =>
      this.#load(name, onlyRefs).catch((error: unknown) => Promise.reject(refusal(name, "read", error)));
    return new VendedAccess(again, first);
  }

  async #load(name: string, query: string, keepsLog = false): Promise<LoadedTable> {
    const path = `${await this.#tablePath(name)}${query}`;
    const plain = (): Promise<LoadedTable> => this.#send(path, undefined, { keepsLog });
    const headersFor = (request: Request): Promise<Request["headers"]> =>
      this.#login.headersFor({ ...request, headers: { ...asksForCredentials, ...request.headers } });
    const loaded = this.#unvended.has(name)
      ? await plain()
      : await this.#send<LoadedTable>(path, undefined, { keepsLog, headersFor }).catch(
          async (error: unknown) => {
            // Polaris refuses the whole request if its store has no credentials to vend.
            if (!hasStatus(error, 400)) throw error;
            const answer = await plain();
            this.#unvended.add(name);
            return answer;
          },
        );
    return { ...loaded, config: { ...(await this.#configured()).properties, ...loaded.config } };
  }

  async #namespacePath(namespace: readonly string[]): Promise<string> {
    return `namespaces/${namespace.map(encodeURIComponent).join((await this.#configured()).separator)}`;
  }

  async #tablePath(name: string): Promise<string> {
    const parts = name.split(".");
    return `${await this.#namespacePath(parts.slice(0, -1))}/tables/${encodeURIComponent(parts.at(-1)!)}`;
  }

  #configured(): Promise<Config> {
    this.#config ??= this.#fetchConfig().catch((cause: unknown) => {
      this.#config = undefined;
      if (!(cause instanceof ServiceError)) throw cause;
      const advice = [400, 404].includes(cause.status)
        ? " Check ICEBERG_CATALOG_URL and ICEBERG_WAREHOUSE."
        : adviceOn(cause);
      throw new FanfoldError(
        "INPUT_UNREADABLE",
        sentence(`The Iceberg catalog cannot be used: ${cause.message}`) + advice,
        { cause },
      );
    });
    return this.#config;
  }

  async #fetchConfig(): Promise<Config> {
    const { url, warehouse } = this.#login;
    const query = warehouse === undefined ? "" : `?warehouse=${encodeURIComponent(warehouse)}`;
    const { defaults, overrides } = await this.#ask<Partial<Record<"defaults" | "overrides", Properties>>>(
      `${url}/v1/config${query}`,
    );
    const { token: _, ...properties } = { ...defaults, ...overrides };
    const parts = [
      catalogUrl(overrides?.["uri"] ?? url),
      "v1",
      properties["prefix"]?.replace(/^\/+|\/+$/g, ""),
    ];
    return {
      base: parts.filter(Boolean).join("/"),
      separator: properties["namespace-separator"] ?? "%1F",
      properties,
    };
  }

  async #send<T>(path: string, body?: object, sending?: Sending): Promise<T> {
    return await this.#ask<T>(`${(await this.#configured()).base}/${path}`, body, sending);
  }

  #ask<T>(url: string, body?: object, sending?: Sending): Promise<T> {
    const login = this.#login;
    const headers = {
      accept: "application/json",
      ...login.headers,
      ...(body && { "content-type": "application/json" }),
    };
    return ask<T>(
      {
        method: body ? "POST" : "GET",
        url: new URL(url),
        headers,
        body: body && jsonOf(body),
        connections: login.connections,
      },
      { headersFor: (request) => login.headersFor(request), renew: () => login.renew(), ...sending },
    );
  }
}

/** The REST specification requires a reader to fail if it cannot apply a restriction, or lacks the table's mode of planning. */
function checkUnrestricted(name: string, { config, "read-restrictions": restrictions }: LoadedTable): void {
  const inForce = Object.entries(restrictions ?? {})
    // A row filter of `true` passes every row.
    .filter(([, value]) => value !== null && value !== true && !(Array.isArray(value) && value.length === 0))
    .map(([kind]) => kind);
  const isPlannedByServer = config?.["scan-planning-mode"]?.toLowerCase() === "server";
  if (inForce.length === 0 && !isPlannedByServer) return;
  const rule =
    inForce.length > 0 ? `read-restrictions (${inForce.join(", ")})` : "scan-planning-mode: server";
  throw new FanfoldError(
    "INPUT_UNSUPPORTED",
    `The Iceberg table ${name} cannot be read: its catalog sets ${rule}, which Fanfold does not support. Use a login without this restriction, or an engine that applies it.`,
    { details: { path: name } },
  );
}

export function refusal(
  name: string,
  action: "read" | "created" | "changed",
  cause: unknown,
  advice = "",
): unknown {
  if (!(cause instanceof ServiceError)) return cause;
  const message =
    sentence(`The Iceberg table ${name} cannot be ${action}: ${cause.message}`) + (advice || adviceOn(cause));
  const code = action === "read" ? "INPUT_UNREADABLE" : "OUTPUT_UNWRITABLE";
  return new FanfoldError(code, message, { details: { path: name }, cause });
}

export function hasStatus(error: unknown, status: number): error is ServiceError {
  return error instanceof ServiceError && error.status === status;
}

function sentence(text: string): string {
  return text.endsWith("?") ? text : `${text}.`;
}

function adviceOn({ status }: ServiceError): string {
  return [401, 403, 419].includes(status)
    ? " Check the login and its rights: ICEBERG_TOKEN, ICEBERG_CLIENT_ID or ICEBERG_SIGV4."
    : "";
}
