/** Folders that other builds wrote: read where that is possible, refused by code where it is not. */
import {
  type DurableRecord,
  type DurableState,
  MemoryStorage,
  type Message,
  messageShape,
} from "@fanfold/paxos";
import { encodeCommand, encodePlain } from "@fanfold/protocol";
import { type Command, JobTable, tableFormat, tableFormatsRead } from "@fanfold/scheduler";
import type { Clock } from "@fanfold/transport";
import { describe, expect, it } from "vitest";
import { encodeFrame } from "../src/disk/log-frame.js";
import { firstSequenceOf, readSegment, segmentName } from "../src/disk/log-segment.js";
import { ReplicaStorage } from "../src/disk/replica-storage.js";
import { encodeStored } from "../src/disk/stored-record.js";
import { checkStoredTable } from "../src/disk/stored-table.js";
import { PaxosLog } from "../src/log/paxos-log.js";
import { decodeMessage, encodeMessage } from "../src/log/paxos-message.js";
import { randomOf, SimulatedDisk } from "./simulated-disk.js";

const ballot = { round: 1, replica: "a" };
const began: Command = { type: "reignBegan", atMs: 1, leader: "a", clusterId: "c1" };

const present = {
  tableFormat,
  writes: 0,
  owner: { replica: "a", cluster: null },
  incarnation: 0,
  voting: false,
  remembered: new Map<string, number>(),
  promised: { round: 0, replica: "" },
  decidedIndex: 0,
  snapshot: undefined,
  firstSequence: 1,
};

function vote(index: number, command: Uint8Array): object {
  const entry = { type: "command", session: 0, sequence: index, command };
  return { type: "accepted", index, slot: { ballot, entry } };
}

const firstTerm: readonly (readonly object[])[] = [
  [{ type: "incarnation", incarnation: 1, voting: true }],
  [{ type: "remembered", replica: "b", incarnation: 1 }],
  [{ type: "promised", ballot }],
  [{ type: "accepted", index: 1, slot: { ballot, entry: { type: "reign", ballot } } }],
  [vote(2, encodeCommand(began)), { type: "decided", index: 2 }],
];

interface Written {
  readonly magic?: string;
  readonly facts?: object;
  readonly records?: readonly (readonly object[])[];
}

/** A folder with one segment, as other builds write it. */
async function folderOf({ magic = "FFPAXOS3", facts = present, records = firstTerm }: Written) {
  const salt = 77;
  const header = Buffer.alloc(12, magic, "latin1");
  header.writeUInt32LE(salt, 8);
  const frames = [[{ type: "checkpoint", facts }], ...records].map((group, at) =>
    encodeFrame(salt, at + 1, encodeStored(group)),
  );
  const disk = new SimulatedDisk(randomOf(1));
  const file = await disk.mount().create(segmentName(1));
  await file.write(0, Buffer.concat([header, ...frames]));
  await file.close();
  return disk;
}

async function open(
  disk: SimulatedDisk,
  segmentBytesMax = 1e6,
): Promise<{ storage: ReplicaStorage; stored: DurableState }> {
  const opened = await ReplicaStorage.open(
    "replica",
    { replica: "a", checkStored: checkStoredTable, segmentBytesMax },
    {
      files: disk.mount(),
      random: () => 5,
      onFatal: (error) => {
        throw error;
      },
    },
  );
  const { storage, stored, damage } = opened;
  if (storage === undefined || stored === undefined) throw damage ?? new Error("nothing was stored");
  return { storage, stored };
}

describe("a stored log", () => {
  it("gives a replica whose every message has the shape of one", async () => {
    const { stored } = await open(await folderOf({}));
    const isMessage = messageShape({ isCommand: () => true, isResult: () => true, isState: () => true });
    const sent = messagesOf(stored);
    expect(sent.length).toBeGreaterThan(3);
    for (const message of sent) {
      expect(isMessage(message), JSON.stringify(message)).toBe(true);
      expect(decodeMessage(encodeMessage(message))).toMatchObject({ type: message.type });
    }
  });
});

describe("a log of an older table format", () => {
  const slot = { ballot, entry: { type: "reign", ballot } } as const;
  const state = encodePlain(new JobTable().toSnapshot());
  const snapshot = { index: 3, members: ["a"], reign: ballot, sessions: [], state };
  const formatsOn = (disk: SimulatedDisk): number[] =>
    [...disk.contents()].flatMap(([name, bytes]) => {
      const first = firstSequenceOf(name);
      return first === undefined ? [] : [readSegment(name, first, Buffer.from(bytes)).tableFormat];
    });

  it.each<DurableRecord>([
    { type: "accepted", index: 3, slot },
    { type: "learned", first: 3, slots: [slot] },
    { type: "snapshot", snapshot },
  ])("keeps it, also in new segments, until a record of type $type", async (converting) => {
    const older = tableFormat - 1;
    const disk = await folderOf({ facts: { ...present, tableFormat: older } });
    const store = async (record: DurableRecord, segmentBytesMax?: number): Promise<void> => {
      const { storage } = await open(disk, segmentBytesMax);
      await new Promise<void>((done) => storage.append([record], done));
      await storage.close();
    };
    await store({ type: "promised", ballot: { ...ballot, round: 2 } }, 1);
    expect(formatsOn(disk)).toEqual([older, older]);
    await store(converting);
    expect(formatsOn(disk)).toEqual([older, older, tableFormat]);
    expect((await open(disk)).stored.promised.round).toBe(2);
  });
});

