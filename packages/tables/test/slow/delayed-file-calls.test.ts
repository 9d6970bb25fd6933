/** `delayed-calls.ts` on a disk. The slow job runs in a thread, because most of its calls are synchronous. */
import { once } from "node:events";
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { Worker } from "node:worker_threads";
import { afterAll, describe } from "vitest";
import { temporaryFolder } from "../../../formats/test/files.js";
import type { PublishRequest } from "../../src/index.js";
import { type HeldCall, isShared, scenarios, testDelayedCalls } from "../delayed-calls.js";
import { interceptFiles, isChange, phases } from "../file-calls.mjs";

const root = join(temporaryFolder(existsSync("/dev/shm") ? "/dev/shm" : undefined), "case");
const phase = new Int32Array(new SharedArrayBuffer(4));
const thread = new Worker(new URL("../file-calls.mjs", import.meta.url), { workerData: { phase, root } });
let changesLeft = Number.POSITIVE_INFINITY;
const restore = interceptFiles(root, (name, paths, perform) => {
  if (isChange(name) && paths.some(isShared) && --changesLeft === 0) {
    enter(phases.arriving);
    Atomics.wait(phase, 0, phases.arriving);
  }
  return perform();
});
afterAll(async () => {
  restore();
  await thread.terminate();
});

function enter(next: number): void {
  Atomics.store(phase, 0, next);
  Atomics.notify(phase, 0);
}

function save(): () => void {
  const stepsOf = (folder: string): (() => void)[] =>
    readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
      const path = join(folder, entry.name);
      if (entry.isDirectory()) return [() => mkdirSync(path), ...stepsOf(path)];
      if (entry.isSymbolicLink()) return () => symlinkSync(join(root, "target"), path);
      const bytes = readFileSync(path);
      return () => writeFileSync(path, bytes);
    });
  const steps = stepsOf(root);
  return () => {
    rmSync(root, { recursive: true });
    mkdirSync(root);
    for (const step of steps) step();
  };
}

async function hold(request: PublishRequest, call: number): Promise<HeldCall | undefined> {
  enter(phases.held);
  thread.postMessage({ request, call });
  const [{ name, paths }] = await once(thread, "message");
  if (name === undefined) return undefined;
  return {
    name: `${name} ${paths.join(" ").replaceAll(root, "")}`,
    isChange: isChange(name) && paths.some(isShared),
    async arrivesDuring(work, change) {
      changesLeft = change;
      try {
        await work();
        return changesLeft <= 0;
      } finally {
        changesLeft = Number.POSITIVE_INFINITY;
      }
    },
    async resume() {
      enter(phases.resumed);
      return (await once(thread, "message"))[0].error;
    },
  };
}

describe.each([
  ["is replaced by a rename", false],
  ["is filled in place", true],
])("a folder that %s", (_, isLink) => {
  const out = join(root, "out");
  testDelayedCalls(
    {
      newOut() {
        rmSync(root, { recursive: true, force: true });
        mkdirSync(join(root, "target"), { recursive: true });
        if (isLink) symlinkSync(join(root, "target"), out);
        return out;
      },
      entriesOf: async () => [
        ...readdirSync(root).filter((name) => name.startsWith(".")),
        ...readdirSync(out, { recursive: true, encoding: "utf8" }).filter((name) =>
          statSync(join(out, name)).isFile(),
        ),
      ],
      save,
      hold,
      isBreadth: ({ slow, runner, next }) =>
        slow === "force" && runner === "a cluster" && next === "replace-partitions",
    },
    // Updates work alike in both kinds of folder.
    scenarios.filter(
      ({ slow, next, table }) =>
        // On a disk, `--force` always keeps the names.
        ![slow, next].includes("force with the same names") &&
        (!isLink || (table !== "Delta" && [slow, next].includes("force"))),
    ),
  );
});
