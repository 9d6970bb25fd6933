/** A link over one WebSocket: the same code on the dialling and on the listening side. */
import { type ErrorCode, FanfoldError } from "@fanfold/job";
import { defaultLane } from "@fanfold/protocol";
import type { RawData, WebSocket } from "ws";
import type { Codec, Link, LinkHandlers } from "../ports.js";
import { decodePart, encodePart, isPartFrame, PartAssembler } from "./part-frame.js";
import { PartSender } from "./part-sender.js";

/** RFC 6455 close codes, section 7.4.1. */
const normalClosure = 1000;
const unsupportedData = 1007;
const policyViolation = 1008;
/** A close reason may have 123 bytes (RFC 6455, 5.5). */
const reasonBytesMax = 123;
/** How long a closing handshake may take before the socket is cut. */
const closeTimeoutMs = 2_000;

/** The part of a socket that a link uses. */
interface ByteStream {
  readonly bytesRead: number;
  readonly encrypted?: boolean;
  readonly remoteAddress?: string | undefined;
  cork(): void;
  uncork(): void;
}

export interface Connection {
  /** The socket underneath the WebSocket. */
  readonly stream: ByteStream;
  readonly frameBytesMax: number;
}

export interface WebSocketHandlers<In> extends LinkHandlers<In> {
  /** Called for an invalid message, which closes the link. */
  onInvalid?(): void;
}

export class WebSocketLink<In, Out> implements Link<Out> {
  readonly #socket: WebSocket;
  readonly #codec: Codec<In, Out>;
  readonly #handlers: WebSocketHandlers<In>;
  readonly #stream: ByteStream;
  readonly #assembler: PartAssembler;
  readonly #sender: PartSender;
  #assembledBytes = 0;
  #isGathering = false;
  #waiters: { bytesMax: number; resolve: () => void }[] = [];
  #closed = false;
  #isClosing = false;
  #reason: string | undefined;

