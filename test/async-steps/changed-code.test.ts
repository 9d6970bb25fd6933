/** A cached step stops if its code or a value that it reads has changed, and at no other edit. Each run is a process of its own. */
import { execFile } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import { fanfold, tempFolder } from "../harness/fanfold-process.js";

const files = {
  "node_modules/client/package.json": '{ "name": "client", "type": "module", "exports": "./index.js" }',
  "node_modules/client/index.js": `const release = "1.0";
export class Client { constructor(options) { this.options = options; this.made = Math.random(); } send(text) { return text; } }
export const clean = (text) => release && text.trim();`,
  "prompts.mjs": `export const style = "briefly";\nexport const unused = "nothing";\nexport const framed = (text) => "<" + text + ">";`,
  "chain.mjs": `import { appendFileSync } from "node:fs";
import { Client, clean } from "client";
import { from } from "fanfold";
import { framed, style } from "./prompts.mjs";
const prompt = "Summarize";
const settings = { model: "small", day: "Monday", limits: { words: 10 }, calls: 0 };
const examples = [{ text: "cat" }];
const authorization = "Bearer " + process.env.SERVICE_KEY;
const client = new Client({ retries: 1 });
class Asker { constructor(tone) { this.tone = tone; this.asked = Math.random(); } ask(text) { this.asked++; return this.tone + text; } }
const asker = new Asker("kind");
const seen = [Math.random()];
let count = Math.random();
export default from(["tea"]).mapAsync("ask", async (text) => {
  appendFileSync("calls", "x");
  count += 1;
  settings.calls++;
  seen.push(text === undefined ? "no" + " text" : text);
  const { words } = settings.limits;
  const asked = [prompt, style, settings.model, words, examples.map((each) => each.text), framed(text), process.env.LANGUAGE];
  return { answer: authorization && client.send(clean(asker.ask(asked.join(" ")))) };
}, { cache: { version: "1" } });`,
  "script.mjs": 'import chain from "./chain.mjs";\nconsole.log((await chain.toArray())[0].answer);',
};

function project() {
  const cwd = tempFolder();
  const env = { SERVICE_KEY: "the-first-key", LANGUAGE: "English" };
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(cwd, name)), { recursive: true });
    writeFileSync(join(cwd, name), text);
  }
  symlinkSync(fileURLToPath(new URL("../..", import.meta.url)), join(cwd, "node_modules", "fanfold"));
  return {
    cwd,
    calls: () => (existsSync(join(cwd, "calls")) ? readFileSync(join(cwd, "calls"), "utf8").length : 0),
    edit(before: string, after: string) {
      for (const [name, value] of Object.entries(env))
        if (value === before) Object.assign(env, { [name]: after });
      for (const name of Object.keys(files))
        writeFileSync(join(cwd, name), readFileSync(join(cwd, name), "utf8").replaceAll(before, after));
    },
    script: () =>
      promisify(execFile)(process.execPath, ["script.mjs"], { cwd, env: { ...process.env, ...env } }).then(
        ({ stdout, stderr }) => stdout + stderr,
        ({ stderr }) => String(stderr),
      ),
    job: () =>
      fanfold(
        [
          "run",
          "chain.mjs",
          "--out",
          "out",
          "--force",
          "--quiet",
          "--workers",
          "1",
          "--ignore-warning",
          "OUTER_STATE",
        ],
        { cwd, env },
      ),
  };
}

const answer = "kindSummarize briefly small 10 cat <tea> English\n";
const stop = /The code of "ask", or a value that it reads \(.*prompt.*\), has changed/;

it("stops before any call at each edit that may change the answers", async () => {
  const { script, edit, calls } = project();
  expect(await script()).toBe(answer);
  for (const [before, after] of [
    ["Summarize", "Translate"],
    ["briefly", "at length"],
    ['"small"', '"large"'],
    ["words: 10", "words: 20"],
    ['"cat"', '"dog"'],
    ['"<" +', '"[" +'],
    ['"kind"', '"rude"'],
    ["this.tone + text", "text + this.tone"],
  ] as const) {
    edit(before, after);
    expect(await script(), after).toMatch(stop);
    edit(after, before);
  }
  edit("English", "German");
  expect(await script()).toMatch(stop);
  expect(calls()).toBe(1);
});

