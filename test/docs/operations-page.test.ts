/** Runs the commands of `docs/operations.md` in their order, with a port on loopback and a folder for each machine. */
import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { freePorts } from "../../scripts/free-ports.js";
import { FanfoldProcess, fanfold, startWorker, tempFolder } from "../harness/fanfold-process.js";

const page = readFileSync(new URL("../../docs/operations.md", import.meta.url), "utf8");
const lines = [...page.matchAll(/```sh\n([^`]*)```/g)].flatMap(([, block = ""]) =>
  block.trimEnd().split("\n"),
);

it("grows, shrinks, backs up, recovers, restores and checks a cluster, and its worker follows", async () => {
  const dir = tempFolder();
  mkdirSync(join(dir, "data"));
  const ports = await freePorts(4);
  const env: NodeJS.ProcessEnv = { XDG_STATE_HOME: dir };
  const coordinators: FanfoldProcess[] = [];
  let worker: FanfoldProcess | undefined;
  for (const line of lines) {
    const [command = "", comment = ""] = line.split(/ +# /);
    const machine = /^on (\w)\.example/.exec(comment)?.[1] ?? "desk";
    const [program, ...args] = command
      .replace(/([a-d])\.example:7101/g, (_, id: string) => `127.0.0.1:${ports["abcd".indexOf(id)]}`)
      .replace(
        / \/(var\/lib|data)/,
        (_, top: string) => ` ${top === "data" ? join(dir, top) : join(dir, machine)}`,
      )
      .split(" ");
    if (comment.endsWith("with all coordinators stopped")) {
      for (const { child } of coordinators) child.kill("SIGTERM");
      for (const { finished } of coordinators.splice(0)) await finished;
    }
    if (program === "export") {
      const [name = "", address = ""] = args.join().split("=");
      env[name] = address;
      worker ??= await startWorker("w1", address, join(dir, "w1"), ["--slots", "1"]);
    } else if (args[0] === "coordinator") {
      coordinators.push(new FanfoldProcess(args, { cwd: dir, env }));
      await coordinators
        .at(-1)
        ?.printed(machine === "a" && worker !== undefined ? /worker joined/ : /is listening/);
    } else expect(await fanfold(args, { cwd: dir, env }), line).toMatchObject({ exitCode: 0 });
  }
  const verbs = lines.flatMap((line) => /^fanfold cluster (\w+)/.exec(line)?.[1] ?? []);
  expect(new Set(verbs)).toEqual(
    new Set(["add", "replace", "remove", "backup", "recover", "restore", "check"]),
  );
});
