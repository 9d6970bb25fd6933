/** Checks every HTTP route against the access table, for each role and for tokens that are missing, wrong, expired or from another cluster. */
import type { IncomingMessage } from "node:http";
import { Authenticator, accessTable, roles, TokenSigner } from "@fanfold/transport";
import { describe, expect, it } from "vitest";
import { AccessControl } from "../src/http/access-control.js";
import { findRoute, httpRoutes } from "../src/http/routes.js";

const secret = "the-secret-of-this-cluster";
const nowMs = 1_700_000_000_000;
const signer = new TokenSigner(secret);
const access = new AccessControl({
  authenticator: new Authenticator({ secret, nowMs: () => nowMs }),
  hostNames: new Set(["ours.example"]),
  peers: () => [],
});

function request(headers: Record<string, string>): IncomingMessage {
  return { headers, socket: {} } as unknown as IncomingMessage;
}

function asking(token: string): IncomingMessage {
  return request({ authorization: `Bearer ${token}` });
}

const ttlMs = 60_000;
const wrong: Readonly<Record<string, IncomingMessage>> = {
  none: request({}),
  wrong: asking("wrong"),
  expired: asking(signer.create({ role: "client", ttlMs, nowMs: nowMs - 2 * ttlMs })),
  "of another cluster": asking(new TokenSigner("another").create({ role: "client", ttlMs, nowMs })),
  "in a cookie": request({ cookie: `token=${secret}` }),
  "as a password": request({ authorization: `Basic ${Buffer.from(`x:${secret}`).toString("base64")}` }),
};

describe("an HTTP route", () => {
  for (const route of httpRoutes) {
    it(`lets in who the table names: ${route.method} ${route.path}`, () => {
      for (const role of roles) {
        const shown = role === "admin" ? asking(secret) : asking(signer.create({ role, ttlMs, nowMs }));
        const expected = accessTable[route.access].includes(role) ? undefined : 403;
        expect(access.refusePeer(shown, route.access)?.status, role).toBe(expected);
      }
      for (const [what, shown] of Object.entries(wrong)) {
        expect(access.refusePeer(shown, route.access)?.status, what).toBe(
          route.access === "open" ? undefined : 401,
        );
      }
    });
  }

  it("that there is not is refused to strangers like any other", () => {
    for (const path of [
      "/etc/passwd",
      "/v1/jobs/..%2f..%2fx",
      "/v1/jobs/%00",
      "/v1/jobs/a b",
      "/v1/jobs/../../x",
    ]) {
      expect(findRoute("GET", path)).toBeUndefined();
    }
    expect(access.refusePeer(request({}))?.status).toBe(401);
  });

  it("tells who asks what their role is good for", () => {
    const mayControl = roles.filter((role) => {
      const shown =
        role === "admin" ? asking(secret) : asking(signer.create({ role, name: "n", ttlMs, nowMs }));
      const { role: told, mayControl: may } = access.whoAsks(shown);
      expect(told).toBe(role);
      return may;
    });
    expect(mayControl).toEqual(["admin", "client"]);
  });

  it("changes nothing by a method that a link can make a browser send", () => {
    const notPosted = httpRoutes.filter(({ method, access }) => access === "control" && method !== "POST");
    // It only reads, but it needs the role that may see a job's code.
    expect(notPosted.map(({ name }) => name)).toEqual(["params"]);
    expect(findRoute("GET", "/v1/jobs/j1/cancel")).toBe("method");
    expect(findRoute("TRACE", "/v1/jobs")).toBe("method");
  });

  it("is refused by Host and Origin, the open ones too", () => {
    const status = (headers: Record<string, string>): number | undefined =>
      access.refuseAddress(headers)?.status;
    expect(status({ host: "evil.example" })).toBe(403);
    expect(status({ host: "localhost.evil.example:7101" })).toBe(403);
    expect(status({})).toBe(403);
    expect(status({ host: "localhost:7101", origin: "http://evil.example" })).toBe(403);
    expect(status({ host: "localhost:7101", origin: "null" })).toBe(403);
    expect(status({ host: "localhost:7101", origin: "http://localhost:7101" })).toBeUndefined();
    expect(status({ host: "ours.example" })).toBeUndefined();
    // Nobody can rebind a bare address: by these, Prometheus finds containers.
    expect(status({ host: "10.1.2.3:7101" })).toBeUndefined();
    expect(status({ host: "[fd00::7]:7101" })).toBeUndefined();
    expect(status({ host: "10.1.2.3:7101", origin: "http://10.1.2.4:7101" })).toBe(403);
  });
});
