/** `fanfold cluster backup`: saves the job table and the code of its jobs while the cluster runs. */

import { resolve } from "node:path";
import { FanfoldError } from "@fanfold/job";
import type { CoordinatorClient } from "fanfold/internal";
import type { JobCommandOptions } from "../commands/jobs.js";
import { ask } from "../connection/ask-leader.js";
import { printJson } from "../display/json-answer.js";
import { printWarning } from "../display/print-warning.js";
import { writeBackup } from "../files/backup-file.js";

export async function backUp(options: JobCommandOptions & { readonly out: string }): Promise<void> {
  const path = resolve(options.out);
  const header = await ask(options, async (client) => {
    const backup = await client.request({ type: "takeBackup" });
    if (backup.type !== "backup")
      throw new FanfoldError("INTERNAL", `Unexpected reply from the coordinator: ${backup.type}.`);
    const taken = { clusterId: client.clusterId, index: backup.index, takenMs: Date.now() };
    await writeBackup(path, taken, partsOf(client, backup.table, backup.bundles));
    return taken;
  });
  if (options.json) printJson({ file: path, ...header });
  else process.stdout.write(`${path}: cluster ${header.clusterId} up to entry ${header.index} of its log\n`);
}

async function* partsOf(
  client: CoordinatorClient,
  table: Uint8Array,
  digests: readonly string[],
): AsyncGenerator<Uint8Array> {
  yield table;
  for (const digest of digests) {
    try {
      const result = await client.request({ type: "getBundle", digest });
      if (result.type === "bundle") yield result.code;
    } catch (error) {
      if (!(error instanceof FanfoldError) || error.code !== "JOB_LOAD_FAILED") throw error;
      printWarning({
        code: "SETUP_PROBLEM",
        text: `no coordinator has the code ${digest.slice(0, 12)}; its jobs cannot run after a restore`,
      });
    }
  }
}
