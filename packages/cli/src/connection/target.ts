/** Finds the cluster that a command should use. */
import { join } from "node:path";
import { type Network, webSocketUrl } from "@fanfold/transport";
import type { ClientOptions } from "fanfold";
import { hasChosenToken, readToken } from "../files/token-file.js";
import { stateFolder } from "../files/user-folders.js";
import { localCoordinators } from "../local-cluster/local-cluster-place.js";
import { memberMemoryIn } from "./member-memory.js";
import { schemed, surroundingsOf, type TlsOptions, tlsIdentityOf } from "./tls-options.js";

export interface ClusterOptions extends TlsOptions {
  readonly coordinators?: readonly string[];
  readonly tokenFile?: string;
}

/** The default address of `fanfold coordinator`. */
const defaultCoordinator = "ws://127.0.0.1:7101";

/** Returns the configured coordinators, else those of `cluster up` on this machine, else the default address. */
export function targetOf(options: ClusterOptions): ClientOptions {
  const tls = tlsIdentityOf(options);
  const coordinators = (options.coordinators ?? localCoordinators() ?? [defaultCoordinator]).map((url) =>
    schemed(webSocketUrl(url), tls !== undefined),
  );
  // A client with a certificate needs no token. Do not send the default token, which may belong to another cluster.
  const hasCertificate = tls?.cert !== undefined && !hasChosenToken(options.tokenFile);
  const token = hasCertificate ? "" : readToken(options.tokenFile);
  const members = memberMemoryIn(join(stateFolder(), "members"));
  const surroundings = surroundingsOf(tls);
  // A command may outlast its certificate, so each connection reads the files again.
  const dial: Network["dial"] = (...given) => surroundingsOf(tlsIdentityOf(options)).network.dial(...given);
  const network = hasCertificate ? { ...surroundings.network, dial } : surroundings.network;
  return { coordinators, token, surroundings: { ...surroundings, network, members } };
}
