/**
 * The format of the blocks that tasks exchange, which is Hadoop's `rawbytes`: key length, key, value length,
 * value. The key begins with the *route*, a number that identifies the partition, and the value is a piece of
 * a task's output for that route. The key may also have the index of the stage input (*read*) that the block
 * is for, and then its target task.
 */

/** A piece of one task's output for one partition, which `route` identifies. */
export interface Block {
  readonly route: number;
  /** The task that wrote the block. */
  readonly task: number;
  /** The piece's position in the task's output for this route. `total` is the length of that output. */
  readonly offset: number;
  readonly total: number;
  readonly bytes: Buffer;
  /** The block's index in `EngineStage.reads` of the receiving stage. The engine sets it. */
  readonly read: number;
}

export type WrittenBlock = Omit<Block, "read">;

/**
 * A reserved route (partition number). An empty block with this route tells the engine that the task's loop
 * has ended. No task reads that block.
 */
export const loopEndRoute = 0xffff_ffff;

/** The destination of a block that Hadoop's partitioner routes. */
export interface Address {
  readonly read: number;
  readonly task: number;
}

const keyBytes = 24;
/**
 * The sizes in bytes of the two parts of a block's address: the index of the stage input that the block is
 * for, and the salt from which the partitioner computes the target task.
 */
const readBytes = 1;
const saltBytes = 4;
const keySizes: readonly number[] = [keyBytes, keyBytes + readBytes, keyBytes + readBytes + saltBytes];
/** The maximum size of a block. Larger ones would make engines buffer more. */
export const blockBytesMax: number = 128 * 1024;
/** The largest accepted length of a block's value. A larger one means that the stream is corrupt. */
const valueBytesMax: number = 16 * 1024 * 1024;

export function encodeBlock({ route, task, offset, total, bytes }: WrittenBlock, address?: Address): Buffer {
  const key = address === undefined ? keyBytes : keyBytes + readBytes + saltBytes;
  const head = Buffer.alloc(4 + key + 4);
  head.writeUInt32BE(key, 0);
  head.writeUInt32BE(route, 4);
  head.writeUInt32BE(task, 8);
  head.writeDoubleBE(offset, 12);
  head.writeDoubleBE(total, 20);
  if (address !== undefined) {
    head.writeUInt8(address.read, 4 + keyBytes);
    writeSalt(head, 4 + keyBytes + readBytes, address.task);
  }
  head.writeUInt32BE(bytes.length, 4 + key);
  return Buffer.concat([head, bytes]);
}

/**
 * Hadoop's `BinaryPartitioner` takes the hash of the bytes, which starts at 1 and is multiplied by 31 before each signed byte is added,
 * modulo the number of partitions. The salt is chosen so that its hash is the task's number itself.
 */
function writeSalt(head: Buffer, at: number, task: number): void {
  let rest = task - 31 ** saltBytes;
  for (let index = 0; index < saltBytes; index += 1) {
    const weight = 31 ** (saltBytes - 1 - index);
    const digit = Math.round(rest / weight);
    head.writeInt8(digit, at + index);
    rest -= digit * weight;
  }
}

/** Yields the blocks of a byte stream. @throws if the stream is truncated or malformed */
export async function* readBlocks(chunks: AsyncIterable<Buffer>): AsyncGenerator<Block, void, undefined> {
  let held: Buffer = Buffer.alloc(0);
  for await (const chunk of chunks) {
    held = held.length === 0 ? chunk : Buffer.concat([held, chunk]);
    let at = 0;
    for (let end = blockEnd(held, at); end !== undefined; end = blockEnd(held, at)) {
      yield decodeBlock(held.subarray(at, end));
      at = end;
    }
    held = held.subarray(at);
  }
  if (held.length > 0)
    throw new Error(`the stream of blocks ends within a block, after ${held.length} bytes`);
}

/** Returns the end of the block at `start`; undefined if it is incomplete. */
function blockEnd(bytes: Buffer, start: number): number | undefined {
  if (bytes.length < start + 4) return undefined;
  const key = bytes.readUInt32BE(start);
  if (!keySizes.includes(key)) throw new Error(`not a stream of blocks: a key of ${key} bytes`);
  const valueAt = start + 4 + key;
  if (bytes.length < valueAt + 4) return undefined;
  const value = bytes.readUInt32BE(valueAt);
  if (value > valueBytesMax) throw new Error(`not a stream of blocks: a value of ${value} bytes`);
  const end = valueAt + 4 + value;
  return bytes.length < end ? undefined : end;
}

function decodeBlock(bytes: Buffer): Block {
  const key = bytes.readUInt32BE(0);
  return {
    route: bytes.readUInt32BE(4),
    task: bytes.readUInt32BE(8),
    offset: bytes.readDoubleBE(12),
    total: bytes.readDoubleBE(20),
    read: key === keyBytes ? 0 : bytes.readUInt8(4 + keyBytes),
    bytes: bytes.subarray(4 + key + 4),
  };
}
