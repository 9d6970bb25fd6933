/** Connects those parts of a coordinator that need none of its own state. */
import type { ClusterSnapshotData } from "@fanfold/protocol";
import { type Authenticator, type Clock, type ListenOptions, refusedPeerText } from "@fanfold/transport";
import { Enrolment } from "./admin/enrolment.js";
import { BundleReplicas } from "./bundles/bundle-replicas.js";
import type { BundleStore } from "./bundles/bundle-store.js";
import type { CoordinatorDependencies, CoordinatorOptions } from "./coordinator-options.js";
import type { ReplicatedLog } from "./log/replicated-log.js";
import type { ClusterSnapshot } from "./peers/cluster-snapshot.js";
import type { NodeLog } from "./ports.js";

export function bundlesOf(
  replica: CoordinatorOptions["replica"],
  replicated: ReplicatedLog | undefined,
  { store, clock, log }: { readonly store: BundleStore; readonly clock: Clock; readonly log: NodeLog },
): BundleReplicas {
  const network = replicated?.network;
  return new BundleReplicas(store, {
    others: () => [...(replicated?.peers.keys() ?? [])].filter((id) => id !== replica?.id),
    send: (to, message) => network?.send(to, message),
    broadcast: (message) => network?.broadcast(message),
    transferredBytes: () => network?.transferredBytes ?? 0,
    isExposed: () => network?.isExposed ?? false,
    clock,
    log,
  });
}

/** Returns the listener's handlers for HTTP requests, refused peers and broken links. */
export function listenerHandlers(
  { log, watcher, issuer }: CoordinatorDependencies,
  {
    replicated,
    ...own
  }: {
    readonly replicated: ReplicatedLog | undefined;
    readonly clock: Clock;
    readonly authenticator: Authenticator;
  },
): Pick<ListenOptions, "serve" | "onRefused" | "onLinkCut"> {
  const members = (): string[] => [...(replicated?.peers.values() ?? [])];
  const enrolment = new Enrolment({ ...own, issuer, log: replicated?.log, nodeLog: log, members });
  return {
    ...(watcher && {
      serve: (request, response) => enrolment.serve(request, response) || watcher.serve(request, response),
    }),
    onRefused: (refused) => log.warn(refused, refusedPeerText(refused)),
    onLinkCut: (cut) => {
      log.warn(cut, `a connection was closed because the peer violated the protocol (${cut.why})`);
      watcher?.notice({ type: "linkCut", cut });
    },
  };
}

export async function loggedSnapshot(
  snapshot: ClusterSnapshot,
  timeoutMs: number,
  log: NodeLog,
): Promise<ClusterSnapshotData> {
  const taking = snapshot.take(timeoutMs);
  log.info({ timeoutMs }, "a snapshot of the cluster is being taken");
  try {
    return await taking;
  } catch (error) {
    log.warn({}, (error as Error).message);
    throw error;
  }
}
