/** Certificates and a key, as PEM strings. */
export interface TlsIdentity {
  /** The authority that signs the cluster's certificates. Default: the authorities that Node trusts. */
  readonly ca?: string;
  /**
   * This process's certificate; `key` is its private key. A listener needs both, and a client may present
   * them instead of a token.
   */
  readonly cert?: string;
  readonly key?: string;
  /** Set if the peer is on this machine. The certificate's authority is then checked, but not its name. */
  readonly isSameHost?: boolean;
}

/** Returns each certificate of a PEM text. */
export function certificatesIn(pem: string | undefined): string[] {
  return pem?.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [];
}
