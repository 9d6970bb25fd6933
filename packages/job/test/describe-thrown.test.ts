import { runInNewContext } from "node:vm";
import { describe, expect, test } from "vitest";
import { describeThrown, FanfoldError } from "../src/index.js";

test("an error of this project is told without its code", () => {
  const error = new FanfoldError("USER_CODE_FAILED", "sum() takes numbers");
  expect(describeThrown(error)).toBe("FanfoldError: sum() takes numbers");
});

describe("what was thrown is told whole", () => {
  test("with what caused it, and what caused that", () => {
    const refused = new Error("connect ECONNREFUSED 127.0.0.1:80");
    const lost = new RangeError("no answer", { cause: refused });
    expect(describeThrown(new TypeError("fetch failed", { cause: lost }))).toBe(
      "TypeError: fetch failed, because of RangeError: no answer, because of Error: connect ECONNREFUSED 127.0.0.1:80",
    );
    expect(describeThrown(new Error("no price", { cause: "sold out" }))).toBe(
      'Error: no price, because of a string: "sold out"',
    );
  });

  test("with the errors that it gathers", () => {
    const many = new AggregateError([new Error("a is down"), new TypeError("b is odd"), "c"], "none left");
    expect(describeThrown(many)).toBe(
      'AggregateError: none left: a is down; TypeError: b is odd; a string: "c"',
    );
    const crowd = new AggregateError(Array.from({ length: 40 }, (_, i) => new Error(`mirror ${i}`)));
    expect(describeThrown(crowd)).toMatch(/mirror 0; .*mirror 10; and 29 more$/);
  });

  test("with the fields that its message does not have", () => {
    const error = Object.assign(new Error("refused by E5"), { code: "E5", status: 404, request: { big: 1 } });
    expect(describeThrown(error)).toBe("Error: refused by E5 (status: 404)");
  });

  test.each([
    [{ code: 5, at: [1, "x"] }, 'an object: {code: 5, at: [1, "x"]}'],
    ["no such shop", 'a string: "no such shop"'],
    [undefined, "undefined"],
    [null, "null"],
    [7n, "a bigint: 7n"],
    [[1, 2], "an array: [1, 2]"],
    [new Map([["a", 1]]), 'an object: Map [["a", 1]]'],
  ])("also when it is no error: %o", (thrown, text) => {
    expect(describeThrown(thrown)).toBe(text);
  });

  test("from another realm, where its class is another", () => {
    const foreign: unknown = runInNewContext('new TypeError("odd", { cause: new Error("why") })');
    expect(foreign instanceof Error).toBe(false);
    expect(describeThrown(foreign)).toBe("TypeError: odd, because of Error: why");
    const wrapped = new FanfoldError("USER_CODE_FAILED", "x", { cause: foreign });
    expect(wrapped.causeStack).toContain("TypeError: odd");
  });

  test("an answer of a service by its status", () => {
    expect(describeThrown(new Response("", { status: 503, statusText: "Busy" }))).toContain("status: 503");
  });

  test("but cut, with a count, where it is very long", () => {
    const text = describeThrown(new Error("x".repeat(10_000), { cause: new Error("the reason") }));
    expect(text).toContain("… (8000 more characters)");
    expect(text).toContain("because of Error: the reason");
    expect(describeThrown("y".repeat(1_000_000)).length).toBeLessThan(4_000);
  });

  test("once, where causes go in a circle", () => {
    const [a, b] = [new Error("a"), new Error("b")];
    a.cause = b;
    b.cause = a;
    expect(describeThrown(a)).toBe("Error: a, because of Error: b");
    const ring: { self?: unknown } = {};
    ring.self = ring;
    expect(describeThrown(ring)).toBe("an object: {self: (itself)}");
  });

  test("whatever its getters do", () => {
    const hostile = {
      get code(): never {
        throw new Error("no");
      },
    };
    expect(describeThrown(hostile)).toBe("an object: {code: undefined}");
    const proxy = new Proxy(
      {},
      {
        ownKeys: () => {
          throw new Error("no");
        },
        get: () => {
          throw new Error("no");
        },
      },
    );
    expect(describeThrown(proxy)).toBe("a value that cannot be displayed");
  });
});
