import { afterEach, expect, test, vi } from "vitest";
import { Renewed } from "../src/places/store-access.js";
import { AccessSources } from "../src/services/access-sources.js";
import { inStoreRun } from "../src/store-run.js";
import { variableNames } from "../src/store-variables.js";

afterEach(() => vi.unstubAllEnvs());

/** Like a cloud's library, the search reads the variables of the process. */
function library(): { readonly token: () => Promise<string>; readonly fetched: string[] } {
  const fetched: string[] = [];
  const search = async (): Promise<{ readonly token: string; readonly expiresMs: number }> => {
    fetched.push(process.env["AZURE_CLIENT_ID"]!);
    return { token: fetched.at(-1)!, expiresMs: Date.now() + 3_600_000 };
  };
  const sources = new AccessSources(
    variableNames.azure,
    (_, afterSearch) => new Renewed(() => search().finally(afterSearch)),
  );
  return { token: async () => (await sources.current().get()).token, fetched };
}

test("a token is fetched once for each identity, whatever runs use it and other variables change", async () => {
  const { token, fetched } = library();
  for (const [n, who] of ["ann", "ann", "bob", "ann", "bob"].entries()) {
    vi.stubEnv("AZURE_CLIENT_ID", who);
    vi.stubEnv("AWS_SESSION_TOKEN", `${n}`);
    expect(await Promise.all([inStoreRun(token), inStoreRun(token), token()])).toEqual([who, who, who]);
  }
  expect(fetched).toEqual(["ann", "bob"]);
});

test("a run and those within it keep their token, however many others follow", async () => {
  const { token, fetched } = library();
  vi.stubEnv("AZURE_CLIENT_ID", "ann");
  await inStoreRun(async () => {
    await token();
    for (let n = 0; n < 20; n++) await inStoreRun(token, { variables: { AZURE_CLIENT_ID: `${n}` } });
    vi.stubEnv("AZURE_CLIENT_ID", "bob");
    expect([await token(), await inStoreRun(token)]).toEqual(["ann", "ann"]);
  });
  expect(fetched).toHaveLength(21);
});

test("a token that was fetched after a change of the variables is not kept for the earlier ones", async () => {
  const { token } = library();
  vi.stubEnv("AZURE_CLIENT_ID", "ann");
  await inStoreRun(() => {
    vi.stubEnv("AZURE_CLIENT_ID", "bob");
    return token();
  });
  vi.stubEnv("AZURE_CLIENT_ID", "ann");
  expect(await inStoreRun(token)).toBe("ann");
});
