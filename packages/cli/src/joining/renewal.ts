/** Renews a certificate after a third of its life. The key stays the same, so only one file changes. */
import { createPublicKey, X509Certificate } from "node:crypto";
import { enrolmentPaths, type JoinAnswer } from "@fanfold/protocol";
import { hostOfUrl } from "@fanfold/transport";
import { backdatedMs } from "../certificates.js";
import { type Address, urlOf } from "../option-values.js";
import { tlsIdentityOf } from "../tls-options.js";
import { enquire } from "./enrolment-client.js";
import type { IdentityFolder } from "./identity-folder.js";
import { issuerIn } from "./issuer.js";

export interface Renewer {
  /** The coordinators as far as they are known now. */
  urls(): readonly string[];
  onFailure(error: Error): void;
}

export function hasExpired(folder: IdentityFolder): boolean {
  return lifeOf(folder).untilMs <= Date.now();
}

/** Renews now if it is due, and again until the process ends. A failure is reported, and tried again. */
export async function keepRenewed(folder: IdentityFolder, renewer: Renewer): Promise<void> {
  const { fromMs, untilMs } = lifeOf(folder);
  const renewIfDue = async (): Promise<void> => {
    try {
      const life = lifeOf(folder);
      if (Date.now() >= life.fromMs + (life.untilMs - life.fromMs) / 3) await renew(folder, renewer.urls());
    } catch (error) {
      renewer.onFailure(error as Error);
    }
    // Short pauses, not one long timer, because timers stand still while a laptop sleeps.
    setTimeout(renewIfDue, Math.min(Math.max((untilMs - fromMs) / 30, 500), 600_000)).unref();
  };
  await renewIfDue();
}

/** A coordinator signs its own certificate, so it can start after any time. */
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
  const { certificate, members } = await enquire<Pick<JoinAnswer, "certificate" | "members">>({
    urls,
    path: enrolmentPaths.renew,
    body: {},
    tls: tlsIdentityOf(folder.options) ?? {},
    patienceMs: 0,
  });
  folder.write("cert.pem", certificate);
  folder.update({ coordinators: members });
}

function lifeOf(folder: IdentityFolder): { readonly fromMs: number; readonly untilMs: number } {
  const { validFrom, validTo } = new X509Certificate(folder.read("cert.pem"));
  return { fromMs: Date.parse(validFrom) + backdatedMs, untilMs: Date.parse(validTo) };
}
