/** Signs certificates with the intermediate key in a coordinator's folder. */
import { X509Certificate } from "node:crypto";
import type { Issuer } from "@fanfold/coordinator";
import type { ClusterSettings } from "@fanfold/protocol";
import { createCertificate, loopbackHosts } from "../connection/certificates.js";
import type { IdentityFolder } from "./identity-folder.js";

export function issuerIn(folder: IdentityFolder, settings: ClusterSettings): Issuer {
  const signer = { cert: folder.read("signer.pem"), key: folder.read("signer-key.pem") };
  const signerKey = new X509Certificate(signer.cert).publicKey;
  return {
    issue: async ({ name, role, publicKey, host }) => {
      // Clients identify a coordinator by its host name, so no other role may choose one. Workers are
      // identified by their role.
      const own = role === "coordinator" && host !== undefined ? [host] : [];
      const hosts = role === "coordinator" || role === "worker" ? [...loopbackHosts, ...own] : [];
      const holder = { name, role, publicKey, hosts, ttlMs: settings.certificateTtlMs };
      // Include the root certificate, because a joining machine finds it in the chain by its fingerprint.
      return `${await createCertificate(holder, signer)}${signer.cert}${folder.read("ca.pem")}`;
    },
    keyOf: (der) => {
      const certificate = new X509Certificate(der);
      return certificate.verify(signerKey) ? certificate.publicKey : undefined;
    },
    secrets: () => ({
      secret: folder.read("secret").trim(),
      signer: signer.cert,
      signerKey: signer.key,
      settings,
    }),
  };
}
