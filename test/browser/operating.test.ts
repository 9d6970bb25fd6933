/** The actions of an operator on the page, in a real browser. The tests share one cluster, except for that of the failover. */
// @module-tag breadth
import { existsSync, mkdirSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { changeSchedule, from, getSchedule, resumeJob, retryJob } from "fanfold";
import type { Browser, Locator, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import {
  FanfoldProcess,
  type Finished,
  fanfold,
  keptForAllTests,
  startWorker,
  tempFolder,
  token,
} from "../harness/fanfold-process.js";
import { Replicas } from "../harness/replicas.js";
import { expectAccessible } from "./accessibility.js";
import { chromiumPath, launch } from "./chromium.js";

let browser: Browser;
let dir: string;
let url: string;

const patient = { timeout: 120_000, interval: 200 };
const at = (name: string): string => join(dir, name);
const target = () => ({ coordinators: [url], token });
const calendar = async (name: string) => (await getSchedule(name, target())).dueTimes!;
const published = (name: string) =>
  from<{ id: number }>(at(`${name}/result`))
    .map(({ id }) => id)
    .toArray();
const button = (within: Page | Locator, name: string): Locator =>
  within.getByRole("button", { name, exact: true });

function write(name: string, text = ""): void {
  mkdirSync(dirname(at(name)), { recursive: true });
  writeFileSync(at(name), text);
}

function run(args: readonly string[], as: string = token): Promise<Finished> {
  return fanfold([...args, "--coordinators", url], { cwd: dir, env: { FANFOLD_TOKEN: as } });
}

/** Submits a job of chains, and returns what the command prints. */
async function submit(name: string, chain: string, flags: readonly string[], as?: string): Promise<string> {
  const imports = `import { existsSync, writeFileSync } from "node:fs";\nimport { csv, from } from "fanfold";`;
  write(`${name}.mjs`, `${imports}\nexport default ${chain};`);
  const { stdout, stderr, exitCode } = await run(["submit", `${name}.mjs`, "--out", name, ...flags], as);
  expect(exitCode, stderr).toBe(0);
  return stdout.trim();
}

/** It is not due while the tests run, which backfill the days of an earlier year. */
const rarely = (name: string): string[] => ["--name", name, "--force", "--cron", "0 0 29 2 *"];

async function backfill(name: string, first: string, last: string, ...states: string[]): Promise<void> {
  await changeSchedule(name, "run", { ...target(), from: first, to: last, yes: true });
  await vi.waitFor(
    async () => expect((await calendar(name)).map(({ state }) => state)).toEqual(states),
    patient,
  );
}

/** The browser is west of UTC, where midnight in UTC is on the day before. */
async function open(place: string, { as = token, origin = url } = {}): Promise<Page> {
  const page = await browser.newPage({
    viewport: { width: 1280, height: 900 },
    timezoneId: "America/New_York",
  });
  const errors: string[] = [];
  page.on("pageerror", ({ message }) => errors.push(message));
  onTestFinished(async () => {
    await page.close();
    expect(errors).toEqual([]);
  });
  page.setDefaultTimeout(patient.timeout);
  await page.goto(`${origin.replace("ws", "http")}/#/${place}`);
  await page.getByLabel("The cluster's token").fill(as);
  await button(page, "Open").click();
  return page;
}

/** A job whose task computes in the arrow function on line 4 until the file `NAME.gate` exists. */
function spinning(name: string): string {
  const gate = JSON.stringify(at(`${name}.gate`));
  return `from(${JSON.stringify(at("rows.csv"))})
    .map((row) => {
      writeFileSync(${gate} + ".reached", "");
      let n = row.id;
      while (!existsSync(${gate})) for (let i = 0; i < 5e6; i++) n = (Math.imul(n, 31) + i) | 0;
      return { n };
    })`;
}

describe.skipIf(chromiumPath === undefined)("an operator on the page", { timeout: 180_000 }, () => {
  beforeAll(async () => {
    dir = realpathSync(tempFolder());
    const listening = ["--listen", "127.0.0.1:0", "--data-dir", at("c"), "--protect-jobs"];
    const coordinator = new FanfoldProcess(["coordinator", ...listening]);
    url = (await coordinator.printed(/"url":"(ws:[^"]+)"/))[1]!;
    [browser] = await Promise.all([launch(), startWorker("w", url, at("w"), ["--slots", "1"])]);
    write("rows.csv", `id\n${Array.from({ length: 100 }, (_, n) => n).join("\n")}\n`);
    return keptForAllTests();
  }, 180_000);

  afterAll(() => browser?.close());

  describe("with a schedule that replaces its output, whose days have failed, skipped a record and failed", () => {
    let ids: string[];

    beforeAll(async () => {
      write("logs/2026-03-02/a.csv", "id\n2\nbad\n");
      const chain = `({ period }) => from("logs/" + period + "/*.csv", csv({ fields: { id: "int32" } }))`;
      const flags = ["--period", "day", "--time-zone", "America/New_York", "--skip-bad-records", "1"];
      await submit("daily", chain, [...rarely("daily"), ...flags]);
      await backfill("daily", "2026-03-01", "2026-03-03", "failed", "succeeded", "failed");
      ids = (await calendar("daily")).map(({ jobId }) => jobId!);
    }, 180_000);

    it("sees the run that skipped a record marked everywhere, and filters for it", async () => {
      const page = await open("");
      const row = page.getByRole("table", { name: "Jobs" }).getByRole("row", { name: ids[1]! });
      await row.getByText("warned").waitFor();
      await row.getByText("skipped 1 record").waitFor();
      await page.getByRole("link", { name: "1 warned" }).waitFor();
      await expectAccessible(page);
      await page.getByRole("link", { name: "1 warned" }).click();
      await page.getByText("1 found").waitFor();
      await row.getByRole("link").click();
      await page.getByRole("heading", { name: "daily warned" }).waitFor();
      await page.locator(".tile", { hasText: "Written" }).getByText("1 record, 1 skipped").waitFor();
      await page.getByRole("link", { name: "daily", exact: true }).click();
      await page.getByTitle("2026-03-02: warned", { exact: true }).waitFor();
      await page.getByRole("table", { name: "Runs" }).getByText("warned").waitFor();
      const [, ...listed] = (await run(["jobs", "--warned"])).stdout.trim().split("\n");
      expect(listed).toEqual([expect.stringMatching(/daily for 2026-03-02 +succeeded, skipped 1 record /)]);
      expect((await run(["schedules", "daily"])).stdout).toMatch(/^2026-03 +x +! +x$/m);
    });

    it("sees the period, input and due time of an earlier run, also if it has failed", async () => {
      const page = await open("jobs");
      for (const [n, day] of ["2026-03-01", "2026-03-02"].entries()) {
        await page
          .getByRole("row", { name: `daily, period ${day}` })
          .getByRole("link")
          .click();
        const facts = page.getByRole("region", { name: "Submission" });
        await facts.getByText(at(`logs/${day}/*.csv`)).waitFor();
        expect(await facts.textContent()).toContain(`Period${day}Due2026-03-0${n + 2} 00:00:00`);
        await page.getByRole("region", { name: "Plan" }).getByText("logs", { exact: true }).waitFor();
        await page.goBack();
      }
    });

    it("reads which time is which at a phone's width", async () => {
      const page = await open("schedules");
      await page.setViewportSize({ width: 390, height: 800 });
      const cells = page.getByRole("row", { name: /daily/ }).getByRole("cell");
      await cells.getByText("failed").waitFor();
      for (const name of ["Next run", "Last run", "Last success"]) {
        const cell = cells.and(page.locator(`[data-name="${name}"]`));
        expect(await cell.evaluate((td) => getComputedStyle(td, "::before").content)).toContain(name);
      }
      expect(await page.evaluate("document.documentElement.scrollWidth")).toBe(390);
    });

    it("gets the schedules although each answer takes longer than the page waits between refreshes", async () => {
      const page = await open("");
      await page.route("**/v1/schedules", async (route) => {
        await pause(2_500);
        await route.continue().catch(() => undefined);
      });
      await page.getByRole("link", { name: "Schedules" }).click();
      await page.getByRole("table", { name: "Schedules" }).getByRole("link", { name: "daily" }).waitFor();
    });

    it("is refused the retry of the older day until it is confirmed, but not that of the newest", async () => {
      for (const n of [1, 3]) write(`logs/2026-03-0${n}/a.csv`, `id\n${n}\n`);
      const page = await open(`jobs/${ids[0]}`);
      await button(page, "Retry").dblclick();
      await page
        .getByRole("alert")
        .getByText(`would undo what job ${ids[1]} has published for 2026-03-02`)
        .waitFor();
      await expectAccessible(page);
      await expect(retryJob(ids[0]!, target())).rejects.toThrow("To retry the job anyway, add --yes.");
      expect(await published("daily")).toEqual([2]);

      const newest = await open(`jobs/${ids[2]}`);
      await button(newest, "Retry").click();
      await newest.getByRole("heading", { name: "daily succeeded" }).waitFor();
      expect(await published("daily")).toEqual([3]);

      await button(page, "Retry anyway").click();
      await page.getByRole("heading", { name: "daily succeeded" }).waitFor();
      expect(await published("daily")).toEqual([1]);
    });
  });

  it("confirms with --yes a retry or a resume that replaces a later job's output", async () => {
    const chain = (id: number): string =>
      `from("rows.csv").orderBy("id").limit(1).map(() => { if (existsSync(${JSON.stringify(at(`broken-${id}`))})) throw new Error("no"); return { id: ${id} }; })`;
    write("broken-1");
    const old = await submit("shared", chain(1), ["--force", "--detach"]);
    expect((await run(["wait", old])).exitCode).toBe(1);
    rmSync(at("broken-1"));
    await submit("shared", chain(2), ["--force"]);
    await expect(resumeJob(old, target())).rejects.toThrow("To resume the job anyway, add --yes.");
    expect((await run(["retry", old])).stderr).toContain("To retry the job anyway, add --yes.");
    const page = await open(`jobs/${old}`);
    await button(page, "Resume").click();
    await button(page, "Resume anyway").waitFor();
    expect(await published("shared")).toEqual([2]);
    await run(["wait", (await run(["retry", old, "--yes"])).stdout.trim()]);
    expect(await published("shared")).toEqual([1]);
    await run(["resume", old, "--yes"]);
    await page.getByRole("heading", { name: "shared succeeded" }).waitFor();
  });

  it("sees that the data or the code is the cause, if one row throws after a sort on the only worker", async () => {
    const chain = `from("rows.csv").orderBy("id").map((row) => { if (row.id === 99) throw new Error("odd row"); return row; })`;
    const page = await open(`jobs/${await submit("sorted", chain, ["--reducers", "2", "--detach"])}`);
    const error = await page.getByRole("region", { name: "Error" }).textContent();
    expect(error).toContain("The cause is in the data or the code");
    expect(error).toContain("each time with the same error");
  });

  it("pauses with two quick clicks, profiles an arrow function, and sees cancelled and missed days", async () => {
    const chain = `({ period }) => ${spinning("slow")}.withFields({ day: () => period })`;
    await submit("slow", chain, [...rarely("slow").with(2, "--mode=append"), "--period", "day"]);
    await backfill("slow", "2026-03-01", "2026-03-02", "running", "waiting");
    await expect.poll(() => existsSync(at("slow.gate.reached")), patient).toBe(true);
    const page = await open(`jobs/${(await calendar("slow"))[0]!.jobId}/profile`);
    await page.getByLabel("Duration").selectOption("1 s");
    await button(page, "Take profile").click();
    await button(page.getByRole("region", { name: "Flame graph" }), "(anonymous) slow.mjs:4").waitFor();
    await expectPausedByTwoClicks(page);
    await button(page, "Cancel…").click();
    await changeSchedule("slow", "cancel", target());
    await page.getByRole("button", { name: /Cancel this job/ }).click();
    await page.getByRole("link", { name: "slow", exact: true }).click();
    await page.getByTitle("2026-03-01: cancelled", { exact: true }).waitFor();
    await page.getByTitle("2026-03-02: missed", { exact: true }).waitFor();
    const missing = await page.getByRole("region", { name: "Missing" }).textContent();
    expect(missing).toMatch(/2026-03-01: cancelled.*2026-03-02: missed/);
    await expectPausedByTwoClicks(page);
    expect((await getSchedule("slow", target())).state).toBe("paused");
  });

  it("cannot change the job or the schedule of another owner, who deletes it and gets the list", async () => {
    const [ann, bob] = await Promise.all(
      ["ann", "bob"].map(async (name) =>
        (await fanfold(["token", "create", "--role", "client", "--name", name])).stdout.trim(),
      ),
    );
    await submit("anns", spinning("anns"), rarely("anns"), ann);
    const [hers, his] = [
      await open("schedules/anns", { as: ann! }),
      await open("schedules/anns", { as: bob! }),
    ];
    const refusals = his.getByRole("alert").getByText("belongs to ann, and you are bob");
    await button(hers, "Run now").click();
    await button(his, "Delete…").click();
    await button(his, "Confirm").click();
    await refusals.waitFor();
    await his.getByRole("table", { name: "Runs" }).getByRole("link").click();
    await his.getByText(/owner ann/).waitFor();
    await button(his, "Pause").click();
    await refusals.waitFor();
    write("anns.gate");
    await his.getByRole("heading", { name: "anns succeeded" }).waitFor();

    await his.goBack();
    await button(his, "Run now").waitFor();
    await button(hers, "Delete…").click();
    await button(hers, "Confirm").click();
    await hers.getByRole("heading", { name: "Schedules", exact: true }).waitFor();
    await hers.getByText("Loading…").waitFor({ state: "detached" });
    expect(
      await hers
        .getByRole("alert")
        .or(hers.getByRole("link", { name: "anns" }))
        .count(),
    ).toBe(0);
    await his.getByRole("alert").getByText("There is no schedule anns.").waitFor();
    expect(await his.getByText("active", { exact: true }).count()).toBe(0);
  });

  it("goes on changing a schedule without a reload after the page's coordinator, the leader, is killed", async () => {
    const replicas = await Replicas.start(tempFolder());
    write("kept.mjs", `import { from } from "fanfold";\nexport default from([1]);`);
    await replicas.run(["submit", at("kept.mjs"), "--out", at("kept"), ...rarely("kept")]);
    const leader = await replicas.leader();
    const page = await open("schedules", { origin: leader.url });
    await page.getByText(/Live from [abc]/).waitFor();
    await page.getByRole("link", { name: "Consensus" }).click();
    await page.getByText(/^3 of 3 coordinators/).waitFor();
    await replicas.kill(leader);
    // This view is opened while no coordinator leads.
    await page.getByRole("link", { name: "Schedules" }).click();
    await page.getByText(new RegExp(`Live from [^${leader.id}]`)).waitFor();
    const row = page.getByRole("row", { name: /kept/ });
    // On a busy machine the leader may change again, and a request is then refused.
    const pauses = async (): Promise<boolean> => {
      await button(row, "Pause")
        .click({ timeout: 1_000 })
        .catch(() => undefined);
      return await row.getByText("paused").isVisible();
    };
    await expect.poll(pauses, { ...patient, interval: 2_500 }).toBe(true);
    expect((await replicas.run(["schedules"])).stdout).toContain("paused by admin");
  });
});

/** Clicks Pause, and again once it has turned into Resume. The clicks are 250 ms apart by their time stamps, however busy the machine is. */
async function expectPausedByTwoClicks(page: Page): Promise<void> {
  const posts: string[] = [];
  page.on(
    "request",
    (request) => request.method() === "POST" && posts.push(request.url().split("/").at(-1)!),
  );
  const devTools = await page.context().newCDPSession(page);
  const startS = Date.now() / 1_000;
  for (const [n, name] of ["Pause", "Resume"].entries()) {
    await button(page, name).click({ trial: true });
    const { x, y } = (await button(page, name).boundingBox())!;
    for (const type of ["mousePressed", "mouseReleased"] as const)
      await devTools.send("Input.dispatchMouseEvent", {
        type,
        x: x + 9,
        y: y + 9,
        button: "left",
        clickCount: 1,
        timestamp: startS + n / 4,
      });
  }
  await button(page, "Resume").click({ trial: true });
  expect(posts).toEqual(["pause"]);
}
