import type { Link, LinkHandlers } from "@fanfold/transport";

/** The other end of a link: what was sent to it, and what it says. */
export class End<Heard, Said> {
  readonly heard: Heard[] = [];
  handlers: LinkHandlers<Said> | undefined;
  readonly link: Link<Heard> = {
    send: (message) => void this.heard.push(message),
    close: (reason) => this.handlers?.onClose(reason),
    cut: (reason) => this.handlers?.onClose(reason),
    drained: () => Promise.resolve(),
    bufferedBytes: 0,
    receivedBytes: 0,
    transferredBytes: 0,
    pendingBytes: () => 0,
    isOpen: true,
  };

  say(message: Said): void {
    this.handlers?.onMessage(message);
  }
}
