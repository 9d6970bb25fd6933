import {
  type CoordinatorToWorker,
  coordinatorCodec,
  frameBytesMax,
  protocolVersion,
  type WorkerToCoordinator,
} from "@fanfold/protocol";
import type { SchedulerInput } from "@fanfold/scheduler";
import type { Link } from "@fanfold/transport";
import { expect, it } from "vitest";
import { pagedWorkerLink } from "../src/workers/paged-worker-link.js";

const ignore = (): void => undefined;

/** The leader's end of the link of a worker with this protocol, after its greeting. */
function linkOf(version: number) {
  const [sent, heard, inputs]: [string[], WorkerToCoordinator[], SchedulerInput[]] = [[], [], []];
  const send = (order: CoordinatorToWorker): void => {
    coordinatorCodec.encode(order);
    sent.push(order.type);
  };
  const after = (_ms: number, call: () => void): (() => void) => {
    queueMicrotask(call);
    return ignore;
  };
  const log = { debug: ignore, info: ignore, warn: ignore, error: ignore };
  let link: Link<CoordinatorToWorker> | undefined;
  const { onMessage } = pagedWorkerLink(
    { isOpen: true, send } as Link<CoordinatorToWorker>,
    { clock: { after }, log, handle: (input) => inputs.push(input) },
    (paged) => {
      link = paged;
      return { onMessage: (message) => heard.push(message), onClose: ignore };
    },
  );
  const worker = { workerId: "w", name: "w", slots: 1, hostId: "h", shuffleUrl: "ws://w" };
  onMessage({ type: "workerHello", protocolVersion: version, worker, running: [], heldJobs: [] });
  return { link: link!, onMessage, sent, heard, inputs };
}

const mebibyte = Buffer.alloc(2 ** 20);
const tooMany: readonly Uint8Array[] = new Array(frameBytesMax / mebibyte.length).fill(mebibyte);
const boundaries = { type: "sendBoundaries", epoch: 1, jobId: "j", stage: 1, boundaries: tooMany } as const;

it("joins the parts of an earlier release's listing", () => {
  const { onMessage, heard } = linkOf(13);
  const splits = [0, 1, 2].map((source) => ({ ranges: [], source }));
  const listed = { type: "inputsListed", jobId: "j" } as const;
  onMessage({ ...listed, splits: splits.slice(0, 2), hasMore: true });
  onMessage({ ...listed, splits: splits.slice(2), mark: "m" });
  onMessage({ ...listed, splits: [] });
  expect(heard.slice(1)).toEqual([
    { ...listed, splits, mark: "m" },
    { ...listed, splits: [] },
  ]);
});

it("sends pages only to a worker that knows them", () => {
  const sent = [13, protocolVersion].map((version) => {
    const { link, sent: types } = linkOf(version);
    link.send({ ...boundaries, boundaries: [mebibyte, mebibyte] });
    return types;
  });
  expect(sent).toEqual([["sendBoundaries"], ["page"]]);
});

it("fails the job of an order that is too large for an earlier release", () => {
  const { link, sent, inputs } = linkOf(13);
  link.send(boundaries);
  const publication = { type: "publishOutput", jobId: "j", step: "prepare", participant: 2, round: 1 };
  link.send({ ...publication, winners: tooMany } as never);
  const error = { code: "LIMIT_EXCEEDED", message: expect.stringMatching(/too large.*Upgrade the workers/) };
  expect(sent).toEqual([]);
  expect(inputs).toEqual([
    { type: "orderUnsent", jobId: "j", error },
    { ...publication, type: "outputPublished", workerId: "w", outcome: { error } },
  ]);
});
