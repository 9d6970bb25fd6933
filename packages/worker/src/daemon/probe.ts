/** A worker's part of `fanfold cluster check`: it tests a path, reads its clock, and connects to other workers. */
import { FanfoldError } from "@fanfold/job";
import { fetcherCodec, frameBytesMax, type Probe, type Probed } from "@fanfold/protocol";
import { dialReason, type Surroundings } from "@fanfold/transport";
import { shufflePath } from "../shuffle/shuffle-holder.js";
import type { Storage } from "../storage/storage-calls.js";
import { viewOfError } from "../storage/storage-view.js";

export interface Prober {
  readonly workerId: string;
  readonly storage: Storage;
  readonly surroundings: Surroundings;
  /** The token for other workers. */
  token(): string;
}

export async function answerProbe(order: Probe, prober: Prober): Promise<Probed> {
  const clockMs = prober.surroundings.clock.nowMs();
  return {
    type: "probed",
    probe: order.probe,
    step: order.step,
    clockMs,
    ...(await findings(order, prober)),
  };
}

async function findings({ probe, step, path, peers }: Probe, prober: Prober): Promise<Partial<Probed>> {
  const storage = prober.storage.of(path);
  switch (step) {
    case "write":
      return await storage.writeProbeMark(path, probe, prober.workerId).then(
        () => ({}),
        (error: Error) => ({ writeError: error.message }),
      );
    case "read": {
      const reached = await Promise.all(peers.map((peer) => whyUnreached(peer, prober)));
      const firstMark = await storage.firstProbeMark(path, probe).catch(() => undefined);
      const view = await storage
        .viewAt(path)
        .catch((error: unknown) => viewOfError(FanfoldError.from(error, "INPUT_UNREADABLE")));
      const unreached = reached.filter((text) => text !== undefined);
      return { view, unreached, ...(firstMark === undefined ? {} : { firstMark }) };
    }
    case "reach": {
      const errors = await Promise.all(peers.map((peer) => dialError(peer, prober)));
      // Report only connection errors. An authentication error may just mean that the peer has only just
      // joined, and does not know the key for tokens yet.
      return {
        unreached: errors.flatMap((error) => (error?.code === "CONNECTION_LOST" ? [error.message] : [])),
      };
    }
    case "remove":
      await storage.removeProbeMark(path, probe, prober.workerId).catch(() => undefined);
      return {};
  }
}

async function whyUnreached(peer: Probe["peers"][number], prober: Prober): Promise<string | undefined> {
  const error = await dialError(peer, prober);
  return error && `worker ${peer.workerId} at ${peer.url}: ${dialReason(error) ?? error.message}`;
}

async function dialError(
  { url }: Probe["peers"][number],
  { surroundings, token }: Prober,
): Promise<FanfoldError | undefined> {
  const options = { url, path: shufflePath, token: token(), frameBytesMax, believedRole: "worker" as const };
  try {
    const link = await surroundings.network.dial(options, fetcherCodec, {
      onMessage: () => undefined,
      onClose: () => undefined,
    });
    link.close("done");
    return undefined;
  } catch (error) {
    return FanfoldError.from(error);
  }
}
