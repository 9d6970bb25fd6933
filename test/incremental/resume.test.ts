/** Which finished steps `resume` runs again after an edit, when no `--from` says so. */
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { resumeJob, submitJob } from "fanfold";
import { expect, it, onTestFinished } from "vitest";
import { bytesOf, Project, sharedCluster } from "./project.js";

const cluster = sharedCluster();

/** Its last step fails until `resume` has fixed it. */
async function failedJob(first: string, top = "") {
  const job = `
    import { count, definePipeline, textLines } from "fanfold";
    ${top}
    export default definePipeline({
      name: "job",
      inputs: { words: textLines() },
      plan: ({ words }) => ({ rows: ${first}.keyBy((word) => word).reduce("last", count()).map(([word]) => word.a.b) }),
    });`;
  const project = new Project({ "job.ts": job, "in/a": "x\n" });
  const { coordinators, token } = cluster().target;
  const [module, target] = [project.at("job.ts"), { coordinators, token }];
  const run = await submitJob(module, {
    ...target,
    inputs: project.at("in"),
    out: project.at("out"),
    reducers: 1,
    maxAttempts: 1,
    ignoreWarnings: ["NOT_DETERMINISTIC"],
  });
  await expect(run.result()).rejects.toMatchObject({ code: "USER_CODE_FAILED" });
  project.edit("job.ts", "word.a.b", "word");
  const warnings: string[] = [];
  const note = ({ message }: Error): number => warnings.push(message);
  process.on("warning", note);
  onTestFinished(() => void process.off("warning", note));
  const resume = async (options = {}): Promise<readonly unknown[]> => {
    await (await resumeJob(run.id, { ...target, module, ...options })).result();
    return [JSON.parse(Object.values(bytesOf(project.at("out"))).join("")), warnings.join()];
  };
  return { project, resume };
}

const marked = 'words.map((word) => word + "-old")';

it.each([
  ["changed", "-new", "x-new"],
  ["not changed", "-old", "x-old"],
])("runs a step only if its code is known to differ: %s", async (_, mark, row) => {
  const { project, resume } = await failedJob(marked);
  project.edit("job.ts", "-old", mark);
  expect(await resume()).toEqual([row, ""]);
});

it.each([
  ["an object that cannot be read", "const kept = new Intl.Collator();"],
  ["the time of loading", "const kept = Date.now();"],
])("keeps a step that captures %s only if that is confirmed", async (_, top) => {
  const { project, resume } = await failedJob('words.map((word) => kept && word + "-old")', top);
  project.edit("job.ts", "-old", "-new");
  await expect(resume()).rejects.toThrow(/may have changed.*--from "words"/);
  expect(await resume({ ignoreWarnings: ["NOT_DETERMINISTIC", "RESULT_STALE"] })).toEqual(["x-old", ""]);
});

it("repeats no call of an async step, whatever has changed before it", async () => {
  let calls = 0;
  const server = createServer((request, response) => response.end(`${request.url} ${++calls}`));
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => void server.close().closeAllConnections());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  const { project, resume } = await failedJob(
    `${marked}.mapAsync("ask", async (word) => (await fetch("${url}" + word)).text())`,
  );
  project.edit("job.ts", '"-old")', '"-new").filter(Boolean)');
  await expect(resume()).rejects.toMatchObject({ code: "PLAN_DIFFERS" });
  project.edit("job.ts", ".filter(Boolean)", "");
  project.edit("job.ts", "+ word))", "+ String(word)))");
  await expect(resume()).rejects.toThrow(/"words", "ask".*async calls/);
  expect(await resume({ ignoreWarnings: ["RESULT_STALE"] })).toEqual(["/x-old 1", ""]);
  expect(calls).toBe(1);
});
