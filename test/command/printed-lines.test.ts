/** What user code has printed when it fails: people debug by it. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, describe, expect, it } from "vitest";
import { FanfoldProcess, fanfold, startCoordinator, tempFolder } from "../harness/fanfold-process.js";

let dir: string;
let job: string;

beforeEach(() => {
  dir = tempFolder();
  job = join(dir, "prints.ts");
  writeFileSync(
    job,
    [
      'import { defineJob, textLines, type Emit } from "fanfold";',
      "export default defineJob({",
      '  name: "prints",',
      "  input: textLines(),",
      "  map(line, emit: Emit<string, number>, { params }) {",
      '    console.log("seen", line);',
      '    if (!line.startsWith("last")) return emit(line, 1);',
      '    process.stdout.write("about to fail");',
      '    if (params["how"] === "exit") process.exit(7);',
      '    throw new Error("no such thing");',
      "  },",
      "});",
    ].join("\n"),
  );
});

describe("what user code prints before it fails", () => {
  it.each(["throw", "exit"])("is shown to the end, however much there is: %s", async (how) => {
    const input = join(dir, `${how}.txt`);
    const count = 40_000;
    writeFileSync(input, `${Array.from({ length: count }, (_, n) => `line ${n}`).join("\n")}\nlast one\n`);
    const args = ["run", job, input, "--out", join(dir, how), "--max-attempts", "1", "--set", `how=${how}`];
    const { stderr } = await fanfold(args);
    const printed = stderr.split("\n").filter((line) => /^\[map\.0#1 stdout\]|^… .* left out …$/.test(line));
    expect(printed.slice(-3)).toEqual([
      `[map.0#1 stdout] seen line ${count - 1}`,
      "[map.0#1 stdout] seen last one",
      "[map.0#1 stdout] about to fail",
    ]);
    const left = printed.map((line) =>
      Number(/^… ([\d,]+) lines? left/.exec(line)?.[1]?.replaceAll(",", "") ?? 0),
    );
    const gaps = left.filter((lines) => lines > 0).length;
    const total = left.reduce((sum, lines) => sum + lines, printed.length - gaps);
    expect(total, "each line is shown or counted").toBe(count + 2);
  });
});

it("a warning of the worker that lists the input is shown to the user who submits the job", async () => {
  writeFileSync(
    job,
    'import { csv, defineJob } from "fanfold"; export default defineJob({ name: "rows", input: csv(), map() {} });',
  );
  writeFileSync(join(dir, "1.csv"), "ada,london\nalan,leeds\n");
  writeFileSync(join(dir, "2.csv"), "grace,york\nedsger,delft\n");
  const { url } = await startCoordinator(join(dir, "c"));
  await new FanfoldProcess([
    "worker",
    "--coordinators",
    url,
    "--slots",
    "1",
    "--data-dir",
    join(dir, "w"),
  ]).printed(/worker is up/);
  const { stderr } = await fanfold([
    "submit",
    job,
    join(dir, "*.csv"),
    "--out",
    join(dir, "out"),
    "--coordinators",
    url,
  ]);
  expect(stderr.match(/\[planning warning\] csv: .*2\.csv begins with/g), stderr).toHaveLength(1);
});
