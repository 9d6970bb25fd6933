/** The codecs of the link between a worker and the leader. */
import * as v from "valibot";
import { createCodec, defaultLane, type MessageCodec } from "../frames/codec.js";
import type { LongList } from "../frames/pages.js";
import { mapOutputEntry, mapOutputHolder } from "../schemas/map-output-schemas.js";
import { manifestFiles, publicationWinner } from "../schemas/publication-schemas.js";
import * as s from "../schemas/schemas.js";
import {
  type CoordinatorToWorker,
  coordinatorToWorker,
  type WorkerToCoordinator,
  workerToCoordinator,
} from "./worker-messages.js";

const listsToCoordinator: readonly LongList[] = [
  { name: "inputsListed.splits", schema: s.list(s.split), lane: "inputsListed" },
  { name: "workerHello.heldOutputs", schema: s.list(s.attemptId) },
  { name: "attemptReported.report.missing", schema: s.mapOutputRefs },
  { name: "outputPublished.manifest.files", schema: manifestFiles },
];

const listsToWorker: readonly LongList[] = [
  { name: "sendMapOutputs.holders", schema: s.list(mapOutputHolder), isShared: true },
  { name: "sendMapOutputs.entries", schema: s.list(mapOutputEntry), isShared: true },
  { name: "sendBoundaries.boundaries", schema: s.list(s.bytes), isShared: true },
  { name: "publishOutput.winners", schema: s.list(publicationWinner) },
];

/**
 * Returns a message's lane (ordered stream). Heartbeats have their own, so that they never wait. So does a
 * list of inputs, which may have megabytes, and on which no later message of a worker depends.
 */
function laneToCoordinator({ type }: WorkerToCoordinator): string {
  return type === "heartbeat" || type === "inputsListed" || type === "answered" ? type : defaultLane;
}

/** A job's code has its own lane: no order depends on it, because the worker asks for it and waits for it. */
function laneToWorker(message: CoordinatorToWorker): string {
  if (message.type === "bundle") return message.digest;
  return message.type === "heartbeat" ? message.type : defaultLane;
}

/** The codec of the worker's end. */
export const workerCodec: MessageCodec<CoordinatorToWorker, WorkerToCoordinator> = createCodec(
  coordinatorToWorker,
  { laneOf: laneToCoordinator, sentLists: listsToCoordinator, receivedLists: listsToWorker },
);
/**
 * Encodes a bundle once for all workers that ask for it. As long as a link still sends it, others send the same
 * bytes. A copy of up to 32 MiB for each worker would exceed the coordinator's memory.
 */
function encodingBundlesOnce(
  codec: MessageCodec<WorkerToCoordinator, CoordinatorToWorker>,
): MessageCodec<WorkerToCoordinator, CoordinatorToWorker> {
  const frames = new Map<string, WeakRef<Uint8Array>>();
  return {
    ...codec,
    encode: (message) => {
      if (message.type !== "bundle" || message.code === undefined) return codec.encode(message);
      const name = `${message.digest} ${message.epoch}`;
      const known = frames.get(name)?.deref();
      if (known !== undefined) return known;
      for (const [each, frame] of frames) if (frame.deref() === undefined) frames.delete(each);
      const frame = codec.encode(message);
      frames.set(name, new WeakRef(frame));
      return frame;
    },
  };
}

/** The codec of the coordinator's end. */
export const coordinatorCodec: MessageCodec<WorkerToCoordinator, CoordinatorToWorker> = encodingBundlesOnce(
  createCodec(workerToCoordinator, {
    laneOf: laneToWorker,
    sentLists: listsToWorker,
    receivedLists: listsToCoordinator,
  }),
);

/** Reads only the name in a `workerHello`, which all protocol versions have in the same place. */
export const greetingCodec: MessageCodec<{ readonly worker?: { readonly name: string } | undefined }, never> =
  createCodec(v.object({ worker: v.optional(v.object({ name: s.name })) }));
