import { expect, it } from "vitest";
import { encodeValue } from "../../records/src/index.js";
import { paramsView } from "../src/http/job-params.js";

const shown = (params: unknown) =>
  Object.fromEntries(paramsView(encodeValue(params)).params.map(({ name, value }) => [name, value]));

it("shows parameters of any type as text", () => {
  expect(shown({ day: "2024-01-02", maxTokens: 5, key: "id", ids: [1n], nested: { on: true } })).toEqual({
    day: "2024-01-02",
    maxTokens: "5",
    key: "id",
    ids: "[ 1n ]",
    nested: "{ on: true }",
  });
});

it("hides secrets by their name, also nested and within URLs", () => {
  const secret = "hunter2";
  const params = {
    API_KEY: secret,
    db: `postgres://me:${secret}@host/shop?sslmode=require&password=${secret}`,
    service: { list: [{ accessToken: secret }], headers: new Map([["Authorization", secret]]) },
  };
  expect(JSON.stringify(shown(params))).not.toContain(secret);
  expect(shown(params)["db"]).toBe("postgres://me:(hidden)@host/shop?sslmode=require&password=(hidden)");
});

it("says when parameters are too many, too large or unreadable", () => {
  const many = Object.fromEntries(Array.from({ length: 101 }, (_, i) => [`p${i}`, "x".repeat(5_000)]));
  const view = paramsView(encodeValue(many));
  expect([view.isComplete, view.params.length, view.params[0]?.value.length]).toEqual([false, 100, 501]);
  for (const encoded of [encodeValue({ data: "x".repeat(2 ** 20) }), Uint8Array.of(255, 255)])
    expect(paramsView(encoded)).toEqual({ params: [], isComplete: false });
});