it("goes on after other edits, with another key, and as a job", async () => {
  const { script, job, edit, calls } = project();
  await script();
  expect(await job()).toMatchObject({ exitCode: 0, stderr: "" });
  edit("Monday", "Tuesday");
  edit("nothing", "something");
  edit("the-first-key", "the-second-key");
  edit('"1.0"', '"2.0"');
  edit("retries: 1", "retries: 5");
  edit("examples", "samples");
  edit("  count += 1;", "  // Counts the calls.\n  count  +=  1;");
  expect(await script()).toBe(answer);
  expect(await job()).toMatchObject({ exitCode: 0, stderr: "" });
  expect(calls()).toBe(1);
});

it("sees a value in each of the places where programs keep one", async () => {
  const { cwd, script } = project();
  const places = [
    'class Base { ask() { return "VALUE"; } }\nclass Own extends Base {}\nconst own = new Own(), read = () => own.ask();',
    'class Own { #prompt; #calls = Math.random(); constructor(p) { this.#prompt = p; } ask() { this.#calls++; return this.#prompt; } }\nconst own = new Own("VALUE"), read = () => own.ask();',
    'class Own { static prompt; }\nOwn.prompt = "VALUE";\nconst read = () => Own.prompt;',
    'const own = { get prompt() { return "VALUE"; } }, read = () => own.prompt;',
    'process.env.MAX_TOKENS = "VALUE";\nconst { env } = process, read = () => env.MAX_TOKENS;',
    'process.env.MODEL = "VALUE";\nconst need = (name) => process.env[name], read = () => need("MODEL");',
    'const query = new URLSearchParams({ q: "VALUE" }), read = () => query.get("q");',
    'const headers = new Headers({ q: "VALUE", authorization: String(Math.random()) }), read = () => headers.get("q");',
    'const read = promisify((done) => done(null, "VALUE"));',
    'globalThis.prompt = "VALUE";\nconst apiKey = Math.random(), read = () => apiKey && globalThis.prompt;',
  ];
  const run = (value: string) => {
    const blocks = places.map(
      (code, n) => `{ ${code.replace("VALUE", value)}
console.log(String(await from([1]).mapAsync("step${n}", async () => read(), { cache: { version: "1" } }).toArray().catch(({ code }) => code))); }`,
    );
    writeFileSync(
      join(cwd, "script.mjs"),
      ['import { promisify } from "node:util";', 'import { from } from "fanfold";', ...blocks].join("\n"),
    );
    return script();
  };
  for (const _again of [1, 2]) expect(await run("old")).toBe("old\n".repeat(places.length));
  expect(await run("new")).toBe("DOUBTFUL_RESULT\n".repeat(places.length));
});

it("goes on with a new version, or with the stored results once they are confirmed", async () => {
  const { script, job, edit, calls } = project();
  await script();
  edit("Summarize", "Sum up");
  const { exitCode, stderr } = await job();
  expect([exitCode, stderr]).toEqual([1, expect.stringMatching(stop)]);
  edit('cache: { version: "1" }', /cache: \{.*\}/.exec(stderr)![0]);
  expect([await script(), calls()]).toEqual([answer, 1]);
  edit("Sum up", "Translate");
  expect(await script()).toMatch(stop);
  edit('version: "1"', 'version: "2"');
  expect([await script(), calls()]).toEqual([answer.replace("Summarize", "Translate"), 2]);
});

it("takes the results of a release without fingerprints, and notices the next edit", async () => {
  const { cwd, script, edit, calls } = project();
  await script();
  const folder = join(cwd, ".fanfold-cache", readdirSync(join(cwd, ".fanfold-cache"))[0]!);
  const journal = readdirSync(folder).find((name) => name.endsWith(".journal"))!;
  renameSync(join(folder, journal), join(folder, journal.replace(/^((?:\w+-){4}\w{8})\w{8}/, "$1")));
  expect([await script(), calls()]).toEqual([answer, 1]);
  edit("Summarize", "Translate");
  expect(await script()).toMatch(stop);
});

it("lets a function be corrected that has given no result yet", async () => {
  const { script, edit } = project();
  edit('{ cache: { version: "1" } }', '{ cache: { version: "1" }, onError: () => ({ answer: "failed" }) }');
  edit("client.send", "client.sned");
  expect(await script()).toMatch(/^failed/);
  edit("client.sned", "client.send");
  expect(await script()).toBe(answer);
});
