/** A worker's part of `fanfold cluster check`: it tests a path, reads its clock, and connects to other workers. */
import { FanfoldError } from "@fanfold/job";
import { fetcherCodec, frameBytesMax, type Probe, type Probed } from "@fanfold/protocol";
import type { StorageView } from "@fanfold/scheduler";
import { listInputFiles, probeMarksAt } from "@fanfold/tables";
import { dialReason, type Surroundings } from "@fanfold/transport";
import { shufflePath } from "../shuffle/shuffle-holder.js";
import { ViewOfFiles, viewOfError } from "./storage-view.js";

export interface Prober {
  readonly workerId: string;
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
  const marks = probeMarksAt(path, probe);
  switch (step) {
    case "write":
      return await Promise.resolve(marks?.write(prober.workerId)).then(
        () => ({}),
        (error: Error) => ({ writeError: error.message }),
      );
    case "read": {
      const reached = await Promise.all(peers.map((peer) => whyUnreached(peer, prober)));
      const firstMark = await marks?.first();
      const unreached = reached.filter((text) => text !== undefined);
      return { view: await viewAt(path), unreached, ...(firstMark === undefined ? {} : { firstMark }) };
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
      await marks?.remove(prober.workerId);
      return {};
  }
}

async function viewAt(path: string): Promise<StorageView> {
  const view = new ViewOfFiles();
  try {
    for (const file of await listInputFiles([path], { skipsSpecialFiles: true }))
      view.add({ ...file, fileBytes: file.bytes });
  } catch (cause) {
    const error = FanfoldError.from(cause, "INPUT_UNREADABLE");
    // The path may be a future output, which has no files yet.
    if (error.code !== "INPUT_NOT_FOUND") return viewOfError(error);
  }
  return view.end();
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
