/**
 * Encodes messages as msgpack frames. Each incoming message is validated against its schema before it is
 * used.
 *
 * Only plain data travels: objects, arrays, strings, numbers, booleans, null and bytes. User data (params, keys,
 * values) travels as bytes in its own encoding, never as msgpack, which would lose `-0`, lone surrogates and Maps.
 */
import { FanfoldError } from "@fanfold/job";
import { type Command, type StoredCommand, tableFormat, upgradeCommand } from "@fanfold/scheduler";
import { Packr } from "msgpackr";
import * as v from "valibot";
import { shapeProblem } from "./frame-shape.js";
import { isPage, type LongList, type Page, pageSchema } from "./pages.js";

/**
 * Encodes and decodes the messages of a link. It has the same shape as the interface that package `transport`
 * declares.
 */
export interface MessageCodec<In, Out> {
  encode(message: Out): Uint8Array;
  decode(frame: Uint8Array): In;
  decodeOwn?(frame: Uint8Array): In;
  laneOf?(message: Out): string;
  readonly messageBytesMax?: number;
  /**
   * The lists that this end sends in pages, through a `PagedLink`. With it, `encode` throws `LIMIT_EXCEEDED` for a
   * message that the receiver would refuse as too large.
   */
  readonly sentLists?: readonly LongList[];
  /** The lists that this end gets in pages. Its handlers need `joiningPages`. */
  readonly receivedLists?: readonly LongList[];
}

/** The lane (an ordered stream within a link) of all messages that have no lane of their own. */
export const defaultLane = "";

/**
 * Bumped when a node of an older version could misread a message or a segment, refuse it as malformed, or draw another
 * conclusion from the same command.
 */
export const protocolVersion = 15;

/**
 * The protocols of the workers and clients that a coordinator accepts, so that a cluster can be upgraded under running jobs. Nothing
 * is translated: newer fields occur only in jobs that need a newer worker (`release` in `JobSpec`).
 */
export const servedProtocols: readonly number[] = [14, protocolVersion];

/** The largest frame. A bundle has at most 32 MiB, and long lists are sent in pages. */
export const frameBytesMax: number = 64 * 1024 * 1024;

const packr = new Packr({
  useRecords: false,
  moreTypes: false,
  structuredClone: false,
  int64AsType: "number",
});

const sharedFrames = new WeakMap<Page, Uint8Array>();

/** Creates a codec that encodes any `Out`, and decodes only messages that match `schema`. */
export function createCodec<In, Out>(
  schema: v.GenericSchema<unknown, In>,
  parts: Pick<MessageCodec<In, Out>, "laneOf" | "messageBytesMax" | "sentLists" | "receivedLists"> = {},
): MessageCodec<In, Out> {
  const { laneOf, sentLists, receivedLists, messageBytesMax = frameBytesMax } = parts;
  const pages = receivedLists && (pageSchema(receivedLists) as v.GenericSchema<unknown, In>);
  const listOf = ({ list }: Page): LongList | undefined => sentLists?.find(({ name }) => name === list);
  const encode = (message: Out): Uint8Array => {
    const frame = packr.pack(message);
    if (sentLists !== undefined && frame.length > messageBytesMax) throw tooLarge(message, frame.length);
    return frame;
  };
  return {
    ...parts,
    ...(laneOf && {
      laneOf: (message: Out) => (isPage(message) ? (listOf(message)?.lane ?? defaultLane) : laneOf(message)),
    }),
    encode: (message) => {
      if (!isPage(message) || listOf(message)?.isShared !== true) return encode(message);
      return sharedFrames.getOrInsertComputed(message, () => encode(message));
    },
    decodeOwn: (frame) => packr.unpack(frame) as In,
    decode: (frame) => {
      const problem = shapeProblem(frame);
      if (problem !== undefined)
        throw new FanfoldError("MESSAGE_INVALID", `A frame is malformed: ${problem}.`);
      let plain: unknown;
      try {
        plain = packr.unpack(frame);
      } catch (cause) {
        throw new FanfoldError("MESSAGE_INVALID", "A frame is not msgpack.", { cause });
      }
      const result = v.safeParse(pages !== undefined && isPage(plain) ? pages : schema, plain, {
        abortEarly: true,
      });
      if (result.success) return result.output;
      throw new FanfoldError("MESSAGE_INVALID", describeIssue(plain, result.issues[0]));
    },
  };
}

function tooLarge(message: unknown, bytes: number): FanfoldError {
  const type = isPage(message) ? message.list : (message as { readonly type?: string }).type;
  const text = `the message "${type}" is too large to send: ${Math.ceil(bytes / 2 ** 20)} MiB`;
  return new FanfoldError("LIMIT_EXCEEDED", text);
}

function describeIssue(plain: unknown, issue: v.BaseIssue<unknown>): string {
  const type =
    typeof plain === "object" && plain !== null && "type" in plain ? String(plain.type) : "untyped";
  const path = issue.path?.map((item) => String(item.key)).join(".") ?? "";
  return `A "${type.slice(0, 40)}" message is malformed at "${path.slice(0, 80)}": ${issue.message.slice(0, 120)}.`;
}

/** Encodes a command as a log entry. It names its format, because it may be decided or replayed after an upgrade. */
export function encodeCommand(command: Command): Uint8Array {
  return encodePlain({ ...command, format: tableFormat });
}

/** Decodes a log entry without validation, because the log has its own checksums. */
export function decodeCommand(entry: Uint8Array): Command {
  return upgradeCommand(packr.unpack(entry) as StoredCommand);
}

/**
 * Encodes plain data other than messages for nodes of the same version, such as a snapshot of the job table.
 */
export function encodePlain(value: unknown): Uint8Array {
  // The packer returns a view of a buffer that all messages share, and a log entry would keep that in memory. `Buffer.slice` does not copy.
  return Uint8Array.prototype.slice.call(packr.pack(value));
}

export function decodePlain(bytes: Uint8Array): unknown {
  return packr.unpack(bytes);
}
