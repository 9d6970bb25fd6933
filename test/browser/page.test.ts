/** The page in a real browser, on real coordinators and workers. */
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { FanfoldProcess, fanfold, jobs, startWorker, tempFolder, token } from "../harness/fanfold-process.js";
import { Replicas } from "../harness/replicas.js";
import { expectAccessible } from "./accessibility.js";
import { chromiumPath, launch } from "./chromium.js";
import { madeUpAttempts, madeUpJob } from "./made-up-job.js";

let browser: Browser;

beforeAll(async () => {
  if (chromiumPath !== undefined) browser = await launch();
});

afterAll(() => browser?.close());

interface OpenPage {
  readonly page: Page;
  /** What the browser complained of: broken rules of the content security policy, errors of the code. */
  readonly complaints: string[];
  readonly hosts: Set<string>;
}

async function openPage(url: string): Promise<OpenPage> {
  const page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
  page.setDefaultTimeout(waitMsMax);
  const complaints: string[] = [];
  const hosts = new Set<string>();
  page.on("pageerror", (error) => complaints.push(error.message));
  page.on("console", (message) => {
    // A coordinator that was killed is complained of by the browser itself.
    if (message.type() === "error" && !/net::ERR|Failed to load resource/.test(message.text()))
      complaints.push(message.text());
  });
  page.on("request", (request) => hosts.add(new URL(request.url()).hostname));
  await page.goto(url);
  await page.getByLabel("The cluster's token").fill(token);
  await page.getByRole("button", { name: "Open" }).click();
  await page.getByRole("heading", { name: "Overview" }).waitFor();
  return { page, complaints, hosts };
}

/** Other tests run beside this one, and a leader has to be found under their load. */
const waitMsMax = 150_000;

const pageOf = (url: string): string => url.replace("ws", "http");

