/** Encodes Paxos messages as msgpack, and validates their shape before they reach the replica. */
import { FanfoldError, isByteArray } from "@fanfold/job";
import { type Message, messageShape, type Trail } from "@fanfold/paxos";
import { decodePlain, encodePlain, isCommand } from "@fanfold/protocol";
import { JobTable, type TableSnapshot } from "@fanfold/scheduler";

/** The job table's commands and snapshots are bytes; applying a command has no result. */
const isMessage = messageShape({
  isCommand,
  isResult: (value) => value === null,
  isState: (value, trail) => isByteArray(value) && isTable(value, trail),
});

export function encodeMessage(message: Message): Uint8Array {
  return encodePlain(message);
}

/** @throws `MESSAGE_INVALID` */
export function decodeMessage(bytes: Uint8Array): Message {
  let message: unknown;
  try {
    message = decodePlain(bytes);
  } catch (cause) {
    throw new FanfoldError("MESSAGE_INVALID", "a Paxos message is not valid msgpack", { cause });
  }
  if (isMessage(message)) return message;
  // Validate again to find the reason. Recording the path costs time, and nearly all messages are valid.
  const trail: Trail = [];
  isMessage(message, trail);
  const where = trail.reverse().join(" > ");
  throw new FanfoldError("MESSAGE_INVALID", `a Paxos message is malformed at ${where || "its start"}`);
}

/** Whether a job table can be restored from the bytes. Snapshots are rare, so it simply tries. */
function isTable(bytes: Uint8Array, trail?: Trail): boolean {
  try {
    JobTable.fromSnapshot(decodePlain(bytes) as TableSnapshot).checksum();
    return true;
  } catch (error) {
    trail?.push((error as Error).message);
    return false;
  }
}
