export { Authenticator, grantOf } from "./access/authenticator.js";
export { hostNameOf, isLoopback, isOwnHost } from "./access/host-header.js";
export { linkRates, MessageRate, type RateLimit } from "./access/message-rate.js";
export { mismatchText, protocolHeader } from "./access/protocol-header.js";
export { clockSkewText, clockSkewToldMs } from "./access/refusal-text.js";
export { type RefusedPeer, refusedPeerText } from "./access/refused-peers.js";
export {
  type Access,
  accessTable,
  authorize,
  type GrantedRole,
  grantedRoles,
  type Peer,
  type Role,
  roles,
} from "./access/roles.js";
export { isSealed, openSecrets, type Secrets, sealSecrets } from "./access/sealed-secrets.js";
export { looksSigned, readToken, TokenSigner } from "./access/signed-token.js";
export { certificatesIn, type TlsIdentity } from "./access/tls-identity.js";
export { createToken, isSameToken } from "./access/token.js";
export {
  AddressBook,
  hostOfUrl,
  isWildcardUrl,
  type MemberMemory,
  processMemory,
  webSocketUrl,
} from "./address-book.js";
export { dial } from "./dial.js";
export { dialFailure, dialReason } from "./dial-failure.js";
export { type FolderLock, lockFolder } from "./folder-lock.js";
export { afterIdle } from "./idle-timeout.js";
export { Lateness, slackMaxMs } from "./lateness.js";
export { connectInMemory } from "./links/in-memory-link.js";
export { joiningPages, PagedLink } from "./links/paged-link.js";
export { type LinkCut, type Listener, type ListenOptions, listen, type Route } from "./listener.js";
export { nearNetwork } from "./near-network.js";
export type { Codec, Link, LinkHandlers } from "./ports.js";
export { SnapshotChannels } from "./snapshot-channels.js";
export {
  type Cancel,
  type Clock,
  type Network,
  pause,
  type Surroundings,
  securedBy,
  systemSurroundings,
} from "./surroundings.js";
