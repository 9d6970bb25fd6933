/** Keeps the open links of a listener, to close those whose credentials stop being valid before they expire. */
import type { IncomingMessage } from "node:http";
import { bearerOf } from "../access/authenticator.js";
import { certificatesIn } from "../access/tls-identity.js";
import type { Link } from "../ports.js";

interface OpenLink {
  readonly link: Pick<Link<never>, "cut">;
  readonly request: IncomingMessage;
  /** Checks the credentials of the request again. */
  isAdmitted(): boolean;
}

export class OpenLinks {
  readonly #links = new Set<OpenLink>();
  #authorities: readonly string[];

  constructor(ca: string | undefined) {
    this.#authorities = certificatesIn(ca);
  }

  /** Returns the function to call when the link has closed. */
  add(link: OpenLink): () => void {
    this.#links.add(link);
    return () => void this.#links.delete(link);
  }

  closeRefused(): void {
    for (const { link, isAdmitted } of [...this.#links])
      if (!isAdmitted()) link.cut("its credentials are no longer valid");
  }

  /**
   * Sets the trusted authorities. Only a handshake checks a certificate, so all peers that have shown one
   * must connect again when an authority is dropped.
   */
  trust(ca: string | undefined): void {
    const before = this.#authorities;
    this.#authorities = certificatesIn(ca);
    if (before.every((authority) => this.#authorities.includes(authority))) return;
    for (const { link, request } of [...this.#links])
      if (bearerOf(request.headers) === undefined) link.cut("the authority has changed");
  }
}
