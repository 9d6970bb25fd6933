/**
 * The contender "record path alone": `node record-path-main.js JOB INPUT OUTPUT PROCESSES`. The processes share the tasks and
 * wait for each other between the phases; this one only tells them when all are there.
 */
import { fork } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import type { Team } from "./record-path.js";

/** What two workers have by default. */
const partitions = 4;

/** What a member brings to a meeting, and what it hears when all have come. */
interface Meeting {
  readonly brought: unknown;
}

const [job = "", input = "", output = "", processes = "1", index] = process.argv.slice(2);
if (index === undefined) await lead(Number(processes));
else await follow(memberOf(index));

async function follow(team: Team): Promise<void> {
  const { runRecordPath } = await import("./record-path.js");
  await runRecordPath({ job, input, output, partitions }, (_name, phase) => phase(), team);
}

async function lead(size: number): Promise<void> {
  const script = fileURLToPath(import.meta.url);
  const members = Array.from({ length: size }, (_, member) =>
    fork(script, [job, input, output, processes, String(member)], { serialization: "advanced" }),
  );
  let arrived: Meeting[] = [];
  for (const member of members) {
    member.on("message", (meeting: Meeting) => {
      arrived.push(meeting);
      if (arrived.length < size) return;
      const brought = arrived.find((one) => one.brought !== undefined)?.brought;
      arrived = [];
      for (const each of members) each.send({ brought });
    });
    member.on("exit", (code) => {
      if (code === 0) return;
      process.exitCode = 1;
      // They would wait for it.
      for (const each of members) each.kill();
    });
  }
  await Promise.all(members.map((member) => once(member, "exit")));
}

function memberOf(member: string): Team {
  return {
    size: Number(processes),
    index: Number(member),
    meet: async <T>(brought?: T) => {
      // Without anybody listening for messages, the process would not wait for one.
      const heard = once(process, "message");
      process.send!({ brought } satisfies Meeting);
      const [meeting] = (await heard) as [{ readonly brought: T | undefined }];
      return meeting.brought;
    },
  };
}
