import { describe, expect, it } from "vitest";
import { advertisedUrl, checkAdvertised } from "../src/daemon/advertised-url.js";

const listener = { port: 7200, url: "wss://[::]:7200" };

describe("the address that others are told", () => {
  it.each([
    ["w1.example", "wss://w1.example:7200"],
    ["w1.example:80", "wss://w1.example:80"],
    ["10.0.0.5", "wss://10.0.0.5:7200"],
    ["10.0.0.5:30200", "wss://10.0.0.5:30200"],
    ["fd00::5", "wss://[fd00::5]:7200"],
    ["[fd00::5]", "wss://[fd00::5]:7200"],
    ["[fd00::5]:30200", "wss://[fd00::5]:30200"],
    ["[fd00::5:7200]", "wss://[fd00::5:7200]:7200"],
  ])("is, of %s, %s", (advertise, url) => {
    expect(() => checkAdvertised(advertise, listener.port)).not.toThrow();
    expect(advertisedUrl(listener, advertise)).toBe(url);
    expect(new URL(url).host).toBe(url.replace("wss://", ""));
  });

  it("is not an IPv6 address with a port that would become a part of it", () => {
    expect(() => checkAdvertised("fd00::5:7200", 7200)).toThrow(/fd00::5 alone, or \[fd00::5\]:7200/);
  });

  it.each(["", "https://w1.example", "w1:7200/x", "w 1", "a:b", "1.2.3.4:99999", ":7200", "[fd00::5"])(
    "is not %j",
    (advertise) => expect(() => checkAdvertised(advertise, 7200)).toThrow(/is not a valid address/),
  );
});
