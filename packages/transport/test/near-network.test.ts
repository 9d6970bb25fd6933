/** What the network of a single process adds to links: who may come in, and from where. */
import { afterEach, expect, it } from "vitest";
import {
  Authenticator,
  type Codec,
  connectInMemory,
  dial,
  type Link,
  type Listener,
  nearNetwork,
  type Peer,
} from "../src/index.js";

const codec: Codec<string, string> = {
  encode: (message) => Buffer.from(message),
  decode: (frame) => Buffer.from(frame).toString(),
};
const marking: typeof codec = { ...codec, decodeOwn: (frame) => `unchecked ${codec.decode(frame)}` };
const listeners: Listener[] = [];

afterEach(async () => {
  for (const listener of listeners.splice(0)) await listener.close();
});

const secret = "the-secret-of-the-cluster";

/** A listener of this process that answers each message, with a route for workers alone. */
async function answering(): Promise<{
  readonly listener: Listener;
  readonly peers: Peer[];
  readonly network: ReturnType<typeof nearNetwork>;
}> {
  const network = nearNetwork();
  const peers: Peer[] = [];
  const authenticator = new Authenticator({ secret, nowMs: () => Date.now() });
  const listener = await network.listen({ frameBytesMax: 1_000, authenticator }, [
    {
      path: "/v1/work",
      token: secret,
      access: "work",
      accept: (upgrade, peer) => {
        peers.push(peer);
        upgrade<string, string>(marking, (link) => ({
          onMessage: (message) => link.send(`heard ${message}`),
          onClose: () => undefined,
        }));
      },
    },
  ]);
  listeners.push(listener);
  return { listener, peers, network };
}

function firstAnswer(
  dialNetwork: typeof dial,
  url: string,
  token: string,
  ownCodec = codec,
): Promise<{ readonly answer: string; readonly link: Link<string>; readonly closed: Promise<string> }> {
  return new Promise((resolve, reject) => {
    let tellClosed: (reason: string) => void = () => undefined;
    const closed = new Promise<string>((told) => {
      tellClosed = told;
    });
    const options = { url, path: "/v1/work", token, frameBytesMax: 1_000 };
    let link: Link<string> | undefined;
    const onMessage = (answer: string): void => resolve({ answer, link: link!, closed });
    dialNetwork<string, string>(options, ownCodec, { onMessage, onClose: tellClosed }).then((opened) => {
      link = opened;
      opened.send("hello");
    }, reject);
  });
}

it("serves its own process and others alike", async () => {
  const { listener, peers, network } = await answering();
  expect((await firstAnswer(network.dial, listener.url, secret)).answer).toBe("heard hello");
  expect((await firstAnswer(dial, listener.url, secret)).answer).toBe("heard hello");
  expect(peers.map(({ role }) => role)).toEqual(["admin", "admin"]);
});

it("skips validation only for what a listener of its own process sends", async () => {
  const { listener, network } = await answering();
  expect((await firstAnswer(network.dial, listener.url, secret, marking)).answer).toBe(
    "unchecked heard hello",
  );
  expect((await firstAnswer(dial, listener.url, secret, marking)).answer).toBe("heard hello");
});

it("lets in whom a listener would, and nobody else", async () => {
  const { listener, peers, network } = await answering();
  const signer = new Authenticator({ secret, nowMs: () => Date.now() }).signer!;
  const tokenOf = (role: "worker" | "read-only"): string =>
    signer.create({ role, name: "anna", ttlMs: 60_000, nowMs: Date.now() });
  expect((await firstAnswer(network.dial, listener.url, tokenOf("worker"))).answer).toBe("heard hello");
  expect(peers.at(-1)).toMatchObject({ role: "worker", name: "anna" });
  for (const token of ["", "wrong", tokenOf("read-only")])
    await expect(firstAnswer(network.dial, listener.url, token)).rejects.toMatchObject({
      code: "UNAUTHORIZED",
    });
  expect(peers).toHaveLength(1);
});

it("loses no message behind one whose receiver throws", () => {
  const heard: string[] = [];
  const wakes: (() => void)[] = [];
  const onMessage = (message: string): void => {
    if (message === "bad") throw new Error("a bad receiver");
    heard.push(message);
  };
  const silent = { codec, handlers: { onMessage: () => undefined, onClose: () => undefined } };
  const { left } = connectInMemory<string, string>(
    silent,
    { codec, handlers: { onMessage, onClose: () => undefined } },
    (deliver) => wakes.push(deliver),
  );
  for (const message of ["one", "bad", "two"]) left.send(message);
  expect(wakes).toHaveLength(1);
  expect(wakes[0]).toThrow("a bad receiver");
  expect(wakes).toHaveLength(2);
  wakes[1]!();
  expect(heard).toEqual(["one", "two"]);
});

it("ends its links with the listener, and then finds nobody", async () => {
  const { listener, network } = await answering();
  const { closed, link } = await firstAnswer(network.dial, listener.url, secret);
  await listener.close();
  expect(await closed).toBe("the listener was closed");
  expect(link.isOpen).toBe(false);
  await expect(firstAnswer(network.dial, listener.url, secret)).rejects.toMatchObject({
    code: "CONNECTION_LOST",
  });
});
