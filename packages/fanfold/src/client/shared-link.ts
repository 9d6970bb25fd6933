/**
 * Lets the jobs of one process share their connections to the leader. A busy leader accepts one connection per turn of its event loop,
 * so hundreds of jobs that each opened their own would mostly wait for that.
 */
import type { ClientRequest, ClientResult } from "@fanfold/protocol";
import { type Surroundings, systemSurroundings } from "@fanfold/transport";
import PQueue from "p-queue";
import {
  type ClientHandlers,
  type ClientOptions,
  CoordinatorClient,
  isPassing,
} from "./coordinator-client.js";

/**
 * The maximum number of users of one connection over its lifetime. The leader limits the messages per
 * connection, and remembers its watched jobs until it closes.
 */
export const usersMax = 100;
/**
 * Limits concurrent watch requests. Each answer includes the job's log, and the leader closes a connection
 * with too many unsent bytes.
 */
const watchRequestsMax = 4;

/** The job that a user of a link watches. */
export interface Watch extends Omit<ClientHandlers, "onClusterEvents"> {
  readonly jobId: string;
}

interface Connection {
  readonly client: Promise<CoordinatorClient>;
  readonly users: Set<{ readonly watch: Watch | undefined }>;
  /** How many users the connection has had. */
  opened: number;
  /** Bundles that are being stored, by digest. */
  readonly uploads: Map<string, Promise<void>>;
  readonly watching: PQueue;
  /** Makes later users open a new connection. */
  retire(): void;
}

const connections = new WeakMap<Surroundings, Map<string, Connection>>();

/** A counted reference to a connection, which closes when its last user closes. */
export class SharedLink {
  readonly #connection: Connection;
  readonly #client: CoordinatorClient;
  readonly #user: { readonly watch: Watch | undefined };

  /**
   * Opens a link to the leader. Links that watch jobs use separate connections, so that a cancellation never waits
   * behind an upload. @throws the same errors as `CoordinatorClient.connect`
   */
  static async open(target: ClientOptions, watch?: Watch): Promise<SharedLink> {
    const { coordinators, token, surroundings = systemSurroundings } = target;
    const open = connections.getOrInsert(surroundings, new Map());
    const key = JSON.stringify([coordinators, token, watch !== undefined]);
    const known = open.get(key);
    const retire = (): void => void (open.get(key) === connection && open.delete(key));
    const connection = known !== undefined && known.opened < usersMax ? known : connect(target, retire);
    open.set(key, connection);
    const user = { watch };
    connection.users.add(user);
    connection.opened += 1;
    return new SharedLink(connection, await connection.client, user);
  }

  private constructor(
    connection: Connection,
    client: CoordinatorClient,
    user: { readonly watch: Watch | undefined },
  ) {
    this.#connection = connection;
    this.#client = client;
    this.#user = user;
  }

  get clusterId(): string | null {
    return this.#client.clusterId;
  }

  /** @throws the same errors as `CoordinatorClient.request` */
  request(request: ClientRequest): Promise<ClientResult> {
    const send = (): Promise<ClientResult> => this.#client.request(request);
    return this.#retiringIfOutdated(
      request.type === "watchJob" ? this.#connection.watching.add(send) : send(),
    );
  }

  /** @throws the same errors as `CoordinatorClient.storeBundle` */
  storeBundle(bundle: Parameters<CoordinatorClient["storeBundle"]>[0]): Promise<void> {
    const { uploads } = this.#connection;
    const upload = uploads.getOrInsertComputed(bundle.digest, () =>
      this.#client.storeBundle(bundle).finally(() => uploads.delete(bundle.digest)),
    );
    return this.#retiringIfOutdated(upload);
  }

  close(): void {
    const { users, retire } = this.#connection;
    if (!users.delete(this.#user) || users.size > 0) return;
    retire();
    this.#client.close();
  }

  /** Stops sharing the connection after a transient error, because a former leader may keep it open. */
  #retiringIfOutdated<T>(answer: Promise<T>): Promise<T> {
    return answer.catch((error: unknown) => {
      if (isPassing(error)) this.#connection.retire();
      throw error;
    });
  }
}

function connect(target: ClientOptions, retire: () => void): Connection {
  const users: Connection["users"] = new Set();
  const watches = (): Watch[] => [...users].flatMap(({ watch }) => watch ?? []);
  const client = CoordinatorClient.connect(target, {
    onJobChanged: (job) => {
      for (const watch of watches()) if (watch.jobId === job.id) watch.onJobChanged(job);
    },
    onJobLog: (entries) => {
      for (const watch of watches()) {
        const own = entries.filter(({ attempt }) => attempt.jobId === watch.jobId);
        if (own.length > 0) watch.onJobLog(own);
      }
    },
    onLost: (reason) => {
      retire();
      for (const watch of watches()) watch.onLost(reason);
    },
  });
  client.catch(retire);
  return {
    client,
    users,
    opened: 0,
    uploads: new Map(),
    watching: new PQueue({ concurrency: watchRequestsMax }),
    retire,
  };
}
