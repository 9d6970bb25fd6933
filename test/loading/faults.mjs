/**
 * Preloaded into `fanfold run`, which publishes in its own process. It counts the renames and links in the folder `FAULT_FOLDER`,
 * by which every step of a commit on a disk takes effect. Before number `FAULT_KILL`, it kills the process. Before the first one
 * whose target matches `FAULT_HOLD`, it prints "held", and waits until standard input ends. With `FAULT_DELETIONS`, it also counts deletions.
 */
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";

const { FAULT_FOLDER: folder, FAULT_KILL: fatal, FAULT_HOLD: hold } = process.env;
let steps = 0;
let isHeld = false;

function count(target) {
  if (!String(target).startsWith(folder) || ++steps !== Number(fatal)) return;
  fs.writeSync(2, `killed before ${target}\n`);
  process.kill(process.pid, "SIGKILL");
}

// Executors inherit the environment, and must not count steps of their own.
delete process.env.FAULT_FOLDER;
if (folder !== undefined) {
  const { renameSync } = fs;
  fs.renameSync = (from, to) => {
    count(to);
    renameSync(from, to);
  };
  for (const name of ["rename", "link"]) {
    const act = fs.promises[name];
    fs.promises[name] = async (from, to) => {
      count(to);
      if (hold && !isHeld && new RegExp(hold).test(to)) {
        isHeld = true;
        fs.writeSync(2, "held\n");
        await new Promise((resolve) => process.stdin.resume().once("end", resolve));
      }
      await act(from, to);
    };
  }
  if (process.env.FAULT_DELETIONS)
    fs.promises.unlink = async (path) => {
      count(path);
      fs.unlinkSync(path);
    };
  syncBuiltinESMExports();
}
