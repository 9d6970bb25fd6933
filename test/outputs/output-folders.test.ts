/** Output folders as people have them: by date, mounted, read-only, full of other things. */
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, describe, expect, it } from "vitest";
import { command, fanfold, jobs, tempFolder } from "../harness/fanfold-process.js";
import { notTested } from "../oracles.js";

let dir: string;
let input: string;
const library = new URL("../../dist/index.js", import.meta.url).href;
const wordCount = join(jobs, "word-count.ts");

beforeEach(() => {
  dir = tempFolder();
  input = join(dir, "input.txt");
  writeFileSync(input, "pear fig pear\nfig plum\n");
});

function countsIn(out: string): string[] {
  const parts = readdirSync(out).filter((name) => name.startsWith("part-"));
  return parts.flatMap((name) => readFileSync(join(out, name), "utf8").split("\n").filter(Boolean)).sort();
}

const counts = ["fig\t2", "pear\t2", "plum\t1"];

describe("an output folder", () => {
  it("is made with the folders around it, also a further one", async () => {
    const [out, other] = [join(dir, "2031", "07", "words"), join(dir, "logs", "2031", "bad")];
    const args = ["run", wordCount, input, "--out", out, "--folder", `bad=${other}`, "--quiet"];
    expect(await fanfold(args)).toMatchObject({ exitCode: 0, stderr: "" });
    expect(countsIn(out)).toEqual(counts);
    expect(readdirSync(other)).toEqual(["_SUCCESS"]);
    expect(readdirSync(join(dir, "2031", "07"))).toEqual(["words"]);
  });

  it("may be the current one, and is filled without leaving it", async () => {
    const here = join(dir, "here");
    mkdirSync(here);
    for (const more of [[], ["--force"]]) {
      const args = ["run", wordCount, input, "--out", ".", "--quiet", ...more];
      expect(await fanfold(args, { cwd: here })).toMatchObject({ exitCode: 0, stderr: "" });
      expect(countsIn(here)).toEqual(counts);
    }
    expect(readdirSync(here).filter((name) => !name.startsWith("part-"))).toEqual(["_SUCCESS"]);
  });

  it("with files of the user's is refused with --force too, when it is a further one as well", async () => {
    const thesis = join(dir, "thesis");
    mkdirSync(join(thesis, "chapters"), { recursive: true });
    writeFileSync(join(thesis, "chapters", "one.md"), "years of work");
    symlinkSync(thesis, join(dir, "link"));
    const out = join(dir, "out");
    for (const target of [
      ["--out", thesis],
      ["--out", join(dir, "link")],
      ["--out", out, "--folder", `bad=${thesis}`],
    ]) {
      const { exitCode, stderr } = await fanfold(["run", wordCount, input, ...target, "--force"]);
      expect(exitCode).toBe(2);
      expect(stderr).toMatch(/^error OUTPUT_EXISTS: .*\(chapters\/one\.md\)/m);
    }
    expect(readFileSync(join(thesis, "chapters", "one.md"), "utf8")).toBe("years of work");
    expect(readdirSync(dir).sort()).toEqual(["input.txt", "link", "thesis"]);
  });
});

// File systems of their own: need Linux namespaces, which some containers forbid.
const canMount = spawnSync("unshare", ["-rm", "true"]).status === 0;
if (!canMount) notTested("mounted output folders, since unshare -rm is not allowed here");

/** Runs a shell script that sees mounts of its own; `$FANFOLD` is the command. */
function withMounts(script: string): {
  readonly status: number | null;
  readonly stdout: string;
  readonly stderr: string;
} {
  const env = { ...process.env, CI: "true", dir, FANFOLD: `${process.execPath} ${command}`, job: wordCount };
  return spawnSync("unshare", ["-rm", "sh", "-c", script], { cwd: dir, encoding: "utf8", env });
}

