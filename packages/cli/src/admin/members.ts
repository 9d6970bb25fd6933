/** `fanfold cluster add`, `remove` and `replace`: changes the coordinators of a running cluster. */

import { FanfoldError } from "@fanfold/job";
import type { MembersChange } from "@fanfold/protocol";
import type { Member } from "@fanfold/scheduler";
import { InvalidArgumentError } from "commander";
import type { JobCommandOptions } from "../commands/jobs.js";
import { ask, clusterOf } from "../connection/ask-leader.js";
import { schemed } from "../connection/tls-options.js";
import { printJson } from "../display/json-answer.js";
import { printWarning } from "../display/print-warning.js";
import { terminalSafe } from "../display/terminal-safe.js";
import { parsePeers } from "../option-values.js";

export function addMember(member: string, options: JobCommandOptions): Promise<void> {
  return changeMembers({ add: memberOf(member) }, options);
}

export function removeMember(id: string, options: JobCommandOptions): Promise<void> {
  return changeMembers({ remove: id }, options);
}

export function replaceMember(id: string, member: string, options: JobCommandOptions): Promise<void> {
  return changeMembers({ remove: id, add: memberOf(member) }, options);
}

/** @throws `MEMBERS_REFUSED` */
async function changeMembers({ add, remove }: MembersChange, options: JobCommandOptions): Promise<void> {
  const before = await ask(options, clusterOf);
  const ids = before.replicas.map(({ id }) => id);
  // Check here, because the leader treats the removal of an unknown member as a repeated request and accepts
  // it.
  if (remove !== undefined && !ids.includes(remove))
    throw new FanfoldError("MEMBERS_REFUSED", `${remove} is not among the coordinators ${ids.join(", ")}.`);
  const isEncrypted = before.replicas.some(({ url }) => url.startsWith("wss:"));
  const change = {
    ...(remove === undefined ? {} : { remove }),
    ...(add === undefined ? {} : { add: { id: add.id, url: schemed(add.url, isEncrypted) } }),
  };
  const result = await ask(options, (client) => client.request({ type: "changeMembers", change }));
  if (result.type !== "cluster")
    throw new FanfoldError("INTERNAL", `Unexpected reply from the coordinator: ${result.type}.`);
  // Ask again so that the new members are remembered. The given address may belong to the removed
  // coordinator.
  await ask(options, clusterOf).catch(() => undefined);
  const members = result.cluster.replicas.map(({ id, url }) => ({ id, url }));
  if (options.json) printJson({ members });
  else
    process.stdout.write(
      `${terminalSafe(`coordinators: ${members.map(({ id, url }) => `${id} (${url})`).join(", ")}`)}\n`,
    );
  if (members.length % 2 === 0)
    printWarning({
      code: "SETUP_PROBLEM",
      text: `${members.length} coordinators tolerate no more failures than ${members.length - 1}. Add or remove one more.`,
    });
}

function memberOf(text: string): Member {
  try {
    const [first, ...others] = parsePeers(text);
    if (first === undefined || others.length > 0)
      throw new InvalidArgumentError("Specify one coordinator at a time.");
    return { id: first[0], url: first[1] };
  } catch (cause) {
    throw new FanfoldError("USAGE", (cause as Error).message, { cause });
  }
}
