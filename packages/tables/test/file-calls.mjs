/** Intercepts the file calls of a thread. As a thread's program, it commits jobs and blocks in one of their calls. */
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { parentPort, workerData } from "node:worker_threads";

export const phases = { held: 0, arriving: 1, arrived: 2, resumed: 3 };

export function isChange(name) {
  return /^(rename|link|unlink|rm|rmdir|mkdir)(Sync)?$/.test(name);
}

/** Passes the calls that name a path below `root` to `around(name, paths, perform)`. Returns the function that ends this. */
export function interceptFiles(root, around) {
  const originals = [fs, fs.promises].flatMap((api) =>
    Object.entries(api)
      .filter(([name, value]) => typeof value === "function" && (api !== fs || name.endsWith("Sync")))
      .map(([name, original]) => ({ api, name, original })),
  );
  let isInCall = false;
  for (const { api, name, original } of originals) {
    const replacement = (...given) => {
      const paths = given.filter((each) => typeof each === "string" && each.startsWith(root));
      if (paths.length === 0 || isInCall) return original(...given);
      // A change must be complete when `around` goes on.
      const perform =
        api !== fs && isChange(name) ? async () => fs[`${name}Sync`](...given) : () => original(...given);
      isInCall = true;
      try {
        return around(name, paths, perform);
      } finally {
        isInCall = false;
      }
    };
    api[name] = Object.assign(replacement, original);
  }
  syncBuiltinESMExports();
  return () => {
    for (const { api, name, original } of originals) api[name] = original;
    syncBuiltinESMExports();
  };
}

if (workerData?.phase !== undefined) {
  const { phase, root } = workerData;
  const { commitPublication, registerKinds } = await import("../dist/index.js");
  registerKinds({ delta: () => import("../../delta/dist/index.js") });
  let left = 0;
  const block = (name, paths) => {
    parentPort.postMessage({ name, paths });
    Atomics.wait(phase, 0, phases.held);
  };
  interceptFiles(root, (name, paths, perform) => {
    if (--left !== 0) return perform();
    if (isChange(name)) block(name, paths);
    try {
      return perform();
    } finally {
      // A delayed read has the old answer, which misleads more than the new one.
      if (!isChange(name)) block(name, paths);
      Atomics.compareExchange(phase, 0, phases.arriving, phases.arrived);
      Atomics.notify(phase, 0);
      Atomics.wait(phase, 0, phases.arrived);
    }
  });
  parentPort.on("message", async ({ request, call }) => {
    left = call;
    parentPort.postMessage({ error: await commitPublication(request).then(() => undefined, String) });
  });
}
