/** Names, links and job tokens cannot make a worker read, write or serve other files. */
import { createHash } from "node:crypto";
import {
  existsSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fetcherCodec, frameBytesMax, type ShuffleReply, type ShuffleRequest } from "@fanfold/protocol";
import { type AttemptId, formatAttemptId } from "@fanfold/scheduler";
import {
  Authenticator,
  dial,
  type Link,
  type Listener,
  listen,
  systemSurroundings,
  TokenSigner,
} from "@fanfold/transport";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { BundleCache } from "../src/daemon/bundle-cache.js";
import { DiskCalls } from "../src/disk/disk-calls.js";
import { JobFolders } from "../src/job-folders.js";
import { inThisThread } from "../src/remote-calls.js";
import { ReplicaStore } from "../src/shuffle/replica-store.js";
import { createShuffleRoute, shufflePath } from "../src/shuffle/shuffle-holder.js";
import { WorkerSnapshot } from "../src/shuffle/worker-snapshot.js";

const secret = "the-secret-of-this-cluster";
const signer = new TokenSigner(secret);
const ofJob = (jobId: string): AttemptId => ({ jobId, stage: 0, task: 3, attempt: 1, epoch: 7 });

let dir: string;
let folders: JobFolders;
let holder: Listener;

beforeEach(async () => {
  dir = mkdtempSync(join(tmpdir(), "fanfold-confinement-"));
  folders = new JobFolders(join(dir, "worker"));
  const store = new ReplicaStore({}, folders);
  const unseen = new WorkerSnapshot("w1", { epoch: () => 7, attempts: () => [], send: () => undefined });
  const authenticator = new Authenticator({ secret, nowMs: () => Date.now() });
  holder = await listen({ frameBytesMax, authenticator }, [
    createShuffleRoute(
      secret,
      { folders, nextTurn: () => new Promise((resolve) => setImmediate(resolve)) },
      store,
      unseen,
    ),
  ]);
});

afterEach(async () => {
  await holder.close();
  rmSync(dir, { recursive: true, force: true });
});

/** Resolves with the answer to one request after the greeting, or with the reason for closing. */
function answerTo(token: string, request: ShuffleRequest): Promise<ShuffleReply | string> {
  return new Promise((resolve, reject) => {
    let link: Link<ShuffleRequest> | undefined;
    const end = (answer: ShuffleReply | string): void => {
      resolve(answer);
      link?.close("done");
    };
    dial<ShuffleReply, ShuffleRequest>(
      { url: holder.url, path: shufflePath, token, frameBytesMax },
      fetcherCodec,
      {
        onMessage: (reply) => (reply.type === "holderHello" ? undefined : end(reply)),
        onClose: end,
      },
    ).then((opened) => {
      link = opened;
      opened.send(request);
    }, reject);
  });
}

function fetchOf(jobId: string): ShuffleRequest {
  const { stage, task, attempt, epoch } = ofJob(jobId);
  return {
    type: "fetch",
    link: "l1",
    node: "n1",
    jobId,
    stage,
    partition: 0,
    outputs: [[task, attempt, epoch]],
  };
}

describe("a token of one job", () => {
  const token = signer.create({ role: "segments", job: "job-1", ttlMs: 60_000, nowMs: Date.now() });

  test("fetches what that job's maps have left, and nothing of another", async () => {
    expect(await answerTo(token, fetchOf("job-1"))).toMatchObject({ type: "missing" });
    expect(await answerTo(token, fetchOf("job-2"))).toMatch(
      /UNAUTHORIZED: .* only for segments of job job-1/,
    );
  });

  test("leaves no copies, which a worker's own does", async () => {
    const store = {
      type: "store",
      link: "l1",
      node: "n1",
      segments: [{ attempt: ofJob("job-1"), bytes: 0 }],
    } as const;
    expect(await answerTo(token, store)).toMatch(/UNAUTHORIZED/);
    const own = signer.create({ role: "segments", name: "w2-1", ttlMs: 60_000, nowMs: Date.now() });
    expect(await answerTo(own, store)).toMatchObject({ type: "stored" });
  });
});

describe("a link in a worker's folder", () => {
  test("is served to nobody: as a segment, as an attempt, as a job", async () => {
    const elsewhere = join(dir, "elsewhere");
    const attempt = ofJob("job-1");
    const name = formatAttemptId(attempt);
    mkdirSync(join(elsewhere, name), { recursive: true });
    writeFileSync(join(elsewhere, name, "segment"), "hush");
    const places = {
      segment: async () =>
        symlinkSync(join(elsewhere, name, "segment"), join(await folders.createWorkDir(attempt), "segment")),
      attempt: () => {
        mkdirSync(join(dir, "worker", "jobs", "job-1"));
        symlinkSync(join(elsewhere, name), folders.workDir(attempt));
      },
      job: () => symlinkSync(elsewhere, join(dir, "worker", "jobs", "job-1")),
    };
    for (const [what, place] of Object.entries(places)) {
      rmSync(join(dir, "worker", "jobs", "job-1"), { recursive: true, force: true });
      await place();
      const reply = await answerTo(secret, fetchOf("job-1"));
      expect(reply, what).toMatchObject({ type: "missing", error: { code: "PATH_ESCAPES" } });
    }
    // Nor is anything behind it replaced or removed.
    await expect(folders.createWorkDir(attempt)).rejects.toThrow(
      expect.objectContaining({ code: "PATH_ESCAPES" }),
    );
    folders.removeWorkDir(attempt);
    await folders.removeJob("job-1");
    expect(readFileSync(join(elsewhere, name, "segment"), "utf8")).toBe("hush");
    expect(existsSync(join(dir, "worker", "jobs", "job-1"))).toBe(false);
  });

  test("is not taken for a bundle, and not written through", async () => {
    const code = Buffer.from("export default 1;");
    const digest = createHash("sha256").update(code).digest("hex");
    const victim = join(dir, "victim");
    writeFileSync(victim, "hush");
    const bundles = join(dir, "bundles");
    const asked: string[] = [];
    const send = (request: { readonly digest: string }): void => void asked.push(request.digest);
    const cache = new BundleCache(
      { dir: bundles, cwd: dir },
      { send, files: inThisThread(new DiskCalls(dir)), clock: systemSurroundings.clock },
    );
    await cache.start();
    symlinkSync(victim, join(bundles, `${digest}.mjs`));
    symlinkSync(victim, join(bundles, `${digest}.mjs.new`));
    const path = cache.pathOf(digest, "j1");
    expect(asked).toEqual([digest]);
    cache.store(digest, code);
    expect(readFileSync(await path)).toEqual(code);
    expect(lstatSync(await path).isFile()).toBe(true);
    expect(readFileSync(victim, "utf8")).toBe("hush");
    expect(readdirSync(bundles)).toEqual([`${digest}.mjs`]);
  });
});