describe("a folder that this build cannot read", () => {
  const foreign = encodePlain({ type: "jobCloned", jobId: "j1", atMs: 1 });
  const grown = encodePlain({ ...began, zone: "north" });
  it.each<[string, Written, string]>([
    [
      "of an older log format",
      { magic: "FFPAXOS2" },
      "the replica's log has format 2, and this build reads format 3",
    ],
    [
      "of a newer log format",
      { magic: "FFPAXOS4" },
      "the replica's log has format 4, and this build reads format 3",
    ],
    [
      "of another table format",
      { facts: { ...present, tableFormat: tableFormat + 1 } },
      `the job table has format ${tableFormat + 1}, and this build reads formats ${tableFormatsRead.join(" and ")}`,
    ],
    [
      "without a fact that its format has",
      { facts: { ...present, writes: undefined } },
      '"writes" is unknown to this build',
    ],
    [
      "with a kind of record of another build",
      { records: [[{ type: "leaseGranted" }]] },
      'a record of type "leaseGranted"',
    ],
    [
      "with a kind of command of another build",
      { records: [[vote(1, foreign)]] },
      'entry 1, a command of the unknown kind "jobCloned"',
    ],
    [
      "with a command that has another shape",
      { records: [[vote(1, grown)]] },
      'entry 1, a "reignBegan" command that differs at "zone"',
    ],
  ])(
    "%s is refused, by code, with its path and what to do, and is as it was",
    async (_which, written, text) => {
      const disk = await folderOf(written);
      const before = disk.contents();
      const refused = await open(disk).then(
        () => undefined,
        (error: unknown) => error,
      );
      expect(refused).toMatchObject({ code: "FORMAT_UNSUPPORTED", message: expect.stringContaining(text) });
      expect(refused).toMatchObject({ details: { path: expect.stringMatching(/^replica/) } });
      expect((refused as Error).message).toMatch(
        /Nothing was changed\. Run the build that wrote it\. To roll back, restore a backup .* empty --data-dir/,
      );
      expect(disk.contents()).toEqual(before);
    },
  );

  it("has a snapshot of another table format", () => {
    const state = encodePlain({ ...new JobTable().toSnapshot(), version: 1 });
    const snapshot = { index: 9, members: ["a"], reign: ballot, sessions: [], state };
    const stored = { slots: new Map(), snapshot } as unknown as DurableState;
    expect(() => checkStoredTable("replica", stored)).toThrow(
      expect.objectContaining({
        code: "FORMAT_UNSUPPORTED",
        message: expect.stringMatching(/^replica\/snapshot-0+9 .*the job table's snapshot has format 1/),
      }),
    );
  });
});

describe("a command of a kind that this build does not know", () => {
  const moved = { type: "jobCloned", jobId: "j1", atMs: 1 } as unknown as Command;

  it("may be voted for", () => {
    const entry = { type: "command" as const, session: 0, sequence: 1, command: encodeCommand(moved) };
    const accept: Message = { type: "accept", ballot, base: 1, first: 1, entries: [entry], decidedIndex: 0 };
    expect(decodeMessage(encodeMessage(accept))).toMatchObject({ type: "accept" });
  });

  it("stops the replica that has to apply it, and nothing behind it is applied", () => {
    const failures: Error[] = [];
    const { log, decided, step } = replicaOf(["a"], undefined, (error) => failures.push(error));
    log.propose({ type: "fleetChanged", atMs: 2, joined: ["w1"], left: [] });
    log.propose(moved);
    log.propose({ type: "fleetChanged", atMs: 3, joined: ["w2"], left: [] });
    for (let tick = 0; tick < 50; tick += 1) step();
    expect(failures).toMatchObject([{ code: "FORMAT_UNSUPPORTED" }]);
    expect(failures[0]?.message).toMatch(
      /^Entry \d+ of the replicated log .*no command of the kind "jobCloned"/,
    );
    expect(decided).toEqual(["reignBegan", "fleetChanged"]);
    expect([...log.table.fleet]).toEqual(["w1"]);
  });
});

/** Returns the messages that a replica with this state sends in its first seconds. */
function messagesOf(stored: DurableState): Message[] {
  const { sent } = replicaOf(["a", "b", "c"], stored, (error) => {
    throw error;
  });
  return sent;
}

/** Replica `a`, on a clock of 20 ms a step, after its first seconds. */
function replicaOf(
  members: readonly string[],
  stored: DurableState | undefined,
  failed: (error: Error) => void,
): {
  readonly log: PaxosLog;
  readonly sent: Message[];
  readonly decided: string[];
  readonly step: () => void;
} {
  let nowMs = 0;
  const sent: Message[] = [];
  const decided: string[] = [];
  const calls: (() => void)[] = [];
  const nothing = (): void => undefined;
  const clock: Clock = {
    nowMs: () => nowMs,
    elapsedMs: () => nowMs,
    after: () => nothing,
    every: (_intervalMs, call) => {
      calls.push(call);
      return nothing;
    },
  };
  const log = new PaxosLog(
    { id: "a", members, seed: 1 },
    {
      storage: new MemoryStorage(),
      stored,
      log: { debug: nothing, info: nothing, warn: nothing, error: nothing },
      clock,
      nameCluster: nothing,
      newClusterId: () => "c1",
      closeStorage: () => Promise.resolve(),
      send: (_to, message) => sent.push(message),
    },
  );
  const onDecided = (_index: number, { type }: Command): number => decided.push(type);
  log.start({ termBegan: nothing, termEnded: nothing, decided: onDecided, failed });
  const step = (): void => {
    nowMs += 20;
    for (const call of calls) call();
  };
  for (let tick = 0; tick < 150; tick += 1) step();
  return { log, sent, decided, step };
}
