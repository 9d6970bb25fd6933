/** Python and its modules, as judges of what Fanfold reads and writes. `.ci/install` installs them, and `.ci/environment` names the program. */
import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { env } from "node:process";
import { createInterface } from "node:readline";
import { afterAll } from "vitest";
import { oncePerRun } from "../../../test/harness/once-per-run.js";
import { notTested } from "../../../test/oracles.js";

const program: string = env["FANFOLD_PYTHON"] ?? "python3";

/** Whether Python has all of these modules. If not, says loudly that `what` is not tested. */
export function hasPython(modules: readonly string[], what: string): boolean {
  const isThere = ["sys", ...modules].every(hasModule);
  if (!isThere) {
    const install = `python3 -m venv …, pip install ${modules.join(" ")}, and FANFOLD_PYTHON=…/bin/python3`;
    notTested(`${what}: ${program} lacks ${modules.join(", ")} (${install})`);
  }
  return isThere;
}

/** It does not import the module, which takes up to a second. */
function hasModule(name: string): boolean {
  const code = `import importlib.util; assert importlib.util.find_spec("${name}")`;
  const probe = (path: string) => writeFileSync(path, String(spawnSync(program, ["-c", code]).status));
  return readFileSync(oncePerRun(`python-${name}`, probe), "utf8") === "0";
}

/** Asks a function `answer(request)` of a Python program. The process starts with the first question, and ends with the tests. */
export function pythonAnswers<Request, Answer>(source: string): (request: Request) => Promise<Answer> {
  const loop = `
import json, sys
for line in sys.stdin:
    try:
        reply = {"answer": answer(json.loads(line))}
    except Exception as error:
        reply = {"error": repr(error)}
    print(json.dumps(reply), flush=True)`;
  let child: ChildProcess | undefined;
  let replies: AsyncIterator<string> | undefined;
  afterAll(async () => {
    child?.stdin?.end();
    if (child !== undefined && child.exitCode === null) await once(child, "exit");
  });
  return async (request) => {
    child ??= spawn(program, ["-c", source + loop], { stdio: ["pipe", "pipe", "inherit"] });
    replies ??= createInterface({ input: child.stdout! })[Symbol.asyncIterator]();
    child.stdin!.write(`${JSON.stringify(request)}\n`);
    const { value, done } = await replies.next();
    if (done === true) throw new Error(`${program} has ended`);
    const reply = JSON.parse(value) as { readonly answer: Answer; readonly error?: string };
    if (reply.error !== undefined) throw new Error(reply.error);
    return reply.answer;
  };
}
