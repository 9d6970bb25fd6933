import { inspect } from "node:util";
import { expect, it } from "vitest";
import { SecretMask } from "../src/daemon/secret-mask.js";

const key = "-----BEGIN KEY-----\nMIIEvQIBADANBgkqhkiG9w0BAQEFAASC\n-----END KEY-----\n";
const mask = new SecretMask(['p@ss"w0rd', "sk-0123456789abcdefghij", key, "a b~c"]);

it.each([
  ['login with p@ss"w0rd failed', "login with *** failed"],
  [JSON.stringify({ password: 'p@ss"w0rd' }), '{"password":"***"}'],
  ["postgres://ann:p%40ss%22w0rd@db", "postgres://ann:***@db"],
  [`?${new URLSearchParams({ key: "a b~c" })}`, "?key=***"],
  ["a line that is cut at sk-0123456789abc", "a line that is cut at ***"],
  ["MIIEvQIBADANBgkqhkiG9w0BAQEFAASC", "***"],
  ["nothing of sk-012 or pass", "nothing of sk-012 or pass"],
])("masks %s", (text, masked) => {
  expect(mask.text(text)).toBe(masked);
});

it.each(["a'b\"c`d", 'a\\b"c', "it's", "a\x01b"])("hides %j in a printed row", (secret) => {
  for (const other of ["", '"`'])
    expect(new SecretMask([secret]).text(inspect({ key: `<${secret}>${other}` }))).toContain("<***>");
});
