/** Commands on what a release stored, for the records whose coordinators a, b and c know their own addresses. */

import { execFile } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readFileSync, symlinkSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text as textOf } from "node:stream/consumers";
import { promisify } from "node:util";
import { DuckDBInstance } from "@duckdb/node-api";
import { beforeEach, expect, onTestFinished } from "vitest";
import { FanfoldProcess, fanfold, outputLines, token } from "../harness/fanfold-process.js";
import { leadersView } from "../harness/replicas.js";
import { root } from "./built-release.js";
import { essence, unpack, unpackedForTests } from "./stored-cluster.js";

/** Unpacks the record before each test of the file. */
export async function storedRecord(release: string, firstPort: number) {
  const dir = `/tmp/fanfold-compat-${release}`;
  const urls = [0, 1, 2].map((n) => `ws://127.0.0.1:${firstPort + n}`).join();
  unpackedForTests(release, dir);
  beforeEach(() => unpack(release, dir));

  const text = (name: string): string => readFileSync(join(dir, name), "utf8");
  const written = (name: string): string[] => outputLines(join(dir, "out", name)).sort();
  const idsOf = (job: string): string[] =>
    essence(text("jobs.json")).flatMap(({ id, name }) => (name === job ? id : []));

  const duckdb = await (
    await DuckDBInstance.create(":memory:", { autoinstall_known_extensions: "false", file_search_path: dir })
  ).connect();

  /** The rows of a query, as sorted lines of JSON arrays. */
  async function rowsOf(sql: string): Promise<string[]> {
    const rows = (await duckdb.runAndReadAll(sql)).getRowsJS();
    expect(rows).not.toEqual([]);
    return rows
      .map((row) => JSON.stringify(row, (_, value) => (typeof value === "bigint" ? Number(value) : value)))
      .sort();
  }

  async function succeed(line: string): Promise<string> {
    for (;;) {
      const { exitCode, stdout, stderr } = await fanfold(line.split(" "), { cwd: dir });
      // On a busy machine, an election may outlast the patience of a client.
      if (stderr.includes("NO_LEADER")) continue;
      expect(exitCode, stderr).toBe(0);
      return stdout;
    }
  }

  async function runScript(...words: string[]): Promise<string> {
    mkdirSync(join(dir, "node_modules"));
    symlinkSync(root, join(dir, "node_modules/fanfold"));
    return (await promisify(execFile)(process.execPath, words, { cwd: dir })).stdout;
  }

  const onCluster = (line: string): Promise<string> => succeed(`${line} --coordinators ${urls}`);

  async function startCoordinator(options: string): Promise<{ started: FanfoldProcess; url: string }> {
    const started = new FanfoldProcess(["coordinator", ...options.trim().split(" ")], { cwd: dir });
    return { started, url: (await started.printed(/"url":"(ws:[^"]+)"/))[1]! };
  }

  async function startStored(options = ""): Promise<FanfoldProcess[]> {
    const startedMs = Date.now();
    const all = await Promise.all(
      ["a", "b", "c"].map((id, n) =>
        startCoordinator(`--id ${id} --data-dir data/${id} --listen 127.0.0.1:${firstPort + n} ${options}`),
      ),
    );
    // An active schedule makes up for the run that it has missed.
    const stored = JSON.parse(await onCluster("jobs --json")).filter(
      (job: { schedule?: unknown; times: { submittedMs: number } }) =>
        !(job.schedule && job.times.submittedMs >= startedMs),
    );
    expect(essence(JSON.stringify(stored))).toEqual(essence(text("jobs.json")));
    return all.map(({ started }) => started);
  }

  /** Starts the coordinators, and waits until they have posted a notification about each of these jobs. */
  async function startUntilPosted(ids: readonly string[]): Promise<void> {
    let posted = "";
    const receiver = createServer(async (request, response) => {
      const body = await textOf(request);
      posted += body;
      response.end();
      receiver.emit("posted");
    }).listen(0, "127.0.0.1");
    onTestFinished(() => void receiver.close());
    await once(receiver, "listening");
    await startStored(`--notify-url http://127.0.0.1:${(receiver.address() as AddressInfo).port}/`);
    while (!ids.every((id) => posted.includes(id))) await once(receiver, "posted");
  }

  async function expectMembersAndHistory(): Promise<void> {
    const { clusterId, replicas } = JSON.parse(text("cluster.json"));
    const members: { id: string; url: string }[] = replicas.map(({ id, url }: Record<string, string>) => ({
      id,
      url,
    }));
    const cluster = await leadersView(async () => JSON.parse(await onCluster("cluster --json")));
    expect(cluster).toMatchObject({ clusterId, replicas: members });
    await expectHistory();
  }

  async function expectHistory(): Promise<void> {
    const { leader } = await leadersView(async () => JSON.parse(await onCluster("cluster --json")));
    const leaderUrl = `http://127.0.0.1:${firstPort + "abc".indexOf(leader!)}`;
    const history = JSON.parse(text("history.json"));
    for (const { id } of essence(text("jobs.json")).filter(({ state }) => !/paused|committing/.test(state))) {
      const url = new URL(`/v1/jobs/${id}/events`, leaderUrl);
      const shown = await (await fetch(url, { headers: { authorization: `Bearer ${token}` } })).json();
      const events = history[id].events.events.map(({ atMs, text }: { atMs: number; text: string }) =>
        expect.objectContaining({ atMs, text }),
      );
      expect(shown).toMatchObject({ events: expect.arrayContaining(events) });
    }
  }

  return {
    dir,
    urls,
    text,
    written,
    idsOf,
    rowsOf,
    succeed,
    runScript,
    onCluster,
    startCoordinator,
    startStored,
    startUntilPosted,
    expectHistory,
    expectMembersAndHistory,
  };
}
