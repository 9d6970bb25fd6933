import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  realpathSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { notTested } from "../../../../test/oracles.js";
import { lockFolder } from "../../src/index.js";

/** Processes with network namespaces of their own, as containers have. */
const ways = [
  ["unshare", "--net"],
  ["unshare", "--map-root-user", "--net"],
] as const;
const apart = ways.find(([file, ...args]) => spawnSync(file, [...args, "true"]).status === 0);
if (apart === undefined)
  notTested("a data folder between containers, since unshare --net is not allowed here");

const module = new URL("../../dist/index.js", import.meta.url).href;
/** Says "locked" or why not, and holds the lock until its input ends or it is killed. */
const holder = `
  import { lockFolder } from ${JSON.stringify(module)};
  process.stdin.resume().on("end", () => process.exit());
  console.log("ready");
  process.stdin.on("data", () => lockFolder(process.argv[1]).then(({ gap }) => console.log(gap ?? "locked"), ({ message }) => console.log(message)));
`;

class Contender {
  readonly child: ChildProcess;
  readonly #lines: AsyncIterator<string>;

  static async start(dir: string, through: readonly string[] = []): Promise<Contender> {
    const contender = new Contender([...through, process.execPath, "--input-type=module", "-e", holder, dir]);
    expect(await contender.says()).toBe("ready");
    return contender;
  }

  private constructor([file = "", ...args]: readonly string[]) {
    this.child = spawn(file, args, { stdio: ["pipe", "pipe", "inherit"] });
    this.#lines = createInterface({ input: this.child.stdout as NodeJS.ReadableStream })[
      Symbol.asyncIterator
    ]();
    contenders.push(this);
  }

  async says(): Promise<string> {
    return String((await this.#lines.next()).value);
  }

  async lock(): Promise<string> {
    this.child.stdin?.write("lock\n");
    return this.says();
  }

  async kill(): Promise<void> {
    if (this.child.exitCode !== null || this.child.signalCode !== null) return;
    const ended = once(this.child, "close");
    this.child.kill("SIGKILL");
    await ended;
  }
}

const contenders: Contender[] = [];
let dir: string;

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "fanfold-lock-"));
});

afterEach(async () => {
  await Promise.all(contenders.splice(0).map((contender) => contender.kill()));
  rmSync(dir, { recursive: true, force: true });
  // Node 20 does not follow links if the last file that was looked at is a socket, as those are that were just removed.
  statSync(tmpdir());
});

describe("a data folder", () => {
  it("belongs to one process, and to the next when it is released", async () => {
    const first = await lockFolder(dir);
    expect(first.gap).toBeUndefined();
    await expect(lockFolder(dir)).rejects.toThrow(`${dir} is in use by another process`);
    await first.release();
    await (await lockFolder(dir)).release();
  });

  it("can lie deeper than the path of a socket may be long", async () => {
    const deep = join(dir, ...Array.from({ length: 20 }, () => "a-folder-with-a-long-name"));
    const lock = await lockFolder(deep);
    expect(lock.gap).toBeUndefined();
    await lock.release();
  });

  it("can be locked again after its owner was killed, and is not littered", async () => {
    for (let round = 0; round < 3; round += 1) {
      const owner = await Contender.start(dir);
      expect(await owner.lock()).toBe("locked");
      await owner.kill();
    }
    expect(readdirSync(join(dir, "lock"))).toHaveLength(1);
  });

  it("leaves modules behind symbolic links where they are, while it is locked and when it is removed", async () => {
    const real = join(realpathSync(dir), "package");
    mkdirSync(real);
    symlinkSync(real, join(dir, "link"));
    const { resolve } = createRequire(join(dir, "program.cjs"));
    const find = (name: string): string => {
      writeFileSync(join(real, name), "");
      return resolve(`./link/${name}`);
    };
    expect(find("before.cjs")).toBe(join(real, "before.cjs"));
    const data = join(dir, "data");
    const lock = await lockFolder(data);
    expect(find("locked.cjs")).toBe(join(real, "locked.cjs"));
    await lock.release();
    rmSync(data, { recursive: true });
    expect(find("removed.cjs")).toBe(join(real, "removed.cjs"));
  });

  it("is locked with a warning where the folder cannot hold a socket", async () => {
    // A stand-in for a file system without sockets: the socket's folder cannot be made.
    mkdirSync(join(dir, "volume"));
    spawnSync("touch", [join(dir, "volume", "lock")]);
    const lock = await lockFolder(join(dir, "volume"));
    expect(lock.gap).toContain("processes in other containers");
    await expect(lockFolder(join(dir, "volume"))).rejects.toThrow("in use");
    await lock.release();
  });
});

describe.skipIf(apart === undefined)("a data folder that containers share", () => {
  it("belongs to one process, whatever network namespace that is in", async () => {
    const [here, there] = [await Contender.start(dir), await Contender.start(dir, apart)];
    expect(await here.lock()).toBe("locked");
    expect(await there.lock()).toContain("in use");
    await here.kill();
    expect(await there.lock()).toBe("locked");
  });

  it("has one owner when several start at once and find a dead one", async () => {
    for (let round = 0; round < 2; round += 1) {
      const racers = await Promise.all(Array.from({ length: 4 }, () => Contender.start(dir, apart)));
      const answers = await Promise.all(racers.map((racer) => racer.lock()));
      expect(answers.filter((answer) => answer === "locked")).toHaveLength(1);
      await Promise.all(racers.map((racer) => racer.kill()));
    }
  });
});
