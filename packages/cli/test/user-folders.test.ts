import { homedir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { userFolder } from "../src/files/user-folders.js";
import { localClusterDir } from "../src/local-cluster/local-cluster-place.js";

it("are where the user's variables say, if those are absolute paths", () => {
  expect(userFolder({ XDG_CONFIG_HOME: "/conf" })).toBe("/conf/fanfold");
  expect(localClusterDir({ XDG_STATE_HOME: "/state" })).toBe("/state/fanfold/cluster");
  for (const odd of [undefined, "", "conf", "./conf", "~/conf"]) {
    expect(userFolder({ XDG_CONFIG_HOME: odd })).toBe(join(homedir(), ".config/fanfold"));
    expect(localClusterDir({ XDG_STATE_HOME: odd })).toBe(join(homedir(), ".local/state/fanfold/cluster"));
  }
});

it("are never below the current folder, with an empty HOME neither", () => {
  const home = process.env["HOME"];
  process.env["HOME"] = "";
  try {
    expect(userFolder({})).toMatch(/^\/.*\.config\/fanfold$/);
  } finally {
    if (home === undefined) delete process.env["HOME"];
    else process.env["HOME"] = home;
  }
});
