import { FanfoldError } from "@fanfold/job";
import { protocolVersion } from "@fanfold/protocol";
import { expect, it } from "vitest";
import { ClientService } from "../src/clients/client-service.js";

it.each([{ type: "getJob", jobId: "j" }, { type: "watchJob", jobId: "j" }, { type: "listJobs" }])(
  "refuses $type if the term ends just after the lead was confirmed",
  async (request) => {
    let isLeading = true;
    const service = new ClientService("token", {
      assertLeading() {
        if (!isLeading) throw new FanfoldError("NOT_LEADER", "the leader is b");
      },
      async confirmLeading() {
        isLeading = false;
      },
      // A coordinator without a term knows no jobs.
      describeJob: () => undefined,
      describeJobs: () => [],
    } as never);
    const reply = await new Promise((send) => {
      const link = { bufferedBytes: 0, pendingBytes: () => 0, send };
      const upgrade = (_codec: unknown, accept: (link: unknown) => { onMessage(message: unknown): void }) =>
        accept(link).onMessage({ requestId: 1, protocolVersion, request });
      service.route().accept(upgrade as never, { role: "admin" } as never);
    });
    expect(reply).toMatchObject({ error: { code: "NOT_LEADER" } });
  },
);
