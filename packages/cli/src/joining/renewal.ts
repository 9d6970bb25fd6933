/** Renews a certificate after a third of its life. The key stays the same, so only one file changes. */
import { createPublicKey, X509Certificate } from "node:crypto";
import { enrolmentPaths, type JoinAnswer } from "@fanfold/protocol";
import { hostOfUrl } from "@fanfold/transport";
import { backdatedMs } from "../connection/certificates.js";
import { tlsIdentityOf } from "../connection/tls-options.js";
import { type Address, urlOf } from "../option-values.js";
import { askCoordinators } from "./enrolment-client.js";
import type { IdentityFolder } from "./identity-folder.js";
import { issuerIn } from "./issuer.js";

export interface Renewer {
  /** Returns the URLs of the coordinators that are currently known. */
  urls(): readonly string[];
  onFailure(error: Error): void;
}

/**
 * The longest pause between checks of the certificate. A coordinator checks often, so that it recovers soon
 * after its clock is corrected.
 */
const pauseMaxMs = { coordinator: 5_000, others: 600_000 } as const;

/** Whether the certificate has expired, is missing or is damaged. */
export function hasExpired(folder: IdentityFolder): boolean {
  return storedLife(folder).untilMs <= Date.now();
}

/** Renews the certificate whenever that is due, from now until the process ends. A failed renewal is reported and retried. */
export async function keepRenewed(folder: IdentityFolder, renewer: Renewer): Promise<void> {
  const signsItself = folder.identity?.settings !== undefined;
  const renewIfDue = async (): Promise<void> => {
    const { fromMs, untilMs } = storedLife(folder);
    // The certificate was made with a clock that was ahead. Only a coordinator can replace it, because others
    // must present it in order to renew it.
    const isEarly = signsItself && Date.now() < fromMs - backdatedMs;
    if (isEarly || Date.now() >= fromMs + (untilMs - fromMs) / 3)
      await renew(folder, renewer.urls()).catch((error: Error) => renewer.onFailure(error));
    const life = storedLife(folder);
    const mostMs = signsItself ? pauseMaxMs.coordinator : pauseMaxMs.others;
    // Check at short intervals instead of setting one long timer, because timers stop while a laptop sleeps.
    setTimeout(renewIfDue, Math.min(Math.max((life.untilMs - life.fromMs) / 30, 500), mostMs)).unref();
  };
  await renewIfDue();
}

/** Renews the certificate. A coordinator signs its own, so it can start even after a long downtime. */
export async function renew(folder: IdentityFolder, urls: readonly string[]): Promise<void> {
  const { name = "", settings, options } = folder.identity ?? {};
  if (settings !== undefined) {
    const host = hostOfUrl(urlOf(options?.["advertise"] as Address));
    const publicKey = createPublicKey(folder.read("key.pem"));
    folder.write(
      "cert.pem",
      await issuerIn(folder, settings).issue({ name, role: "coordinator", publicKey, host }),
    );
    return;
  }
  const { certificate, members } = await askCoordinators<Pick<JoinAnswer, "certificate" | "members">>({
    urls,
    path: enrolmentPaths.renew,
    body: {},
    tls: tlsIdentityOf(folder.options) ?? {},
    patienceMs: 0,
  });
  const { fromMs, untilMs } = lifeOf(certificate);
  if (Date.now() < fromMs - backdatedMs || Date.now() >= untilMs)
    throw new Error("the new one is not valid now: the coordinator's clock differs from this machine's");
  folder.write("cert.pem", certificate);
  folder.update({ coordinators: members });
}

interface Life {
  readonly fromMs: number;
  readonly untilMs: number;
}

function storedLife(folder: IdentityFolder): Life {
  try {
    return lifeOf(folder.read("cert.pem"));
  } catch {
    return { fromMs: 0, untilMs: 0 };
  }
}

function lifeOf(certificate: string): Life {
  const { validFrom, validTo } = new X509Certificate(certificate);
  return { fromMs: Date.parse(validFrom) + backdatedMs, untilMs: Date.parse(validTo) };
}
