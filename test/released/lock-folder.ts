import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";

/**
 * Waits for the folder until no other run of this test, nor `store.sh`, uses it. `flock` keeps it until `cat` reads the end of its input,
 * which also comes when this process is killed.
 */
export async function lockFolder(dir: string): Promise<ChildProcess> {
  const holder = spawn("flock", [`${dir}.lock`, "sh", "-c", "echo locked; exec cat"], {
    stdio: ["pipe", "pipe", "inherit"],
  });
  await once(holder, "spawn");
  const { done } = await holder.stdout.iterator({ destroyOnReturn: false }).next();
  if (done === true) throw new Error(`${dir}.lock cannot be locked`);
  return holder;
}
