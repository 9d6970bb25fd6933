/** Large messages in parts, over a line that is played by hand. */
import { FanfoldError } from "@fanfold/job";
import { describe, expect, it } from "vitest";
import { decodePart, encodePart, isPartFrame, PartAssembler, partBytes } from "../src/links/part-frame.js";
import { PartSender } from "../src/links/part-sender.js";

const mebibyte = 1024 * 1024;
/** As on the wire: msgpack, whose first byte is never that of a part. */
const message = (name: string, length: number): Uint8Array => Buffer.alloc(length, name);

/** Takes what is sent when it is told to, and says which messages have arrived. */
class Line {
  readonly arrived: string[] = [];
  readonly sender: PartSender;
  readonly #assembler: PartAssembler;
  readonly #sent: Uint8Array[] = [];
  #nowMs = 0;

  constructor(bytesMax = 64 * mebibyte) {
    this.#assembler = new PartAssembler(bytesMax);
    const send = (frame: Uint8Array): void => void this.#sent.push(frame);
    this.sender = new PartSender({ bytesMax, nowMs: () => this.#nowMs, send });
  }

  /** The next frames arrive, and parts are confirmed; all by default. */
  pass(count = Number.POSITIVE_INFINITY): this {
    for (let passed = 0; passed < count; passed += 1) {
      const frame = this.#sent.shift();
      if (frame === undefined) break;
      this.#nowMs += 1;
      this.#take(Buffer.from(frame));
    }
    return this;
  }

  #take(frame: Buffer): void {
    let whole: Uint8Array | undefined = frame;
    if (isPartFrame(frame)) {
      const part = decodePart(frame);
      if (part.type === "taken") throw new Error("nobody confirms here");
      whole = this.#assembler.add(part);
      this.sender.taken(part.bytes.length);
    }
    if (whole !== undefined) this.arrived.push(`${String.fromCharCode(whole[0] ?? 0)} ${whole.length}`);
  }
}

describe("a sender of messages in parts", () => {
  it("lets small messages of other lanes pass a large one, and keeps the order within a lane", () => {
    const line = new Line();
    line.sender.send(message("a", mebibyte), "one");
    line.sender.send(message("b", 10), "one");
    line.sender.send(message("c", 10), "two");
    expect(line.pass(8).arrived).toEqual(["c 10"]);
    expect(line.pass().arrived).toEqual(["c 10", `a ${mebibyte}`, "b 10"]);
    expect([line.sender.pendingBytes(), line.sender.takenBytes]).toEqual([0, mebibyte]);
  });

  it("lets large messages of several lanes take turns: the shorter one arrives first", () => {
    const line = new Line();
    line.sender.send(message("a", 4 * mebibyte), "one");
    line.sender.send(message("b", mebibyte), "two");
    expect(line.pass().arrived).toEqual([`b ${mebibyte}`, `a ${4 * mebibyte}`]);
  });

  it("counts as pending what was not taken, and sends larger parts where they are taken quickly", () => {
    const line = new Line();
    line.sender.send(message("a", 8 * mebibyte), "one");
    let frames = 0;
    while (line.arrived.length === 0) {
      line.pass(1);
      frames += 1;
      expect(line.sender.pendingBytes("one") + line.sender.takenBytes).toBe(8 * mebibyte);
    }
    expect(frames).toBeLessThan((8 * mebibyte) / partBytes);
  });

  it("begins no message that the other side cannot keep beside those under way", () => {
    const line = new Line(3 * mebibyte);
    for (const name of ["a", "b", "c"]) line.sender.send(message(name, 2 * mebibyte), name);
    // The assembler refuses more than three at a time.
    expect(line.pass().arrived).toEqual(["a", "b", "c"].map((name) => `${name} ${2 * mebibyte}`));
  });

  it("sends what is left of a lane at once when it is flushed", () => {
    const line = new Line();
    line.sender.send(message("a", 8 * mebibyte), "one");
    line.sender.send(message("b", 1), "one");
    line.sender.send(message("c", 8 * mebibyte), "two");
    line.sender.flush("one");
    expect(line.sender.pendingBytes("one")).toBe(8 * mebibyte);
    expect(line.pass().arrived).toEqual([`a ${8 * mebibyte}`, "b 1", `c ${8 * mebibyte}`]);
  });

  it("refuses word of bytes that it has not sent", () => {
    const { sender } = new Line();
    expect(() => sender.taken(partBytes)).toThrow(FanfoldError);
  });
});

describe("a receiver of parts", () => {
  it.each([
    ["shorter parts than there are", { type: "part", number: 1, bytes: Buffer.alloc(1) }],
    ["more than it keeps", { type: "lastPart", number: 1, bytes: Buffer.alloc(2 * mebibyte) }],
  ] as const)("refuses %s", (_what, part) => {
    expect(() => new PartAssembler(mebibyte).add(part)).toThrow(FanfoldError);
  });

  it.each([
    ["a kind that there is not", Buffer.from([0xc1, 3, 0, 0, 0, 0])],
    ["a head cut short", Buffer.from([0xc1, 0, 0])],
  ])("refuses %s", (_what, frame) => {
    expect(() => decodePart(frame)).toThrow(FanfoldError);
  });

  it("reads what is written", () => {
    const part = { type: "lastPart", number: 2 ** 32 - 1, bytes: Buffer.from("rest") } as const;
    expect(decodePart(Buffer.from(encodePart(part)))).toEqual(part);
  });
});
