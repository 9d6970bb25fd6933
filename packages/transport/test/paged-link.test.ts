import {
  type CoordinatorToClient,
  type CoordinatorToWorker,
  clientCodec,
  clientServiceCodec,
  coordinatorCodec,
  daemonCodec,
  executorCodec,
  frameBytesMax,
  isPage,
  type MessageCodec,
  replicaCodec,
  splitPages,
  type WorkerToCoordinator,
  workerCodec,
} from "@fanfold/protocol";
import { afterEach, expect, it, vi } from "vitest";
import { joiningPages, type Link, PagedLink } from "../src/index.js";

afterEach(() => void vi.unstubAllEnvs());

/** One direction of a link between two real codecs. The turns of the event loop pass by hand. */
function line<Out>(sender: MessageCodec<unknown, Out>, receiver: MessageCodec<Out, never>) {
  const [frames, heard, refused]: [Uint8Array[], Out[], string[]] = [[], [], []];
  const turns: (() => void)[] = [];
  const close = (): void => void Object.assign(raw, { isOpen: false });
  const handlers = joiningPages<Out>(
    receiver,
    { onMessage: (message) => heard.push(message), onClose: close },
    close,
  );
  const send = (message: Out): void => {
    frames.push(sender.encode(message));
    handlers.onMessage(receiver.decode(frames.at(-1)!));
  };
  const raw = { isOpen: true, send, close, cut: close } as unknown as Link<Out>;
  const link = new PagedLink(raw, {
    codec: sender,
    clock: { after: (_ms, call) => turns.push(call) },
    onTooLarge: (_message, error) => refused.push(`${error.code}: ${error.message}`),
  });
  const finish = (): void => {
    while (turns.length > 0) turns.shift()!();
  };
  return { link, frames, heard, refused, turns, finish };
}

function many<T>(length: number, item: (index: number) => T): T[] {
  return Array.from({ length }, (_, index) => item(index));
}

function listing(count: number): WorkerToCoordinator {
  const splits = many(count, (start) => ({
    ranges: [{ path: "/in", start, end: start + 1, fileBytes: count, modifiedMs: 0 }],
  }));
  return { type: "inputsListed", jobId: `j${count}`, splits };
}

const entries = many(5_000, (task) => ({
  task,
  attempt: 0,
  epoch: 1,
  holder: 0,
  path: `/s/${task}`,
  bytes: 9,
}));
const holders = [{ workerId: "w", shuffleUrl: "ws://w", hostId: "h" }];
const about = { epoch: 1, jobId: "j", stage: 0 };
const locations: CoordinatorToWorker = {
  type: "sendMapOutputs",
  ...about,
  version: 1,
  isComplete: true,
  holders,
  entries,
};

it("sends one page per turn, in small messages, and each listing arrives whole", () => {
  const { link, frames, heard, turns } = line(workerCodec, coordinatorCodec);
  const listings = [25_000, 0, 3, 9_000].map(listing);
  for (const each of listings) link.send(each);
  expect(frames).toHaveLength(1);
  while (turns.length > 0) {
    const before = frames.length;
    turns.shift()!();
    expect(
      frames.slice(before).filter((frame) => isPage(coordinatorCodec.decode(frame))).length,
    ).toBeLessThan(2);
  }
  expect(Math.max(...frames.map(({ length }) => length))).toBeLessThan(2 ** 19);
  expect(heard).toEqual(listings);
});

it("keeps later orders behind the pages, and lets heartbeats pass", () => {
  const { link, heard, finish } = line(coordinatorCodec, workerCodec);
  const [drain, beat] = [
    { type: "drain", epoch: 1 },
    { type: "heartbeat", epoch: 1 },
  ] as const;
  for (const order of [locations, drain, beat]) link.send(order);
  finish();
  expect(heard).toEqual([beat, locations, drain]);
});