describe.skipIf(!canMount)("a mounted output folder", () => {
  it("is filled, and with --force filled again, even from the folder above it", () => {
    mkdirSync(join(dir, "share"));
    const { stdout, stderr, status } = withMounts(`
      mount -t tmpfs tmpfs "$dir/share" && mkdir "$dir/share/lost+found"
      $FANFOLD run "$job" input.txt --out share --reducers 1 --quiet && cat share/part-00000.tsv
      $FANFOLD run "$job" input.txt --out share --reducers 1 --quiet; echo "exit $?"
      echo cherry > input.txt
      $FANFOLD run "$job" input.txt --out share --reducers 1 --quiet --force && cat share/part-00000.tsv
      ls -A share`);
    expect(stderr).toMatch(/^error OUTPUT_EXISTS: The output folder \S+ already exists.*\n$/);
    const listed = ["_SUCCESS", "lost+found", "part-00000.tsv"];
    expect(stdout.split("\n")).toEqual([...counts, "exit 2", "cherry\t1", ...listed, ""]);
    expect(status).toBe(0);
  });

  it("that is read-only is refused before any work, like one below it", () => {
    mkdirSync(join(dir, "share"));
    const { stdout, stderr } = withMounts(`
      mount -t tmpfs -o ro tmpfs "$dir/share"
      for out in share share/new/counts; do $FANFOLD run "$job" input.txt --out "$out"; echo "exit $?"; done`);
    expect(stdout).toBe("exit 2\nexit 2\n");
    expect(
      stderr.match(/^error OUTPUT_UNWRITABLE: cannot write \S*\/share \(EROFS: read-only file system\)/gm),
    ).toHaveLength(2);
    expect(stderr).not.toContain("map");
    expect(existsSync(join(dir, "share"))).toBe(true);
  });
});

describe("a folder for temporary files", () => {
  it("is made where it is missing, for all that needs one", async () => {
    const env = { TMPDIR: join(dir, "scratch", "job-17") };
    for (const args of [
      ["run", wordCount, input, "--out", "-", "--quiet"],
      ["run", wordCount, "-", "--out", join(dir, "out"), "--quiet"],
      ["explain", wordCount, input],
    ]) {
      expect(await fanfold(args, { env, input: "fig\n" })).toMatchObject({ exitCode: 0, stderr: "" });
    }
    expect(readdirSync(env.TMPDIR)).toEqual([]);
  });

  it("that cannot be made is refused before any work, with the options that name another", async () => {
    for (const args of [
      ["--out", "-"],
      ["--out", join(dir, "out")],
    ]) {
      const { exitCode, stderr } = await fanfold(["run", wordCount, input, ...args, "--temp-dir", input]);
      expect(stderr).toMatch(/^error OUTPUT_UNWRITABLE: .*input\.txt: it is a file.* --temp-dir or TMPDIR/);
      expect(exitCode).toBe(2);
    }
  });
});

it("a folder that is removed while a job writes to it is named", async () => {
  const job = join(dir, "removes.ts");
  writeFileSync(
    job,
    `import { rmSync } from "node:fs";
import { defineJob, identity, textLines, type Emit } from "fanfold";
export default defineJob({ name: "removes", input: textLines(), reduce: identity(), reducers: 1, output: textLines(),
  map(folder, emit: Emit<string, string>) { rmSync(folder, { recursive: true }); emit(folder, folder); } });
`,
  );
  const folder = join(dir, "2031");
  writeFileSync(input, `${folder}\n`);
  const { exitCode, stderr } = await fanfold(["run", job, input, "--out", join(folder, "07", "out")]);
  expect(stderr).toContain(`(the folder ${folder} does not exist)`);
  expect(exitCode).toBe(1);
  expect(existsSync(folder)).toBe(false);
});

