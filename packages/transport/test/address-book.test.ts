import { expect, it } from "vitest";
import { AddressBook, webSocketUrl } from "../src/address-book.js";

it.each([
  ["a.example:7101", "wss://a.example:7101"],
  ["10.0.0.1:7101", "wss://10.0.0.1:7101"],
  ["[fd00::1]:7101", "wss://[fd00::1]:7101"],
  ["127.example:7101", "wss://127.example:7101"],
  ["localhost:7101", "ws://localhost:7101"],
  ["127.0.0.2:7101", "ws://127.0.0.2:7101"],
  ["[::1]:7101", "ws://[::1]:7101"],
  ["http://a.example:7101/", "ws://a.example:7101"],
])("the address %s means %s", (given, url) => expect(webSocketUrl(given)).toBe(url));

it("an address that implies TLS leads to no member without it", () => {
  const members = ["ws://b.example:7101", "wss://c.example:7101"].map((url) => ({ id: url, url }));
  const urlsFrom = (given: string): readonly string[] => {
    const book = new AddressBook([given], undefined);
    book.learn({ clusterId: "one", formerClusters: [], members }, true);
    return book.urls.slice(1);
  };
  expect(urlsFrom("a.example:7101")).toEqual(["wss://c.example:7101"]);
  expect(urlsFrom("ws://a.example:7101")).toHaveLength(2);
});
