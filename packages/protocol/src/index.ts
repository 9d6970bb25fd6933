export {
  decodeCommand,
  decodePlain,
  defaultLane,
  encodeCommand,
  encodePlain,
  frameBytesMax,
  type MessageCodec,
  protocolVersion,
  servedProtocols,
} from "./frames/codec.js";
export { shapeProblem } from "./frames/frame-shape.js";
export { isPage, type Page, PageJoiner, pageBytes, splitPages } from "./frames/pages.js";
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
  SchedulesView,
  ScheduleView,
  WorkersView,
  WorkerView,
} from "./http-views.js";
export { JobLogRing, logLinesMax } from "./job-log-ring.js";
export {
  type ClusterSettings,
  type CoordinatorSecrets,
  enrolmentPaths,
  isJoinRequest,
  isTokenWish,
  type JoinAnswer,
  type JoinRequest,
} from "./messages/access-messages.js";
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
  type RefusedWorker,
} from "./messages/client-messages.js";
export { commandProblem, isCommand } from "./messages/command-schema.js";
export {
  type DaemonToExecutor,
  daemonCodec,
  type ExecutorToDaemon,
  executorCodec,
  type FetchNode,
  type FirstSources,
  type JobEnvironment,
  type RowFindings,
  type SegmentHolder,
  type SegmentSources,
} from "./messages/executor-messages.js";
export { type NodeMessage, summarize } from "./messages/message-summary.js";
export {
  type PeerAddress,
  type PeerMessage,
  paxosLane,
  type ReplicaMessage,
  replicaCodec,
  replicaMessageBytesMax,
  smallPaxosBytesMax,
} from "./messages/replica-messages.js";
export {
  type BackfillDays,
  type ScheduleAction,
  type ScheduleRequest,
  scheduleActions,
} from "./messages/schedule-messages.js";
export {
  chunkBytesMax,
  fetcherCodec,
  holderCodec,
  type ShuffleReply,
  type ShuffleRequest,
  type StoredSegment,
} from "./messages/shuffle-messages.js";
export { coordinatorCodec, greetingCodec, workerCodec } from "./messages/worker-codecs.js";
export type { CoordinatorToWorker, WorkerOrder, WorkerToCoordinator } from "./messages/worker-messages.js";
export type { ClusterEvent, ClusterEventType } from "./schemas/cluster-events.js";
export type { ClusterMembers, MembersChange } from "./schemas/cluster-members.js";
export {
  type ClusterSnapshotData,
  type ClusterSnapshotPart,
  type CoordinatorState,
  clusterSnapshot,
  type JobState,
  type LinkCount,
  type MessageSummary,
  type NodeState,
  type WorkerState,
} from "./schemas/cluster-snapshot.js";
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
} from "./schemas/cpu-profile.js";
export { type JobLogEntry, linesLeftOut } from "./schemas/job-log-schema.js";
export type { ReplicaRole } from "./schemas/replica-role.js";
export type { CheckedWorker, ClusterCheck, Probe, Probed } from "./schemas/storage-probe.js";
export type {
  OutsidePackage,
  QuestionAnswered,
  QuestionAsked,
  WorkerQuestion,
  WorkersAnswer,
} from "./schemas/worker-questions.js";
export { checkClusterSnapshot, type Violation } from "./snapshot-invariants.js";