describe.skipIf(chromiumPath === undefined)("the page", { timeout: 180_000 }, () => {
  it("follows a job from submit to end, though the coordinator that served it is killed", async () => {
    const dir = tempFolder();
    const replicas = await Replicas.start(dir);
    // The job waits there until it has been looked at, however long that takes.
    const gate = join(dir, "gate");
    process.env["GATE"] = gate;
    await startWorker("w1", replicas.urls, join(dir, "w1"), ["--slots", "2", "--pass-env", "GATE"]);
    delete process.env["GATE"];
    const leader = await replicas.leader();
    const { page, complaints, hosts } = await openPage(pageOf(leader.url));
    // On a busy machine another may lead by now.
    const isLive = async (): Promise<boolean> =>
      page.getByText(`Live from ${(await replicas.leader()).id}`).isVisible();
    await expect.poll(isLive, { timeout: waitMsMax }).toBe(true);

    const input = join(dir, "input.txt");
    writeFileSync(input, "word\n".repeat(80));
    const file = join(jobs, "limping.ts");
    const args = ["--out", join(dir, "out"), "--split-size", "16", "--coordinators", replicas.urls];
    const submit = new FanfoldProcess(["submit", file, input, ...args]);
    // It appears by itself.
    await page.getByRole("link", { name: /limping/ }).click();
    await page.getByRole("heading", { name: /limping running/ }).waitFor();
    await page.getByRole("heading", { name: "Status" }).waitFor();
    await page.getByText(/map tasks wait: no free slot: 2 of 2 busy/).waitFor();
    await page.getByRole("link", { name: "Task stream" }).click();
    await page.getByText(/^[2-9]\d* attempts/).waitFor();
    await expectAccessible(page);
    const address = page.url();

    await replicas.kill(leader);
    await page.getByText(/Live from [abc]/).waitFor();
    writeFileSync(gate, "");
    await page.getByRole("heading", { name: /limping succeeded/ }).waitFor();
    expect((await submit.finished).exitCode).toBe(0);
    // The very page that was opened, at the address that it was at: no reload.
    expect(page.url()).toBe(address);

    await page.getByRole("link", { name: "Summary" }).click();
    await page.getByRole("cell", { name: "part-00000.tsv" }).waitFor();
    await expectAccessible(page);
    await page.getByRole("link", { name: "reduce", exact: true }).click();
    await page.getByRole("heading", { name: "Stage 1: reduce" }).waitFor();
    const byWorker = page.getByRole("table", { name: "Attempts by worker" });
    await byWorker.getByRole("cell", { name: /^w1-/ }).waitFor();
    await expectAccessible(page);
    await page.getByRole("link", { name: "Shuffle" }).click();
    await page.getByRole("table", { name: "Bytes by worker and partition" }).waitFor();
    await page.getByRole("link", { name: "Consensus" }).click();
    await page
      .getByText("2 of 3 coordinators can be reached: one more failure would lose the majority.")
      .waitFor();
    await page.getByRole("cell", { name: "unreachable" }).waitFor();
    await expectAccessible(page);
    await page.getByRole("button", { name: "Dark" }).click();
    await expectAccessible(page);
    await page.getByRole("link", { name: "Workers" }).click();
    await page.getByRole("link", { name: /^w1-/ }).click();
    await page.getByText(/^worker is up/).waitFor();
    await expectAccessible(page);
    // On a telephone, what a row says last is still in sight, and a table is still one to those who hear it.
    await page.setViewportSize({ width: 390, height: 800 });
    await page.getByRole("link", { name: "Overview" }).click();
    const told = page.getByRole("row").filter({ hasText: "the job has succeeded" }).getByRole("cell").last();
    const box = await told.boundingBox();
    expect((box?.x ?? 390) + (box?.width ?? 0)).toBeLessThanOrEqual(390);
    await expectAccessible(page);
    expect(complaints).toEqual([]);
    expect([...hosts]).toEqual(["127.0.0.1"]);
    // The token is in no address, and in no storage but this tab's own.
    expect(
      await page.evaluate("JSON.stringify([location.href, document.cookie, localStorage])"),
    ).not.toContain(token);
    await page.close();
  });

  it("shows a failed job's error first, with the user's own file and line; and saves it as a file", async () => {
    const dir = tempFolder();
    const replicas = await Replicas.start(dir, 1);
    await startWorker("w1", replicas.urls, join(dir, "w1"), ["--slots", "1"]);
    const input = join(dir, "input.txt");
    writeFileSync(input, "fine\npoison\n");
    const cluster = ["--coordinators", replicas.urls];
    const out = ["--out", join(dir, "out"), "--max-attempts", "2", "--json"];
    const { exitCode } = await fanfold(["submit", join(jobs, "throws.ts"), input, ...out, ...cluster]);
    expect(exitCode).toBe(1);

    const { page, complaints } = await openPage(pageOf(replicas.all[0]?.url ?? ""));
    await page
      .getByRole("link", { name: /throws/ })
      .first()
      .click();
    await expectError(page);
    // By keyboard alone: the first stop leads past the navigation.
    await page.locator("body").press("Tab");
    await page.getByRole("button", { name: "Skip to content" }).press("Enter");
    expect(await page.locator("main").evaluate((main) => document.activeElement === main)).toBe(true);
    const jobId = page.url().split("/").at(-1) ?? "";
    await page.getByRole("button", { name: "Retry" }).click();
    await page.waitForURL((url) => url.hash.startsWith("#/jobs/") && !url.hash.endsWith(jobId));
    await page.getByRole("heading", { name: /throws failed/ }).waitFor();
    await expectError(page);
    expect(complaints).toEqual([]);
    await page.close();

    const report = join(dir, "report.html");
    expect((await fanfold(["report", jobId, "--out", report, ...cluster])).exitCode).toBe(0);
    const saved = await browser.newPage();
    saved.setDefaultTimeout(waitMsMax);
    const asked: string[] = [];
    const complained: string[] = [];
    saved.on("request", (request) => asked.push(request.url()));
    saved.on("console", (message) => complained.push(message.text()));
    saved.on("pageerror", (error) => complained.push(error.message));
    await saved.goto(`file://${report}`);
    await expectError(saved);
    await saved.getByRole("link", { name: "Task stream" }).click();
    await saved.getByText(/^2 attempts/).waitFor();
    await saved.getByRole("link", { name: "Events" }).click();
    await saved.getByRole("cell", { name: "job failed" }).waitFor();
    expect(asked.filter((url) => !url.startsWith("file:") && !url.startsWith("data:"))).toEqual([]);
    expect(complained).toEqual([]);
    await saved.close();
  });

  it("is served over TLS by an authority of one's own, and offers a read-only token nothing that it may not do", {
    tags: "breadth",
  }, async () => {
    const dir = tempFolder();
    const certs = join(dir, "certs");
    expect((await fanfold(["certs", "create", "a", "w1", "--secret", "--dir", certs])).exitCode).toBe(0);
    const secret = ["--token-file", join(certs, "secret"), "--tls-ca", join(certs, "ca.pem")];
    const own = (name: string): string[] => [
      ...["--tls-cert", join(certs, `${name}.pem`), "--tls-key", join(certs, `${name}-key.pem`)],
      ...["--data-dir", join(dir, name), "--listen", "127.0.0.1:0", ...secret],
    ];
    const env = { FANFOLD_TOKEN: "" };
    const coordinator = new FanfoldProcess(["coordinator", "--id", "a", ...own("a")], { env });
    const [, url = ""] = await coordinator.printed(/"url":"(wss:[^"]+)"/);
    const worker = ["worker", "--name", "w1", "--slots", "1", "--coordinators", url, ...own("w1")];
    await new FanfoldProcess(worker, { env }).printed(/worker is up/);
    const create = ["token", "create", "--role", "read-only", "--token-file", join(certs, "secret")];
    const readOnly = (await fanfold(create)).stdout.trim();
    const input = join(dir, "in.txt");
    writeFileSync(input, "a b c\n".repeat(50));
    const submit = ["submit", join(jobs, "waits.ts"), input, "--out", join(dir, "out"), "--detach", "--json"];
    const submitted = await fanfold([...submit, "--coordinators", url, ...secret], { env });
    expect(submitted.exitCode, submitted.stderr).toBe(0);
    const { id } = JSON.parse(submitted.stdout) as { id: string };

    // The authority is trusted as a browser's user would have it trusted: here, by leave to go on.
    const context = await browser.newContext({ ignoreHTTPSErrors: true });
    const page = await context.newPage();
    page.setDefaultTimeout(waitMsMax);
    await page.goto(`${url.replace("wss", "https")}/#/jobs/${id}`);
    expect(page.url()).toMatch(/^https:/);
    await page.getByLabel("The cluster's token").fill(readOnly);
    await page.getByRole("button", { name: "Open" }).click();
    await page.getByText("Your token is read-only, so you cannot change jobs.").waitFor();
    await page.getByText("Live from a").waitFor();
    expect(await page.getByRole("button", { name: /Cancel|Pause/ }).count()).toBe(0);
    await page.getByText("A read-only token cannot see parameters.").waitFor();
    await page.getByRole("link", { name: "Profile" }).click();
    await page.getByText("A read-only token cannot take profiles.").waitFor();
    await page.evaluate("sessionStorage.clear()");
    await page.reload();
    await page.getByLabel("The cluster's token").fill(readFileSync(join(certs, "secret"), "utf8").trim());
    await page.getByRole("button", { name: "Open" }).click();
    await page.getByRole("link", { name: "Consensus" }).click();
    await page.getByRole("link", { name: "a", exact: true }).click();
    await page.getByText(/^coordinator is listening/).waitFor();
    await page.getByRole("link", { name: "Workers" }).click();
    await page.getByRole("link", { name: /^w1-/ }).click();
    await page.getByText(/^worker is up/).waitFor();
    await page.evaluate(`location.hash = "#/jobs/${id}"`);
    await page.getByRole("button", { name: "Cancel…" }).click();
    await page.getByRole("button", { name: /Cancel this job/ }).click();
    await page.getByRole("heading", { name: /cancelled/ }).waitFor();
    await context.close();
  });

  it("shows a loop in its round, the job's parameters, and the flame graph of a task that never yields", {
    tags: "breadth",
  }, async () => {
    const dir = tempFolder();
    const replicas = await Replicas.start(dir, 1);
    await startWorker("w1", replicas.urls, join(dir, "w1"), ["--slots", "1"]);
    const [input, gate] = [join(dir, "input.txt"), join(dir, "gate")];
    writeFileSync(input, "a\n");
    const markup = "<img src=x onerror=alert(1)>";
    const params = [`gate=${gate}`, `note=${markup}`, "apiKey=s3cr3t"].flatMap((each) => ["--set", each]);
    const args = ["--out", join(dir, "out"), "--reducers", "1", "--coordinators", replicas.urls, ...params];
    const submit = new FanfoldProcess(["submit", join(jobs, "spinning-loop.ts"), input, ...args]);
    const { page, complaints } = await openPage(pageOf(replicas.urls));
    await page.getByRole("link", { name: /spinning-loop/ }).click();
    const loop = page.getByRole("region", { name: "Loop grow" });
    await loop.getByText("round 4 of 25", { exact: true }).waitFor();
    await page.getByText("Rounds of grow (round 4 of 25)").click();
    const rounds = page.getByRole("table", { name: "Rounds of grow" }).locator("td[data-name=Round]");
    expect(await rounds.allTextContents()).toEqual(["4", "3", "2", "1"]);
    const steps = page.getByRole("table", { name: "Steps" }).getByRole("link");
    expect(await steps.allTextContents()).toEqual(["lines", "grow/<b>add", "grow/largest", "grow/done"]);
    const parameters = page.getByRole("region", { name: "Parameters" });
    await parameters.getByText(markup).waitFor();
    expect(await parameters.textContent()).toContain("apiKey(hidden)");
    await page.getByText(/owner admin/).waitFor();
    await expectAccessible(page);

    await page.getByRole("link", { name: "Profile" }).click();
    await page.getByLabel("Duration").selectOption("1 s");
    // The page shows a round before its task runs.
    await expect.poll(() => existsSync(`${gate}.reached`), { timeout: waitMsMax }).toBe(true);
    await page.getByRole("button", { name: "Take profile" }).click();
    const flame = page.getByRole("region", { name: "Flame graph" });
    const outcome = flame.or(page.getByRole("alert")).or(page.getByText("before the first sample"));
    expect(await outcome.ariaSnapshot()).toContain('button "spinUntilOpen spin.ts:4"');
    await flame.getByRole("button", { name: "spinUntilOpen" }).click();
    await expectAccessible(page);
    const download = page.waitForEvent("download");
    await page.getByRole("button", { name: "Download .cpuprofile" }).click();
    expect(readFileSync(await (await download).path(), "utf8")).toContain('"functionName":"spinUntilOpen"');

    writeFileSync(gate, "");
    await page.getByRole("link", { name: "Summary" }).click();
    await loop.getByText("ended after round 5 of 25").waitFor();
    expect((await submit.finished).exitCode).toBe(0);
    await page.getByRole("link", { name: "Workers" }).click();
    const worker = page.getByRole("row", { name: /^w1-/ });
    await worker.getByText(`Node ${process.versions.node}`).waitFor();
    await worker.getByText(/^127\.0\.0\.1:\d+$/).waitFor();
    await worker
      .locator('[data-name="Disk free"]')
      .getByText(/^of [\d.]+ .iB$/)
      .waitFor();
    expect(complaints).toEqual([]);
    await page.close();
  });

  it("draws a broadcast join as a box at which the arrow from its table ends", {
    tags: "breadth",
  }, async () => {
    const dir = tempFolder();
    const replicas = await Replicas.start(dir, 1);
    await startWorker("w1", replicas.urls, join(dir, "w1"), ["--slots", "1"]);
    const [file, input] = [join(dir, "look-up.ts"), join(dir, "ids.csv")];
    writeFileSync(input, "id\n1\n");
    writeFileSync(
      file,
      `import { csv, definePipeline } from "fanfold";
      const ids = csv({ fields: { id: "int32" } });
      export default definePipeline({
        name: "look-up",
        inputs: { orders: ids, known: ids },
        plan: ({ orders, known }) => ({ found: orders.joinOn(known.broadcast(), "id") }),
      });`,
    );
    const args = ["--input", `orders=${input}`, "--input", `known=${input}`, "--out", join(dir, "out")];
    const { exitCode, stderr } = await fanfold(["submit", file, ...args, "--coordinators", replicas.urls]);
    expect(exitCode, stderr).toBe(0);
    const { page, complaints } = await openPage(pageOf(replicas.urls));
    await page.getByRole("link", { name: /look-up/ }).click();
    const box = page.locator(".step-box", { hasText: "orders" }).locator(".join-box");
    expect(await box.textContent()).toBe("join on id broadcast");
    const { y, height } = (await box.boundingBox())!;
    const arrowY = await page.evaluate<number>(`{
      const path = document.querySelector(".edge.side-value");
      path.getPointAtLength(path.getTotalLength()).matrixTransform(path.getScreenCTM()).y;
    }`);
    expect(Math.abs(arrowY - (y + height / 2))).toBeLessThan(height / 4);
    await expectAccessible(page);
    expect(complaints).toEqual([]);
    await page.close();
  });

  it("runs and pauses a schedule, shows what its second run reuses, and what a draining worker waits for", {
    tags: "breadth",
  }, async () => {
    const dir = tempFolder();
    const replicas = await Replicas.start(dir, 1);
    const worker = await startWorker("w1", replicas.urls, join(dir, "w1"), ["--slots", "1"]);
    const [input, out] = [join(dir, "<b>input.txt"), join(dir, "<i>out")];
    writeFileSync(input, "word\n");
    const schedule = [
      "--incremental",
      "--cron",
      "0 0 1 1 *",
      "--time-zone",
      "Europe/Berlin",
      "--name",
      "yearly",
    ];
    await replicas.run(["submit", join(jobs, "word-count.ts"), input, "--out", out, ...schedule]);
    const { page, complaints } = await openPage(pageOf(replicas.urls));
    await page.getByRole("link", { name: "Schedules" }).click();
    const row = page.getByRole("row", { name: /yearly/ });
    await row.getByText("Europe/Berlin").waitFor();
    await row.getByRole("button", { name: "Run now" }).click();
    const first = await row.getByRole("link", { name: "succeeded" }).getAttribute("title");
    await row.getByRole("button", { name: "Pause" }).click();
    await row.getByText("by admin", { exact: true }).waitFor();
    await expectAccessible(page);
    await row.getByRole("button", { name: "Run now" }).click();
    await row.locator(`a:not([title="${first}"])`).getByText("succeeded").click();
    await page.getByRole("table", { name: "Reuse" }).getByRole("cell", { name: "1 reused" }).waitFor();
    await page.getByText(out).first().waitFor();
    await expectAccessible(page);
    await page.getByRole("link", { name: "yearly" }).click();
    await page.getByRole("heading", { name: "Schedule yearly" }).waitFor();
    rmSync(input);
    await page.getByRole("button", { name: "Run now" }).click();
    await page
      .getByRole("table", { name: "Runs" })
      .getByRole("row", { name: /failed/ })
      .getByText(input)
      .waitFor();
    const bars = await page
      .getByRole("img", { name: /Durations/ })
      .locator("rect")
      .all();
    expect(await Promise.all(bars.map((bar) => bar.getAttribute("data-result")))).toEqual([
      "succeeded",
      "succeeded",
      "failed",
    ]);
    await expectAccessible(page);
    await replicas.run(["schedules", "run", "yearly", "--from", "2025-01-01", "--to", "2026-01-01", "--yes"]);
    await page.getByRole("figure", { name: "January 2025" }).getByTitle("2025-01-01: waiting").waitFor();
    await expectAccessible(page);
    await page.getByRole("button", { name: "Cancel backfill" }).click();
    await page.getByTitle("2025-01-01: missed").waitFor();
    writeFileSync(input, "word\n");

    const waiting = [
      "submit",
      join(jobs, "waits.ts"),
      input,
      "--out",
      join(dir, "waits"),
      "--coordinators",
      replicas.urls,
    ];
    await new FanfoldProcess(waiting).printed(/waiting .*word/);
    worker.child.kill("SIGTERM");
    await page.getByRole("link", { name: "Workers" }).click();
    await page.getByText("1 task to finish").waitFor();
    const box = await page
      .getByRole("row", { name: /draining/ })
      .getByRole("cell")
      .last()
      .boundingBox();
    expect(box!.x + box!.width).toBeLessThanOrEqual(1_280);
    expect(complaints).toEqual([]);
    await page.close();
  });

  it("draws a hundred thousand attempts", { tags: "breadth" }, async () => {
    const dir = tempFolder();
    const replicas = await Replicas.start(dir, 1);
    const { page } = await openPage(pageOf(replicas.all[0]?.url ?? ""));
    const [attempts, lanes] = [100_000, 64];
    await page.route(/\/v1\/jobs\/j1(\/attempts.*)?$/, (route) => {
      const isAttempts = route.request().url().includes("/attempts");
      return route.fulfill({ json: isAttempts ? madeUpAttempts(attempts, lanes) : madeUpJob(attempts) });
    });
    await page.evaluate("location.hash = '#/jobs/j1/stream'");
    const drawn = page.locator("output.drawn");
    await drawn.filter({ hasText: "100,000 attempts" }).waitFor();
    const frame = page.getByRole("group", { name: /Task stream of 100000 attempts/ });
    await frame.focus();
    const tookMs: number[] = [];
    for (const key of ["+", "+", "ArrowRight", "ArrowRight", "-", "+", "ArrowLeft", "-", "-", "0"]) {
      const frames = Number(await frame.getAttribute("data-frames"));
      await page.keyboard.press(key);
      await page.locator(`[data-frames="${frames + 1}"]`).waitFor();
      tookMs.push(Number(await frame.getAttribute("data-frame-ms")));
    }
    tookMs.sort((a, b) => a - b);
    console.info(`100,000 attempts: median frame ${tookMs[5]} ms, slowest ${tookMs.at(-1)} ms`);
    // No figure is a pass condition; that every frame was drawn is.
    expect(tookMs.every((ms) => ms > 0)).toBe(true);
    await page.close();
  });
});

async function expectError(page: Page): Promise<void> {
  const error = page.getByRole("region", { name: "Error" });
  await error.waitFor();
  const text = (await error.textContent()) ?? "";
  expect(text).toContain("USER_CODE_FAILED");
  expect(text).toContain("cannot digest this");
  expect(text).toMatch(/fanfold replay \w+ map\.0 --inspect-brk/);
  expect(await error.locator(".user-line").textContent()).toBe("throws.ts:7");
  const heading = page.locator("main h2").first();
  expect(await heading.textContent()).toContain("USER_CODE_FAILED");
}
