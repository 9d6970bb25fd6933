import { readdirSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { gzipSync } from "node:zlib";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { fitted, moved, zoomed } from "../src/charts/stream-camera.js";
import { firstEnding, layOutStream, markText, niceStep, rowAt } from "../src/charts/stream-layout.js";
import { durationText, shortCount } from "../src/figures.js";
import { AttemptStore } from "../src/live/attempt-store.js";
import { EventParser } from "../src/live/event-source.js";
import { counted, inputRate, lossText, userLine } from "../src/parts/job-figures.js";
import { stageSkews } from "../src/parts/stage-skews.js";
import { workerShares } from "../src/parts/worker-shares.js";
import { hrefOf, parsePlace } from "../src/place.js";
import { reportHtml } from "../src/report-html.js";

const page = fileURLToPath(new URL("../page/", import.meta.url));

describe("what a worker did of a stage", () => {
  it("is added up from its attempts: sizes of those that won, and how the others ended", () => {
    const rows = [
      // stage, worker, state, startMs, endMs, bytesIn
      [0, 0, 1, 100, 300, 10],
      [0, 0, 1, Number.NaN, 400, 20],
      [0, 1, 3, 100, 200, Number.NaN],
      [0, 1, 0, 100, Number.NaN, Number.NaN],
      [0, 1, 7, 100, 200, Number.NaN],
      [1, 1, 1, 100, 200, 1_000],
    ];
    const column = (i: number): number[] => rows.map((row) => row[i] ?? Number.NaN);
    const nothing = rows.map(() => 0);
    const store = new AttemptStore();
    store.take({
      jobId: "j1",
      hasMore: false,
      source: "a",
      version: 1,
      total: rows.length,
      unrecorded: 0,
      workers: ["w-2", "w-1"],
      states: ["running", "won", "refused", "failed", "exited", "fetchFailed", "lost", "stopped"],
      rows: {
        row: rows.map((_, i) => i),
        stage: column(0),
        task: nothing,
        attempt: nothing,
        worker: column(1),
        slot: nothing,
        state: column(2),
        startMs: column(3),
        endMs: column(4),
        recordsIn: nothing,
        bytesIn: column(5),
        recordsOut: nothing,
        bytesOut: nothing,
        spilledBytes: nothing,
      },
    });
    const [first, second, ...others] = workerShares(store, 0);
    expect(others).toEqual([]);
    expect(first).toMatchObject({ workerId: "w-1", won: 0, failed: 1, running: 1, other: 1, bytesIn: 0 });
    expect(second).toMatchObject({ workerId: "w-2", won: 2, failed: 0, wonMs: 200, bytesIn: 30 });
  });
});

describe("what became of a lost worker's tasks", () => {
  it("is said in a line, while the job goes on and when it has ended", () => {
    const loss = { jobId: "j1", running: 2, finished: 1, redone: 1 };
    const lost = "2 tasks ran here, and the output of 1 finished task was lost";
    expect(lossText(loss, undefined)).toBe(`${lost}; 1 of 3 have finished elsewhere so far`);
    expect(lossText(loss, "failed")).toBe(`${lost}; 1 of 3 have finished elsewhere, then the job failed`);
    expect(lossText({ ...loss, redone: 3 }, "succeeded")).toBe(`${lost}; all have finished elsewhere`);
    expect(lossText({ jobId: "j1", running: 1, finished: 0, redone: 1 }, undefined)).toBe(
      "1 task ran here; it has finished elsewhere",
    );
  });
});

describe("the marks of the time axis", () => {
  it("are told apart, however near they are", () => {
    for (const stepMs of [0.5, 1, 5, 20, 200, 1_000, 30_000]) {
      const texts = [0, 1, 2].map((i) => markText(79_000 + i * stepMs, stepMs));
      expect(new Set(texts).size, String(stepMs)).toBe(3);
    }
    expect(markText(79_200, 200)).toBe("1 min 19.2 s");
    expect(markText(3_679_250, 50)).toBe("1 h 1 min 19.25 s");
    expect(markText(200, 200)).toBe("200 ms");
  });
});

describe("a count", () => {
  it("agrees with its noun", () => {
    expect([counted(1, "worker"), counted(0, "worker"), counted(1_200, "host")]).toEqual([
      "1 worker",
      "0 workers",
      "1,200 hosts",
    ]);
  });
});

describe("the built page", () => {
  it("is under 75 kB gzipped, all files together", () => {
    const bytes = readdirSync(page).reduce(
      (sum, file) => sum + gzipSync(readFileSync(page + file), { level: 9 }).length,
      0,
    );
    expect(bytes).toBeLessThan(75_000);
  });

  it("names no other host, and no inline code that its policy would refuse", () => {
    const html = readFileSync(`${page}index.html`, "utf8");
    expect(html).not.toMatch(/<script(?![^>]*src=)|<style|\son\w+=|style=/);
    const code = readFileSync(`${page}page.js`, "utf8") + readFileSync(`${page}page.css`, "utf8");
    const urls = [...code.matchAll(/https?:\/\/[\w.-]+/g)].map(([url]) => url);
    // Names of XML namespaces, which nobody opens.
    expect(urls.filter((url) => url !== "http://www.w3.org")).toEqual([]);
    expect(code).not.toMatch(/\beval\(|new Function\(/);
  });
});

describe("a saved report", () => {
  it("cannot be broken out of by what a job is called", () => {
    const evil = "</script><script>alert(1)</script><!--";
    const files = { script: 'const a = "</script>";', style: "a{}", hash: () => "h" };
    const html = reportHtml({ name: evil }, `x"<b>${evil}`, files);
    expect(html.match(/<script/g)).toHaveLength(2);
    expect(html.match(/<\/script>/g)).toHaveLength(2);
    expect(html).not.toContain("<b>");
    const data = /id="fanfold-report">(.*?)<\/script>/s.exec(html)?.[1] ?? "";
    expect(JSON.parse(data)).toEqual({ name: evil });
  });
});

describe("figures", () => {
  it("give the rate of reading without the stages that read a shuffle", () => {
    const stages = ["map", "map", "reduce"].map((kind, index) => ({ kind, bytesInPerSecond: 10 ** index }));
    expect(inputRate(stages as never)).toBe(11);
  });

  it("are short and have a unit", () => {
    expect([0, 0.4, 5.25, 999, 1_500, 61_000, 7_300_000].map(durationText)).toEqual([
      "0 ms",
      "0.40 ms",
      "5.3 ms",
      "999 ms",
      "1.5 s",
      "1 min 1 s",
      "2 h 1 min",
    ]);
    expect([12, 12_345, 2_500_000].map(shortCount)).toEqual(["12", "12.3 k", "2.5 M"]);
  });
});

describe("addresses", () => {
  it("survive being written and read", async () => {
    await fc.assert(
      fc.property(
        fc.array(fc.string({ minLength: 1 }), { maxLength: 4 }),
        fc.string({ minLength: 1 }),
        (path, text) => {
          const place = parsePlace(hrefOf(path, { text }));
          expect(place.path).toEqual(path);
          expect(place.query.get("text")).toBe(text);
        },
      ),
    );
  });
});

describe("server-sent events", () => {
  it("are the same wherever the stream is cut", () => {
    const text = 'event: jobs\nid: 3.1\ndata: {"a":1}\n\n:\n\ndata: x\ndata: y\n\n';
    for (let cut = 0; cut <= text.length; cut++) {
      const parser = new EventParser();
      expect([...parser.push(text.slice(0, cut)), ...parser.push(text.slice(cut))]).toEqual([
        { event: "jobs", id: "3.1", data: '{"a":1}' },
        { event: "message", id: undefined, data: "x\ny" },
      ]);
    }
  });
});

describe("the user's own line", () => {
  it("is the first of the stack that is neither Node's nor a package's", () => {
    const stack = [
      "TypeError: no",
      "    at x (node:internal/process:1:2)",
      "    at y (/app/node_modules/z/index.js:3:4)",
      "    at map (/home/me/jobs/words.ts:12:5)",
      "    at other (/home/me/jobs/other.ts:1:1)",
    ].join("\n");
    expect(userLine(stack)).toEqual({ file: "/home/me/jobs/words.ts", text: "words.ts:12" });
    expect(userLine("    at file:///home/me/a.mjs:1:2")?.text).toBe("a.mjs:1");
    expect(userLine("Error: nothing")).toBeUndefined();
  });
});

describe("skew", () => {
  it("says which stages are not even", () => {
    const row = (worker: number, start: number, end: number | null, state: number) => ({
      ...{ worker, slot: 0, start, end, state },
    });
    const even = [1, 2, 3, 4].map((i) => row(0, i * 1_000, i * 1_000 + 900, 1));
    const skews = (rows: ReturnType<typeof row>[]) => [...stageSkews(storeOf(rows))];
    expect(skews(even)).toEqual([]);
    expect(skews([...even, row(1, 0, null, 0), row(1, 0, 9_000, 3)])).toEqual([]);
    expect(skews([...even, row(1, 0, 9_000, 1)])).toEqual([[0, 10]]);
  });
});

function storeOf(
  rows: readonly { worker: number; slot: number; start: number | null; end: number | null; state: number }[],
): AttemptStore {
  const store = new AttemptStore();
  const zeros = rows.map(() => 0);
  store.take({
    jobId: "j",
    source: "s",
    version: rows.length,
    hasMore: false,
    total: rows.length,
    unrecorded: 0,
    workers: ["b", "a"],
    states: ["running", "won", "refused", "failed"],
    rows: {
      row: rows.map((_, i) => i),
      stage: zeros,
      task: rows.map((_, i) => i),
      attempt: zeros,
      worker: rows.map(({ worker }) => worker),
      slot: rows.map(({ slot }) => slot),
      state: rows.map(({ state }) => state),
      startMs: rows.map(({ start }) => start),
      endMs: rows.map(({ end }) => end),
      recordsIn: zeros,
      bytesIn: zeros,
      recordsOut: zeros,
      bytesOut: zeros,
      spilledBytes: zeros,
    },
  });
  return store;
}

describe("the task stream", () => {
  const store = storeOf([
    { worker: 0, slot: 0, start: 100, end: 200, state: 1 },
    { worker: 0, slot: 0, start: 210, end: null, state: 0 },
    { worker: 1, slot: 1, start: null, end: 150, state: 3 },
    { worker: 1, slot: 0, start: 90, end: 95, state: 1 },
  ]);
  const layout = layOutStream(store, { steps: [], stepOf: [] }, 500);

  it("has a lane for each slot that was used, by worker", () => {
    expect(layout.lanes.map(({ worker, slot, rows }) => [worker, slot, [...rows]])).toEqual([
      ["a", 0, [3]],
      ["a", 1, [2]],
      ["b", 0, [0, 1]],
    ]);
    expect([layout.fromMs, layout.toMs]).toEqual([90, 500]);
  });

  it("finds what ran at a time, give or take a pixel", () => {
    const lane = layout.lanes[2]!;
    expect(firstEnding(lane, layout.end, 201)).toBe(1);
    expect(rowAt(layout, lane, 150, 0)).toBe(0);
    expect(rowAt(layout, lane, 205, 0)).toBeUndefined();
    expect(rowAt(layout, lane, 205, 6)).toBe(0);
    expect(rowAt(layout, lane, 10_000, 0)).toBe(1);
  });

  it("keeps what is under the mouse where it is, and never gets lost", async () => {
    const view = fitted({ fromMs: 0, msPerPixel: 1, top: 0, width: 1_000, height: 100 }, 0, 10_000);
    await fc.assert(
      fc.property(
        fc.double({ min: 0.1, max: 10, noNaN: true }),
        fc.integer({ min: 140, max: 1_000 }),
        (factor, x) => {
          const next = zoomed(view, factor, x, 10_000);
          const timeAt = (each: typeof view): number => each.fromMs + (x - 132) * each.msPerPixel;
          expect(timeAt(next)).toBeCloseTo(timeAt(view), 6);
        },
      ),
    );
    expect(moved(view, 10).fromMs).toBe(10 * view.msPerPixel);
  });

  it("marks round times, not too many", () => {
    expect(niceStep(10_000, 8)).toBe(2_000);
    expect(niceStep(3_600_000, 10)).toBe(600_000);
    expect(niceStep(86_400_000 * 30, 5)).toBe(86_400_000 * 6);
  });
});
