/** Control groups as files in a temporary folder, laid out as Linux does. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { type ControlGroups, memoryShare } from "../src/pool/machine-share.js";

const folder = mkdtempSync(join(tmpdir(), "fanfold-groups-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
let made = 0;

function groupsOf(membership: string, files: Readonly<Record<string, string>>): ControlGroups {
  made += 1;
  const root = join(folder, String(made));
  for (const [name, content] of Object.entries({ membership, ...files })) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), `${content}\n`);
  }
  return { membership: join(root, "membership"), root };
}

const gibibyte = 2 ** 30;
const machine = { bytes: 64 * gibibyte, availableBytes: 50 * gibibyte };

describe("the share of a machine", () => {
  it("in memory: the limit, and what is left of it beside files that the system can forget", () => {
    const files = {
      "memory.max": `${4 * gibibyte}`,
      "memory.current": `${3 * gibibyte}`,
      "memory.stat": `anon 5\ninactive_file ${gibibyte}`,
    };
    const share = { bytes: 4 * gibibyte, availableBytes: 2 * gibibyte };
    expect(memoryShare(groupsOf("0::/", files), machine)).toEqual(share);
    const older = {
      "memory/memory.limit_in_bytes": files["memory.max"],
      "memory/memory.usage_in_bytes": files["memory.current"],
      "memory/memory.stat": `inactive_file 7\ntotal_inactive_file ${gibibyte}`,
    };
    expect(memoryShare(groupsOf("3:memory:/", older), machine)).toEqual(share);
    const unlimited = { ...older, "memory/memory.limit_in_bytes": "9223372036854771712" };
    expect(memoryShare(groupsOf("3:memory:/", unlimited), machine)).toEqual(machine);
  });

  const none = "9223372036854771712";
  const [two, six] = [`${2 * gibibyte}`, `${6 * gibibyte}`];
  const version1 = (own: string, inherited: string) => ({
    "memory/memory.limit_in_bytes": own,
    "memory/memory.usage_in_bytes": `${gibibyte}`,
    "memory/memory.stat": `cache 0\nhierarchical_memory_limit ${inherited}\nhierarchical_memsw_limit ${none}`,
  });
  const version2 = (max: string, high: string, group = ".") => ({
    [`${group}/memory.max`]: max,
    [`${group}/memory.high`]: high,
    [`${group}/memory.current`]: `${gibibyte}`,
  });

  it.each([
    ["the limit of a task that its container cannot see", "7:memory:/ecs/task/box", version1(none, six), 6],
    ["a task's limit below the container's", "7:memory:/ecs/task/box", version1(six, two), 2],
    ["no limit in any ancestor", "7:memory:/ecs/task/box", version1(none, none), 64],
    ["only memory.high", "0::/", version2("max", six), 6],
    ["memory.high below memory.max", "0::/", version2(six, two), 2],
    ["memory.high above memory.max", "0::/", version2(two, six), 2],
    [
      "memory.high of a slice",
      "0::/a/b",
      { ...version2("max", two, "a"), ...version2(six, "max", "a/b") },
      2,
    ],
    ["neither of them", "0::/", version2("max", "max"), 64],
  ])("in memory: %s", (_, membership, files, gibibytes) => {
    const limited = { bytes: gibibytes * gibibyte, availableBytes: (gibibytes - 1) * gibibyte };
    expect(memoryShare(groupsOf(membership, files), machine)).toEqual(gibibytes === 64 ? machine : limited);
  });
});
