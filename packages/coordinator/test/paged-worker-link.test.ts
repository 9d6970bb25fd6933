import {
  type CoordinatorToWorker,
  coordinatorCodec,
  frameBytesMax,
  protocolVersion,
} from "@fanfold/protocol";
import type { SchedulerInput } from "@fanfold/scheduler";
import type { Link } from "@fanfold/transport";
import { expect, it } from "vitest";
import { pagedWorkerLink } from "../src/workers/paged-worker-link.js";

const ignore = (): void => undefined;

/** The leader's end of a worker's link, after its greeting. */
function greetedLink() {
  const [sent, inputs]: [string[], SchedulerInput[]] = [[], []];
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
      return { onMessage: ignore, onClose: ignore };
    },
  );
  const worker = { workerId: "w", name: "w", slots: 1, hostId: "h", shuffleUrl: "ws://w" };
  onMessage({ type: "workerHello", protocolVersion, worker, running: [], heldJobs: [] });
  return { link: link!, sent, inputs };
}

const mebibyte = Buffer.alloc(2 ** 20);
const excess: readonly Uint8Array[] = new Array(frameBytesMax / mebibyte.length).fill(mebibyte);
const boundaries = { type: "sendBoundaries", epoch: 1, jobId: "j", stage: 1, boundaries: [] } as const;

it("sends a long list in pages", () => {
  const { link, sent } = greetedLink();
  link.send({ ...boundaries, boundaries: [mebibyte, mebibyte] });
  expect(sent).toEqual(["page"]);
});

it("fails the job of an order that is too large outside its lists", () => {
  const { link, sent, inputs } = greetedLink();
  link.send({ ...boundaries, excess } as never);
  const publication = { type: "publishOutput", jobId: "j", step: "prepare", participant: 2, round: 1 };
  link.send({ ...publication, winners: [], excess } as never);
  const error = { code: "LIMIT_EXCEEDED", message: expect.stringContaining("too large") };
  expect(sent).toEqual([]);
  expect(inputs).toEqual([
    { type: "orderUnsent", jobId: "j", error },
    { ...publication, type: "outputPublished", workerId: "w", outcome: { error } },
  ]);
});