  constructor(
    socket: WebSocket,
    codec: Codec<In, Out>,
    handlers: WebSocketHandlers<In>,
    { stream, frameBytesMax }: Connection,
  ) {
    this.#socket = socket;
    this.#stream = stream;
    const { messageBytesMax: bytesMax = frameBytesMax } = codec;
    this.#assembler = new PartAssembler(bytesMax);
    const send = (frame: Uint8Array): void => this.#sendFrame(frame);
    this.#sender = new PartSender({ bytesMax, nowMs: () => performance.now(), send });
    this.#codec = codec;
    this.#handlers = handlers;
    socket.binaryType = "nodebuffer";
    socket.on("message", (data, isBinary) => this.#receive(data, isBinary));
    // Without a listener, one oversize frame from a peer would end the process.
    socket.on("error", (error) => {
      this.#reason ??= error.message;
    });
    socket.on("close", (code, reason) => this.#ended(reason.toString() || `closed with code ${code}`));
  }

  get isOpen(): boolean {
    return !this.#closed && this.#socket.readyState === this.#socket.OPEN;
  }

  get isExposed(): boolean {
    const { encrypted = false, remoteAddress = "" } = this.#stream;
    return !encrypted && !/^(?:::1$|(?:::ffff:)?127\.)/.test(remoteAddress);
  }

  get bufferedBytes(): number {
    return this.#socket.bufferedAmount;
  }

  pendingBytes(lane?: string): number {
    return this.#sender.pendingBytes(lane);
  }

  get transferredBytes(): number {
    return this.#assembledBytes + this.#sender.takenBytes;
  }

  get receivedBytes(): number {
    return this.#stream.bytesRead;
  }

  send(message: Out): void {
    if (!this.isOpen) return;
    const frame = this.#codec.encode(message);
    const lane = this.#codec.laneOf?.(message);
    if (lane === undefined) this.#sendFrame(frame);
    else this.#sender.send(frame, lane);
  }

  #sendFrame(frame: Uint8Array): void {
    this.#socket.send(frame, { binary: true }, () => this.#wake());
    this.#gather();
  }

  /**
   * Batches writes. The first message of an event loop turn is sent at once, and the rest share one system
   * call. For many small messages, such as a leader's answers, system calls are the main cost.
   */
  #gather(): void {
    if (this.#isGathering) return;
    this.#isGathering = true;
    this.#stream.cork();
    process.nextTick(() => {
      this.#isGathering = false;
      this.#stream.uncork();
    });
  }

  drained(bytesMax: number): Promise<void> {
    if (!this.isOpen || this.bufferedBytes <= bytesMax) return Promise.resolve();
    return new Promise((resolve) => this.#waiters.push({ bytesMax, resolve }));
  }

  close(reason: string): void {
    this.#closeWith(normalClosure, reason);
  }

  /** Closes on a peer that breaks a rule, and tells it which by an error code. */
  refuse(code: ErrorCode, reason: string): void {
    this.#closeWith(policyViolation, `${code}: ${reason}`);
  }

  cut(reason: string): void {
    if (this.#closed) return;
    this.#isClosing = true;
    this.#reason ??= reason;
    this.#socket.terminate();
  }

  #closeWith(code: number, reason: string): void {
    if (this.#closed) return;
    // Send the default lane's queued messages before closing. The other lanes hold answers that nobody waits
    // for any more.
    if (this.isOpen) this.#sender.flush(defaultLane);
    this.#isClosing = true;
    this.#reason ??= reason;
    this.#socket.close(code, closeReason(reason));
    const timer = setTimeout(() => this.#socket.terminate(), closeTimeoutMs);
    timer.unref();
    this.#socket.once("close", () => clearTimeout(timer));
  }

  #receive(data: RawData, isBinary: boolean): void {
    // Ignore messages that the peer sent before it saw the close.
    if (this.#closed || this.#isClosing) return;
    let message: In;
    try {
      if (!isBinary || !Buffer.isBuffer(data))
        throw new FanfoldError("MESSAGE_INVALID", "Frames must be binary.");
      const whole = isPartFrame(data) ? this.#takePart(data) : data;
      if (whole === undefined) return;
      message = this.#codec.decode(whole);
    } catch (error) {
      this.#handlers.onInvalid?.();
      this.#closeWith(unsupportedData, FanfoldError.from(error, "MESSAGE_INVALID").message);
      return;
    }
    this.#handlers.onMessage(message);
  }

  /** Processes a part or an acknowledgement. Returns the whole message if this was its last part. */
  #takePart(data: Buffer): Uint8Array | undefined {
    const part = decodePart(data);
    if (part.type === "taken") {
      this.#sender.taken(part.count);
      return undefined;
    }
    const whole = this.#assembler.add(part);
    this.#assembledBytes += part.bytes.length;
    this.#sendFrame(encodePart({ type: "taken", count: part.bytes.length }));
    if (whole !== undefined) this.#pauseForTurn();
    return whole;
  }

  /** Node reads up to 2 MiB from a socket in one go. Decoding so many large messages in a row would delay timers and other links. */
  #pauseForTurn(): void {
    this.#socket.pause();
    setImmediate(() => this.#socket.resume());
  }

  #wake(): void {
    if (this.#waiters.length === 0) return;
    const ready = this.#waiters.filter((waiter) => !this.isOpen || this.bufferedBytes <= waiter.bytesMax);
    this.#waiters = this.#waiters.filter((waiter) => !ready.includes(waiter));
    for (const waiter of ready) waiter.resolve();
  }

  #ended(reason: string): void {
    if (this.#closed) return;
    this.#closed = true;
    for (const waiter of this.#waiters) waiter.resolve();
    this.#waiters = [];
    this.#handlers.onClose(this.#reason ?? reason);
  }
}

/** Truncates a reason to fit a close frame, at a character boundary and with `…`. */
function closeReason(text: string): string {
  if (Buffer.byteLength(text) <= reasonBytesMax) return text;
  const ellipsis = "…";
  let bytes = Buffer.byteLength(ellipsis);
  let kept = "";
  for (const character of text) {
    bytes += Buffer.byteLength(character);
    if (bytes > reasonBytesMax) break;
    kept += character;
  }
  return kept + ellipsis;
}
