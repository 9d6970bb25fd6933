/**
 * `pnpm screenshots [DIR] [--tpch DATA] [--only SCENES] [--docs]` starts a cluster, runs jobs on it, and saves every view
 * at 1440 and 390 pixels, light and dark, in `DIR` (default `.fanfold/screenshots`). It uses `CHROMIUM`, or `chromium`
 * on the path. `--tpch` names TPC-H tables as Parquet files, `--only` takes names of scenes separated by commas, and
 * `--docs` also replaces the images in `docs/images`.
 */
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import type { JobSummary } from "fanfold";
import { type Browser, chromium, type Page } from "playwright-core";
import { DemoCluster, root, token } from "./demo-cluster.js";
import { DemoJobs } from "./demo-jobs.js";

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: { docs: { type: "boolean" }, tpch: { type: "string" }, only: { type: "string" } },
});
const outDir: string = positionals[0] ?? join(root, ".fanfold/screenshots");
/** The views that the documentation shows, and the height at which each is cut. */
const docsHeights: Readonly<Record<string, number>> = {
  q9: 860,
  "q9-stream": 620,
  "loop-running": 604,
  profile: 720,
  failed: 640,
};
const widths = [1440, 390] as const;
const height = 860;

async function openPage(browser: Browser, origin: string): Promise<Page> {
  const page = await browser.newPage({ viewport: { width: widths[0], height }, colorScheme: "light" });
  page.on("pageerror", (error) => console.error(`error in the page: ${error.stack}`));
  page.on("console", (message) => {
    if (message.type() === "error") console.error(`error in the page: ${message.text()}`);
  });
  await page.goto(origin);
  await page.screenshot({ path: join(outDir, "sign-in.png") });
  await page.getByLabel("The cluster's token").fill(token);
  await page.getByRole("button", { name: "Open" }).click();
  await page.getByRole("heading", { name: "Overview" }).waitFor();
  return page;
}

/** Saves a view in both widths and themes. */
async function shoot(page: Page, name: string, hash: string): Promise<void> {
  await page.goto(new URL(hash, page.url()).href);
  await page.locator("h1").first().waitFor();
  await page.locator("[aria-busy=true]").first().waitFor({ state: "detached" });
  for (const theme of ["light", "dark"]) {
    for (const width of widths) {
      await page.setViewportSize({ width, height });
      // The pointer would highlight whatever has moved to the place of the last click.
      await page.mouse.move(0, 0);
      // Charts are drawn in the frames after their data or size has changed.
      await page.waitForTimeout(400);
      if (await page.evaluate("document.documentElement.scrollWidth > innerWidth"))
        console.error(`${name} is wider than ${width} pixels`);
      await page.screenshot({ path: join(outDir, `${name}-${width}-${theme}.png`), fullPage: true });
      const docsHeight =
        options.docs && theme === "light" && width === widths[0] ? docsHeights[name] : undefined;
      if (docsHeight === undefined) continue;
      await page.setViewportSize({ width, height: docsHeight });
      await page.screenshot({ path: join(root, "docs/images", `page-${name}.png`) });
    }
    await page.getByRole("button", { name: / theme$/ }).click();
  }
  await page.setViewportSize({ width: widths[0], height });
}

const hasEnded = ({ times }: JobSummary): boolean => times.finishedMs !== null;

function scenesOf(page: Page, cluster: DemoCluster, dir: string): Record<string, () => Promise<void>> {
  const jobs = new DemoJobs(cluster, dir);
  const shootJob = async (name: string, id: string, parts: readonly string[]): Promise<void> => {
    await shoot(page, name, `#/jobs/${id}`);
    for (const part of parts) await shoot(page, `${name}-${part.replace("/", "-")}`, `#/jobs/${id}/${part}`);
  };
  return {
    empty: () => shoot(page, "empty", "#/"),
    q9: async () => shootJob("q9", await cluster.until(await jobs.tpch(options.tpch), hasEnded), ["stream"]),
    loop: async () => {
      const hold = join(dir, "hold");
      writeFileSync(hold, "");
      const id = await cluster.until(await jobs.loop(hold), ({ stages }) =>
        stages.some(({ name, done }) => name?.endsWith("#4") && done > 2),
      );
      await shootJob("loop-running", id, ["stream"]);
      rmSync(hold);
      await shootJob("loop", await cluster.until(id, hasEnded), ["stream", "shuffle"]);
    },
    profile: async () => {
      const id = await jobs.busy();
      await page.goto(new URL(`#/jobs/${id}/profile`, page.url()).href);
      await cluster.until(id, ({ stages }) => (stages[0]?.running ?? 0) > 0);
      await page.getByRole("button", { name: "Take profile" }).click();
      await page.getByRole("heading", { name: "Flame graph" }).waitFor();
      await shoot(page, "profile", `#/jobs/${id}/profile`);
      await cluster.cancel(id);
    },
    failed: async () => shootJob("failed", await cluster.until(await jobs.failing(), hasEnded), []),
    job: async () =>
      shootJob("job", await cluster.until(await jobs.skewed(), hasEnded), [
        "stream",
        "stages/1",
        "shuffle",
        "logs",
      ]),
    async: async () => {
      const id = await cluster.until(await jobs.asyncStep(), ({ stages }) =>
        stages.some(({ calls }) => (calls?.called ?? 0) > 150),
      );
      await shootJob("async", id, ["stream"]);
    },
    cluster: async () => {
      await shoot(page, "overview", "#/");
      for (const view of ["jobs", "workers", "consensus", "events"]) await shoot(page, view, `#/${view}`);
    },
  };
}

const dir = mkdtempSync(join(tmpdir(), "fanfold-demo-"));
const cluster = new DemoCluster(dir);
mkdirSync(outDir, { recursive: true });
const executablePath =
  process.env["CHROMIUM"] ?? execFileSync("which", ["chromium"], { encoding: "utf8" }).trim();
const browser = await chromium.launch({ executablePath, args: ["--no-sandbox", "--disable-gpu"] });
try {
  await cluster.start();
  const page = await openPage(browser, cluster.origin);
  for (const [name, scene] of Object.entries(scenesOf(page, cluster, dir)))
    if (options.only?.split(",").includes(name) ?? true) await scene();
  console.log(`The screenshots are in ${outDir}`);
} finally {
  await browser.close();
  await cluster.close();
  rmSync(dir, { recursive: true, force: true, maxRetries: 3 });
}
