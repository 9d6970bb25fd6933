/** Answers one fetch, at the pace of the slower of the disk and the reader. */
import { chunkBytesMax, type ShuffleReply } from "@fanfold/protocol";
import type { Link } from "@fanfold/transport";
import type { Fetch } from "../disk/partition-replies.js";
import type { JobFolders } from "../job-folders.js";

/** How many bytes may wait in memory for a slow reader, besides the chunk being sent. */
const unsentBytesMax: number = 2 * chunkBytesMax;

export type Replies = Pick<Link<ShuffleReply>, "send" | "drained" | "isOpen">;

export interface SegmentShelf {
  readonly folders: JobFolders;
  /** Resolves after the process has handled its timers and sockets. */
  nextTurn(): Promise<void>;
}

export async function sendPartition(
  fetch: Fetch,
  link: Replies,
  { folders, nextTurn }: SegmentShelf,
): Promise<void> {
  const { disk } = folders;
  const handle = folders.newHandle();
  try {
    for (let next = disk.beginFetch(handle, fetch); ; next = disk.continueFetch(handle)) {
      const [replies] = await Promise.all([next, link.drained(unsentBytesMax)]);
      for (const reply of replies) link.send(reply);
      if (!link.isOpen || replies.at(-1)?.type === "done") return;
      await nextTurn();
    }
  } finally {
    void disk.close(handle);
  }
}
