/** A line that takes its time: passes what a server and its callers say, each way, at so many bytes a second. */
import { connect, createServer, type Server, type Socket } from "node:net";
import { Transform } from "node:stream";

/** What is passed at a time; the rest waits with its sender. */
const sliceBytes = 2 * 1024;
/** What timers are late by is made good. */
const timerLateMs = 20;

export class SlowLine {
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  /** Of callers, in all. */
  calledBytes = 0;

  /** `url` is the server's, `ws://host:port`. */
  static async to(url: string, bytesPerSecond: number): Promise<SlowLine> {
    const line = new SlowLine(Number(new URL(url).port), bytesPerSecond);
    await new Promise<void>((resolve) => line.#server.listen(0, "127.0.0.1", resolve));
    return line;
  }

  private constructor(port: number, bytesPerSecond: number) {
    this.#server = createServer((caller) => {
      const server = connect(port, "127.0.0.1");
      for (const [from, to] of [
        [caller, server],
        [server, caller],
      ] as const) {
        this.#sockets.add(from);
        from.on("error", () => undefined);
        from.on("close", () => {
          this.#sockets.delete(from);
          to.destroy();
        });
        if (from === caller) from.on("data", ({ length }) => (this.calledBytes += length));
        from.pipe(slowed(bytesPerSecond)).pipe(to);
      }
    });
  }

  get url(): string {
    const address = this.#server.address();
    return `ws://127.0.0.1:${typeof address === "object" && address !== null ? address.port : 0}`;
  }

  close(): void {
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
  }
}

function slowed(bytesPerSecond: number): Transform {
  let freeMs = 0;
  return new Transform({
    highWaterMark: sliceBytes,
    transform(chunk: Buffer, _encoding, done) {
      const pass = (at: number): void => {
        if (at >= chunk.length) {
          done();
          return;
        }
        const slice = chunk.subarray(at, at + sliceBytes);
        freeMs = Math.max(freeMs, performance.now() - timerLateMs) + (1_000 * slice.length) / bytesPerSecond;
        setTimeout(() => {
          this.push(slice);
          pass(at + slice.length);
        }, freeMs - performance.now());
      };
      pass(0);
    },
  });
}
