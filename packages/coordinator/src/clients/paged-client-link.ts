import { type CoordinatorToClient, clientServiceCodec } from "@fanfold/protocol";
import { type Link, PagedLink } from "@fanfold/transport";

type ClientLink = Link<CoordinatorToClient>;

/** Returns the coordinator's end of a client's link, which sends long lists in pages. */
export function pagedClientLink(link: ClientLink): ClientLink {
  return new PagedLink(link, {
    codec: clientServiceCodec,
    onTooLarge: (message, { code, message: text }) => {
      const error = { code, message: text };
      // A watcher asks for its job again when it has reconnected, and then gets the error.
      if (message.type === "reply") link.send({ type: "reply", requestId: message.requestId, error });
      else link.close(error.message);
    },
  });
}
