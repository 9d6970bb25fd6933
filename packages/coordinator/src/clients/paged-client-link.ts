import { type CoordinatorToClient, clientServiceCodec, pagesProtocol } from "@fanfold/protocol";
import { type Link, PagedLink } from "@fanfold/transport";

type ClientLink = Link<CoordinatorToClient>;

/**
 * Returns the coordinator's end of a client's link, which sends long lists in pages.
 *
 * @param olderProtocolOf returns the client's protocol, if it is that of an earlier release
 */
export function pagedClientLink(
  link: ClientLink,
  olderProtocolOf: (paged: ClientLink) => number | undefined,
): ClientLink {
  const readsPages = (): boolean => (olderProtocolOf(paged) ?? pagesProtocol) >= pagesProtocol;
  const paged: ClientLink = new PagedLink(link, {
    codec: clientServiceCodec,
    readsPages,
    onTooLarge: (message, { code, message: text }) => {
      const error = { code, message: readsPages() ? text : `${text}. Upgrade the client` };
      // A watcher asks for its job again when it has reconnected, and then gets the error.
      if (message.type === "reply") link.send({ type: "reply", requestId: message.requestId, error });
      else link.close(error.message);
    },
  });
  return paged;
}
