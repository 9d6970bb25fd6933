/** Stands between clients and a server on loopback, and breaks a connection at a chosen moment. */
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";

export class CuttingProxy {
  /** It closes this many new connections, as it would while its server is down. */
  refusalsLeft = 0;
  readonly #server: Server;
  #left = Number.POSITIVE_INFINITY;

  private constructor(port: number) {
    this.#server = createServer((client) => {
      if (this.refusalsLeft > 0) {
        this.refusalsLeft -= 1;
        client
          .on("error", () => undefined)
          .resume()
          .end();
        return;
      }
      const server = connect(port, "127.0.0.1");
      this.#pass(client, server);
      this.#pass(server, client);
    });
  }

  static async start(port: number): Promise<CuttingProxy> {
    const proxy = new CuttingProxy(port);
    await once(proxy.#server.listen(0, "127.0.0.1"), "listening");
    return proxy;
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port;
  }

  /** Runs `act`, and loses the request or answer of this number with its connection. Returns whether there were so many. */
  async cutAt(message: number, act: () => unknown): Promise<boolean> {
    this.#left = message;
    await Promise.allSettled([act()]);
    const wasCut = this.#left <= 0;
    this.#left = Number.POSITIVE_INFINITY;
    return wasCut;
  }

  close(): void {
    this.#server.close();
  }

  #pass(from: Socket, to: Socket): void {
    from.setNoDelay().on("error", () => undefined);
    from.on("close", () => to.end());
    from.on("data", (bytes) => {
      this.#left -= 1;
      if (this.#left === 0) for (const socket of [from, to]) socket.destroy();
      else to.write(bytes);
    });
  }
}