it("encodes the locations once for all workers", () => {
  const lines = many(3, () => line(coordinatorCodec, workerCodec));
  for (const { link, finish } of lines) {
    link.send({ ...locations });
    finish();
  }
  const distinct = new Set(lines.flatMap(({ frames }) => frames));
  expect(distinct.size).toBe(lines[0]!.frames.length - 1 + lines.length);
});

it("delivers nothing of a message whose link is lost between two pages", () => {
  const { link, frames, heard, finish } = line(workerCodec, coordinatorCodec);
  link.send(listing(25_000));
  link.cut("gone");
  finish();
  expect([frames.length, heard]).toEqual([1, []]);
});

it("sends the waiting orders before it closes", () => {
  const { link, heard } = line(coordinatorCodec, workerCodec);
  link.send(locations);
  link.close("bye");
  expect(heard).toEqual([locations]);
});

it("refuses a message with an item that is too large, and withdraws its earlier pages", () => {
  const { link, heard, refused, finish } = line(coordinatorCodec, workerCodec);
  const keys = many(30_000, () => Buffer.alloc(10));
  link.send({ type: "sendBoundaries", ...about, boundaries: [...keys, Buffer.alloc(frameBytesMax)] });
  link.send({ type: "sendBoundaries", ...about, boundaries: [] });
  finish();
  expect(refused).toEqual([
    expect.stringMatching(/^LIMIT_EXCEEDED: .*sendBoundaries.* too large to send: 65 MiB/),
  ]);
  expect(heard).toEqual([{ type: "sendBoundaries", ...about, boundaries: [] }]);
});

it("validates pages, and accepts only the lists of that direction", () => {
  const page = { type: "page", list: "inputsListed.splits", index: 0, items: [{ ranges: 1 }] };
  expect(() => coordinatorCodec.decode(workerCodec.encode(page as never))).toThrow(
    /malformed at "items.0.ranges"/,
  );
  expect(() => workerCodec.decode(workerCodec.encode({ ...page, items: [] } as never))).toThrow(
    /malformed at "list"/,
  );
});

it("joins a log snapshot, although small Paxos messages pass between its pages", () => {
  const { link, frames, heard, finish } = line(replicaCodec, replicaCodec);
  const [large, small] = [Buffer.alloc(9 * 2 ** 20, "seven b"), Buffer.of(1)];
  for (const message of [large, small]) link.send({ type: "paxos", message });
  finish();
  expect(Math.max(...frames.map(({ length }) => length))).toBeLessThan(5 * 2 ** 20);
  const bytes = heard.map((each) => (each as { message: Uint8Array }).message);
  expect([small.equals(bytes[0]!), large.equals(bytes[1]!)]).toEqual([true, true]);
});

it("puts lists within lists back in their places", () => {
  vi.stubEnv("FANFOLD_TEST_PAGE_BYTES", "300");
  const files = (count: number) => many(count, (n) => ({ name: `part-${n}-of-${count}` }));
  const jobs = [40, 0, 1, 70].map((count) => ({
    outputs: files(count),
    manifest: count ? { files: files(count) } : null,
  }));
  const reply = {
    type: "reply",
    requestId: 1,
    result: { type: "jobs", jobs },
  } as unknown as CoordinatorToClient;
  const run = { type: "run", sources: [{ entries }, {}, { entries: entries.slice(7, 99) }] };
  for (const [message, sender, receiver] of [
    [reply, clientServiceCodec, clientCodec],
    [run, daemonCodec, executorCodec],
  ] as const) {
    const { pages, rest } = splitPages<unknown>(message, sender.sentLists!);
    const heard: unknown[] = [];
    const { onMessage } = joiningPages<unknown>(
      receiver,
      { onMessage: (whole) => heard.push(whole), onClose: vi.fn() },
      vi.fn(),
    );
    for (const each of [...pages, rest]) {
      expect(JSON.stringify(each).length).toBeLessThan(600);
      onMessage(each);
    }
    expect(heard).toEqual([message]);
  }
});
