/** A refusal or warning about a step names the line that added it. In each program, `// here` marks the lines to be named. */
import { spawnSync } from "node:child_process";
import { mkdirSync, symlinkSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { Project, sharedCluster } from "../incremental/project.js";

const imports = 'import { count, csv, definePipeline, from, jsonLines, repeat, sum } from "fanfold";';
const inputs = {
  "in/trees.csv": "park,height,planted\nnorth,12,2020-04-01\nnorth,9,2021-04-01\n",
  "in/notes.jsonl": '{"park":"7","note":"wet"}\n{"park":7,"note":"dry"}\n',
};
const trees = 'csv({ fields: { park: "string", height: "number", planted: "date" } })';

function marked(file: string, code: string): string[] {
  return code.split("\n").flatMap((line, n) => (line.endsWith("// here") ? `${file}:${n + 1}` : []));
}

function linesIn(messages: readonly string[] = []): string[] {
  return messages.map((message) => message.split(": ")[0]!).sort();
}

it("names the lines of a script", () => {
  const code = `${imports}
    const trees = from("in/trees.csv", ${trees});
    const notes = from("in/notes.jsonl", jsonLines());
    const chains = [
      trees.joinOn(trees.groupBy("park", { n: count() }), "park")
        .joinOn(trees, "park"), // here
      trees.filter((tree) => tree.height > 1)
        .filter((tree) => tree.planted > "2021-01-01"), // here
      trees.groupBy("park", { feet: sum((tree) => tree.Height * 3) }), // here
      trees.mapValues((tree) => tree), // here
      repeat("grow", trees, 2, (last) => last
        .select("hight")), // here
      repeat("shrink", trees, 2, (last) => last.total("all", count())), // here
      notes.groupBy("park", { n: count() }), // here
      notes.groupBy("parc", { n: count() }), // here
      notes.joinOn(notes.select("note", "park"), "note"), // here
    ];
    // A program's own limit neither hides the lines nor is changed.
    Error.stackTraceLimit = 0;
    chains.push(trees.limit(-1)); // here
    if (Error.stackTraceLimit !== 0) throw new Error("The limit has changed.");
    Error.stackTraceLimit = 10;
    for (const chain of chains) await chain.toArray({ onWarning: console.log }).catch((error) => console.log(error.message.split("\\n")[0]));`;
  const project = new Project({ ...inputs, "my script.mjs": code });
  mkdirSync(project.at("node_modules"));
  symlinkSync(fileURLToPath(new URL("../..", import.meta.url)), project.at("node_modules/fanfold"));
  const { stdout, stderr } = spawnSync(process.execPath, ["my script.mjs"], {
    cwd: project.at(""),
    encoding: "utf8",
  });
  expect([...new Set(linesIn(stdout.trim().split("\n")))], stdout + stderr).toEqual(
    marked("my script.mjs", code).sort(),
  );
});

describe("a job", () => {
  const cluster = sharedCluster();
  const forms = {
    chains: (steps: string, at: (name: string) => string) => `${imports}
      type Params = { since: string };
      const [trees, notes] = [from("${at("in/trees.csv")}", ${trees}), from("${at("in/notes.jsonl")}", jsonLines())];
      export default (params: Params) => ({ trees, notes, result: ${steps}
      });`,
    definePipeline: (steps: string) => `${imports}
      type Params = { since: string };
      export default definePipeline({ name: "parks", inputs: { trees: ${trees}, notes: jsonLines() },
        plan: ({ trees, notes }, { params }) => ({ trees, notes, result: ${steps}
      }) });`,
  };

  function jobOf(form: keyof typeof forms, steps: string) {
    const project = new Project(inputs, cluster());
    const code = forms[form](steps, (name) => project.at(name));
    project.write({ "job.ts": code });
    const paths = { trees: project.at("in/trees.csv"), notes: project.at("in/notes.jsonl") };
    return {
      project,
      code,
      run: () => project.run({ inputs: paths, params: { since: "2021-01-01" }, failOnWarnings: false }),
    };
  }

  describe.each(["chains", "definePipeline"] as const)("of %s", (form) => {
    it.each([
      'trees.select("park")\n.select("height") // here',
      "trees\n.write(csv(), { files: 0 }) // here",
      'notes.select("park")\n.groupBy("parc", { n: count() }) // here',
    ])("is refused at the line of %s", async (steps) => {
      const { code, run } = jobOf(form, steps);
      await expect(run()).rejects.toThrow(new RegExp(`^${marked("job.ts", code)[0]}: `));
    });

    it("warns of the lines that its steps have now, and reuses all tasks after they have moved", async () => {
      // The planner, a task and the coordinator each give one of the warnings.
      const { project, code, run } = jobOf(
        form,
        `trees.withFields({ isNew: (tree) => tree.planted > "2021-01-01" }) // here
          .filter((tree) => tree.planted > params.since) // here
          .select("park").union(notes.select("park"))
          .groupBy("park", { n: count() }) // here
          .select("n")`,
      );
      expect(linesIn((await run()).warnings)).toEqual(marked("job.ts", code).sort());
      project.write({ "job.ts": `\n\n${code}` });
      const { warnings, reasons } = await run();
      expect(linesIn(warnings)).toEqual(marked("job.ts", `\n\n${code}`).sort());
      expect(reasons).toEqual([]);
    });
  });
});