describe.skipIf(!canMount)("a full disk", () => {
  /** Sorts 3 MB that do not compress on disks of 1 MB, with as many tries as people have by default. */
  const small = (args: string): ReturnType<typeof withMounts> => {
    for (const name of ["small", "disk"]) mkdirSync(join(dir, name), { recursive: true });
    const lines = Array.from({ length: 60_000 }, (_, n) =>
      createHash("sha256").update(String(n)).digest("base64"),
    );
    writeFileSync(input, lines.join("\n"));
    return withMounts(`
      mount -t tmpfs -o size=1m tmpfs "$dir/small"
      $FANFOLD run "${join(jobs, "sort-lines.ts")}" input.txt ${args}
      echo "exit $?, left: $(ls -A small)"`);
  };

  it("of temporary files is named, with what the job needs there and how to choose another", () => {
    for (const args of ["--split-size 300K --temp-dir small --out out", "--temp-dir small --out -"]) {
      const { stdout, stderr } = small(args);
      const told =
        /^error DISK_FULL: .*the disk of the temporary files is full: (\S+) has no room.* It has 1 MiB.* --temp-dir/m;
      expect(told.exec(stderr)?.[1]).toBe(join(dir, "small"));
      expect(stderr).toContain("It is a tmpfs, which keeps its files in memory");
      expect(stdout).toBe("exit 1, left: \n");
      expect(stderr).toMatch(/this job needs about \d(\.\d)? MiB there\b/);
      // Tried once more, and not again and again.
      expect(stderr).not.toMatch(/\[map\.\d+#3/);
    }
  });

  it("is not filled by a shuffle that fits once it is compressed", () => {
    mkdirSync(join(dir, "small"), { recursive: true });
    writeFileSync(
      input,
      Array.from({ length: 10_000 }, (_, n) => `${n}`.padEnd(300, " and more")).join("\n"),
    );
    const { stderr, status } = withMounts(`
      mount -t tmpfs -o size=1m tmpfs "$dir/small"
      $FANFOLD run "${join(jobs, "sort-lines.ts")}" input.txt --temp-dir small --out out`);
    expect(status, stderr).toBe(0);
  });

  it("is foreseen by a job after its first tasks", () => {
    mkdirSync(join(dir, "small"));
    const lines = Array.from({ length: 60_000 }, (_, n) =>
      createHash("sha256").update(String(n)).digest("base64"),
    );
    writeFileSync(input, lines.join("\n"));
    // The sixth task never ends, so the disk does not fill before the advice comes.
    writeFileSync(
      join(dir, "job.mjs"),
      `import { appendFileSync, statSync } from "node:fs";
      import { defineJob, textLines } from "fanfold";
      export default defineJob({
        name: "stalling",
        input: textLines(),
        async setup() {
          appendFileSync("begun", "x");
          if (statSync("begun").size > 5) await new Promise(() => setInterval(() => {}, 1000));
        },
        map: (line, emit) => emit(line, 1),
        reduce: (line, _, emit) => emit(line, 1),
      });`,
    );
    const { stdout } = withMounts(`
      mount -t tmpfs -o size=1m tmpfs small
      { $FANFOLD run job.mjs input.txt --split-size 100K --workers 1 --temp-dir small --out out 2>&1 & echo $! > pid; } |
        { grep -m 1 "^warning"; kill $(cat pid); cat > /dev/null; }`);
    expect(stdout).toMatch(
      /needs about [34] MiB more for temporary files, but only 1 MiB .* --temp-dir .*SETUP_PROBLEM/,
    );
  });

  it("is foreseen by a script, unless its filter keeps only the start", { tags: "breadth" }, () => {
    mkdirSync(join(dir, "small"));
    writeFileSync(
      join(dir, "sort.mjs"),
      `import { createHash } from "node:crypto";
      import { writeFileSync } from "node:fs";
      import { from, textLines } from ${JSON.stringify(library)};
      writeFileSync("hashes.txt", Array.from({ length: 1e6 }, (_, n) => createHash("sha256").update(String(n)).digest("base64")).join("\\n"));
      let left = Number(process.argv[2]);
      await from("hashes.txt", textLines()).filter(() => left-- > 0).map((line) => ({ line }))
        .orderBy("line").save("sorted.csv", { memoryBytes: 2 ** 23 }).catch(({ code, message }) => console.log(code === "DISK_FULL" ? code : message));`,
    );
    const run = (kept: number) =>
      withMounts(
        `mount -t tmpfs -o size=16m tmpfs small; TMPDIR="$dir/small" "${process.execPath}" sort.mjs ${kept}`,
      );
    const all = run(1e6);
    expect(all.stdout, all.stderr).toBe("DISK_FULL\n");
    expect(
      all.stderr.match(
        /needs about [3-8]\d MiB more for temporary files, but only 1?\d MiB are free.* TMPDIR/g,
      ),
    ).toHaveLength(1);
    expect(run(60_000)).toMatchObject({ stdout: "", stderr: "", status: 0 });
  });

  it("is foreseen at the first spill if no step can drop rows", { tags: "breadth" }, () => {
    mkdirSync(join(dir, "small"));
    writeFileSync(
      join(dir, "sort.mjs"),
      `import { createHash } from "node:crypto";
      import { writeFileSync } from "node:fs";
      import { from, textLines } from ${JSON.stringify(library)};
      writeFileSync("hashes.txt", Array.from({ length: 2e6 }, (_, n) => createHash("sha256").update(String(n)).digest("base64")).join("\\n"));
      await from("hashes.txt", textLines()).map((line) => ({ line })).orderBy("line")
        .save("sorted.csv", { memoryBytes: 2 ** 23, onWarning: console.log }).catch(() => {});`,
    );
    const { stdout } = withMounts(
      `mount -t tmpfs -o size=48m tmpfs small; TMPDIR="$dir/small" "${process.execPath}" sort.mjs`,
    );
    expect(Number(/but only (\d+) MiB are free/.exec(stdout)?.[1]), stdout).toBeGreaterThan(38);
  });

  it("of the output is named, and ends the job at the second try", () => {
    const { stdout, stderr } = small("--out small/sorted");
    expect(stderr).toMatch(
      /^error DISK_FULL: .* failed 2 times.*: the disk of the output is full: .* needs about \d(\.\d)? MiB there\b.* --out\.$/m,
    );
    expect(stdout).toBe("exit 1, left: \n");
  });
});
