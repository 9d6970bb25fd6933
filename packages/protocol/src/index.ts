export {
  type ClusterSettings,
  type CoordinatorSecrets,
  enrolmentPaths,
  isJoinRequest,
  isTokenWish,
  type JoinAnswer,
  type JoinRequest,
} from "./access-messages.js";
export {
  answersLane,
  type ClientRequest,
  type ClientResult,
  type ClientToCoordinator,
  type ClusterReplica,
  type ClusterSummary,
  type ClusterWorker,
  type CoordinatorToClient,
  clientCodec,
  clientServiceCodec,
} from "./client-messages.js";
export type { ClusterEvent, ClusterEventType } from "./cluster-events.js";
export type { ClusterMembers, MembersChange } from "./cluster-members.js";
export {
  type ClusterPicture,
  type CoordinatorState,
  clusterPicture,
  type JobState,
  type LinkCount,
  type MessageSummary,
  type NodeState,
  type PicturePart,
  type WorkerState,
} from "./cluster-snapshot.js";
export {
  decodeCommand,
  decodePlain,
  defaultLane,
  encodeCommand,
  encodePlain,
  frameBytesMax,
  protocolVersion,
} from "./codec.js";
export { commandProblem, isCommand } from "./command-schema.js";
export {
  type CpuProfile,
  isWellFormedProfile,
  type ProfileAnswer,
  type ProfileFrame,
  profileAnswerCodec,
  profileBytesMax,
  profileMsDefault,
  profileMsMax,
  profileMsMin,
  profileSlackMs,
} from "./cpu-profile.js";
export {
  type DaemonToExecutor,
  daemonCodec,
  type ExecutorToDaemon,
  executorCodec,
  type FetchNode,
  type FirstSources,
  type SegmentHolder,
  type SegmentSources,
} from "./executor-messages.js";
export { shapeProblem } from "./frame-shape.js";
export type {
  ClusterView,
  ConsensusView,
  DaemonLogEntry,
  DaemonLogView,
  HostLoad,
  JobsView,
  JobView,
  LogsView,
  MeView,
  ParamsView,
  ProfileView,
  ReplicaView,
  WorkersView,
  WorkerView,
} from "./http-views.js";
export { JobLogRing, logLinesMax } from "./job-log-ring.js";
export { type JobLogEntry, linesLeftOut } from "./job-log-schema.js";
export { ListingJoiner, listingParts } from "./listing-parts.js";
export { type NodeMessage, summarize } from "./message-summary.js";
export {
  type PeerAddress,
  type PeerMessage,
  paxosLane,
  type ReplicaMessage,
  replicaCodec,
  replicaMessageBytesMax,
  smallPaxosBytesMax,
} from "./replica-messages.js";
export type { ReplicaRole } from "./replica-role.js";
export {
  chunkBytesMax,
  fetcherCodec,
  holderCodec,
  type ShuffleReply,
  type ShuffleRequest,
  type StoredSegment,
} from "./shuffle-messages.js";
export { checkPicture, type Violation } from "./snapshot-invariants.js";
export type { CheckedWorker, ClusterCheck, Probe, Probed } from "./storage-probe.js";
export {
  type CoordinatorToWorker,
  coordinatorCodec,
  type WorkerOrder,
  type WorkerToCoordinator,
  workerCodec,
} from "./worker-messages.js";
export type { QuestionAnswered, QuestionAsked, WorkerQuestion, WorkersAnswer } from "./worker-questions.js";
