/** Data folders that other builds of Fanfold wrote, under the real command. */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { serialize } from "node:v8";
import { crc32 } from "node:zlib";
import { encodeCommand } from "@fanfold/protocol";
import { expect, it } from "vitest";
import { fanfold, tempFolder } from "../harness/fanfold-process.js";
import { Replicas } from "../harness/replicas.js";

const salt = 77;

/** One frame of a log: sum, length, number, payload. */
function frame(sequence: number, records: readonly object[]): Buffer {
  const payload = serialize(records);
  const bytes = Buffer.alloc(16 + payload.length);
  bytes.writeUInt32LE(payload.length, 4);
  bytes.writeBigUInt64LE(BigInt(sequence), 8);
  bytes.set(payload, 16);
  bytes.writeUInt32LE(crc32(bytes.subarray(4), salt), 0);
  return bytes;
}

/** The log of a replica of three whose cluster had its first term, as builds of format 2 wrote it at first. */
function writeOldLog(dir: string, replica: string): void {
  const ballot = { round: 1, replica: "a" };
  const began = encodeCommand({ type: "reignBegan", atMs: 1, leader: "a", clusterId: "c0ldest" });
  const remembered = ["a", "b", "c"].filter((id) => id !== replica);
  const facts = {
    owner: { replica, cluster: null },
    incarnation: 0,
    voting: false,
    remembered: new Map(),
    promised: { round: 0, replica: "" },
    decidedIndex: 0,
    snapshot: undefined,
    firstSequence: 1,
  };
  const accepted = (index: number, entry: object): object => {
    return { type: "accepted", index, slot: { ballot, entry } };
  };
  const frames = [
    [{ type: "checkpoint", facts }],
    [{ type: "incarnation", incarnation: 1, voting: true }],
    remembered.map((id) => ({ type: "remembered", replica: id, incarnation: 1 })),
    [{ type: "promised", ballot }],
    [accepted(1, { type: "reign", ballot })],
    [accepted(2, { type: "command", session: 0, sequence: 1, command: began })],
    [
      { type: "decided", index: 2 },
      { type: "clusterNamed", cluster: "c0ldest" },
    ],
  ];
  const header = Buffer.alloc(12, "FFPAXOS2", "latin1");
  header.writeUInt32LE(salt, 8);
  writeLog(dir, Buffer.concat([header, ...frames.map((records, at) => frame(at + 1, records))]));
}

function writeLog(dir: string, bytes: Uint8Array): string {
  mkdirSync(join(dir, "replica"), { recursive: true });
  const path = join(dir, "replica", "log-0000000000000001.wal");
  writeFileSync(path, bytes);
  return path;
}

it("three folders of the format before make a cluster, under the name it had", async () => {
  const dir = tempFolder();
  for (const id of ["a", "b", "c"]) writeOldLog(join(dir, id), id);
  const replicas = await Replicas.start(dir);
  const leader = await replicas.leader();
  const { stdout } = await fanfold(["cluster", "--json", "--coordinators", replicas.urls]);
  expect(JSON.parse(stdout)).toMatchObject({ clusterId: "c0ldest" });
  const logs = readdirSync(join(dir, leader.id, "replica")).filter((name) => name.endsWith(".wal"));
  expect(logs.length).toBe(2);
});

it("a folder of a format that is not known is refused at once, with its file, what to do, and exit code 2", async () => {
  const dir = tempFolder();
  const log = writeLog(dir, Buffer.from("FFPAXOS7 and whatever that format holds"));
  const { exitCode, stderr } = await fanfold(["coordinator", "--listen", "127.0.0.1:0", "--data-dir", dir]);
  expect(stderr).toBe(
    `error FORMAT_UNSUPPORTED: ${log} was written by another build of Fanfold: the replica's log has format 7, and this build reads formats 2 and 3. Nothing was changed. Run the build that wrote it. To roll back, restore a backup that this build has taken: fanfold cluster restore. Without one, let the jobs finish, then start this build on all coordinators with an empty --data-dir, which loses all schedules and past jobs (after \`fanfold cluster up\`: fanfold cluster down --purge).\n`,
  );
  expect(exitCode).toBe(2);
  expect(readFileSync(log, "utf8")).toContain("FFPAXOS7 and");
});

it("a cluster of this machine on such a folder is not waited for: cluster up says which process ended and why", async () => {
  const dir = tempFolder();
  const env = { XDG_STATE_HOME: join(dir, "state"), XDG_CONFIG_HOME: join(dir, "config") };
  const home = join(dir, "state", "fanfold", "cluster");
  const log = writeLog(join(home, "data", "b"), Buffer.from("FFPAXOS7 and whatever that format holds"));
  const up = await fanfold(["cluster", "up", "--workers", "1"], { env });
  expect(up.stderr).toMatch(/^error FORMAT_UNSUPPORTED: b has ended: error FORMAT_UNSUPPORTED: /m);
  expect(up.stderr).toContain(`${log} was written by another build of Fanfold`);
  expect(up.stderr).toContain(join(home, "logs", "b.log"));
  expect(up.exitCode).toBe(2);
  // The started processes have ended again, and the build that wrote the folder can still use it.
  const status = await fanfold(["cluster", "status"], { env });
  expect(status.stdout.match(/ended/g)?.length).toBeGreaterThanOrEqual(4);
  expect(status.stdout).not.toContain("running");
  expect(status.stdout).toContain("b: error FORMAT_UNSUPPORTED: ");
  expect(readFileSync(log, "utf8")).toContain("FFPAXOS7 and");
});
