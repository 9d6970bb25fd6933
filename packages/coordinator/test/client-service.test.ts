import { FanfoldError } from "@fanfold/job";
import { protocolVersion } from "@fanfold/protocol";
import { expect, it } from "vitest";
import { ClientService } from "../src/clients/client-service.js";

function ask(
  service: ClientService,
  { request, peer }: { request: object; peer: object },
  send: (reply: unknown) => void,
): void {
  const link = { bufferedBytes: 0, pendingBytes: () => 0, send };
  const upgrade = (_codec: unknown, accept: (link: unknown) => { onMessage(message: unknown): void }) =>
    accept(link).onMessage({ requestId: 1, protocolVersion, request });
  service.route().accept(upgrade as never, peer as never);
}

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
    const reply = await new Promise((send) => ask(service, { request, peer: { role: "admin" } }, send));
    expect(reply).toMatchObject({ error: { code: "NOT_LEADER" } });
  },
);

it("shows the rows of a job with secrets only to its owner and to admins, even if jobs are not protected", () => {
  const outcomes: unknown[] = [];
  const note = (outcome: unknown): void => void outcomes.push(outcome);
  const service = new ClientService("token", {
    owners: "recorded",
    assertLeading: () => undefined,
    specOf: (jobId: string) => ({ owner: "ida", ...(jobId === "secret" && { secrets: { digest: "d" } }) }),
    handle: note,
  } as never);
  const [ida, max] = [
    { role: "client", name: "ida" },
    { role: "client", name: "max" },
  ];
  for (const [jobId, peer] of [
    ["secret", max],
    ["secret", ida],
    ["secret", { role: "admin" }],
    ["plain", max],
  ] as const)
    ask(service, { request: { type: "showRows", jobId }, peer }, note);
  expect(outcomes).toMatchObject([{ error: { code: "NOT_OWNER" } }, ...Array(3).fill({ type: "showRows" })]);
});

it("refuses a request over HTTP to resume a job that has ended without kept results", async () => {
  const resume = (job: object): Promise<unknown> =>
    new ClientService("token", {
      assertLeading: () => undefined,
      specOf: () => ({}),
      describeJob: () => ({ id: "j7", times: { committedMs: null }, ...job }),
      handle: () => expect.fail("passed on"),
    } as never).request("resume", "j7", { role: "admin", name: "root" }, true);
  for (const state of ["failed", "cancelled"])
    await expect(resume({ state })).rejects.toThrow(/no results to resume from.*fanfold retry j7/);
  await expect(resume({ state: "succeeded" })).rejects.toThrow("has succeeded");
  for (const job of [{ state: "failed", keptUntilMs: 1 }, { state: "paused" }])
    await expect(resume(job)).rejects.toThrow("passed on");
});

it("does not add another user's secrets to a schedule", async () => {
  const secrets = { digest: "d", key: "k" };
  const service = new ClientService("token", {
    table: () => ({ specs: () => [{ owner: "ida", secrets }] }),
  } as never);
  await expect(
    service.schedules({ type: "updateSchedule", name: "own", secrets }, { role: "client", name: "max" }),
  ).rejects.toMatchObject({ code: "NOT_OWNER" });
});
