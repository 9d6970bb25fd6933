import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, describe, expect, test, vi } from "vitest";
import { temporaryFolder } from "../../formats/test/files.js";
import { objectPlaceOf } from "../src/places/object-place.js";
import { S3AccessSource } from "../src/services/s3-access.js";

const home = temporaryFolder();
mkdirSync(join(home, ".aws"));
writeFileSync(
  join(home, ".aws", "credentials"),
  "[default]\naws_access_key_id = file-key\naws_secret_access_key=file-secret\n\n[other]\naws_access_key_id=other-key\naws_secret_access_key=other-secret\n",
);
writeFileSync(
  join(home, ".aws", "config"),
  "[default]\nregion = eu-west-1\ns3 =\n  region = wrong\n[profile other]\nregion=eu-north-1\nendpoint_url=http://127.0.0.1:9000\n",
);
const noRole = (): Promise<undefined> => Promise.resolve(undefined);

const findS3Access = (...given: ConstructorParameters<typeof S3AccessSource>) =>
  new S3AccessSource(...given).get();

/** Variables that name a config file with this text. */
function configured(name: string, text: string) {
  writeFileSync(join(home, name), text);
  return { HOME: "/nowhere", AWS_CONFIG_FILE: join(home, name) };
}
const keysOf = (key: string) => `aws_access_key_id=${key}\naws_secret_access_key=secret\n`;

afterEach(() => vi.useRealTimers());

describe("access to S3", () => {
  test("is found in variables first, then in the files of the profile", async () => {
    const variables = { AWS_ACCESS_KEY_ID: "a", AWS_SECRET_ACCESS_KEY: "b", AWS_SESSION_TOKEN: "c" };
    expect(await findS3Access({ HOME: home, ...variables, AWS_REGION: "us-west-2" }, noRole)).toEqual({
      accessKeyId: "a",
      secretAccessKey: "b",
      sessionToken: "c",
      region: "us-west-2",
    });
    const ofFile = { accessKeyId: "file-key", secretAccessKey: "file-secret", region: "eu-west-1" };
    expect(await findS3Access({ HOME: home }, noRole)).toEqual(ofFile);
    expect(await findS3Access({ HOME: home, AWS_PROFILE: "other" }, noRole)).toEqual({
      accessKeyId: "other-key",
      secretAccessKey: "other-secret",
      region: "eu-north-1",
      endpoint: "http://127.0.0.1:9000/",
    });
    await expect(findS3Access({ HOME: home, AWS_PROFILE: "none" }, noRole)).rejects.toThrow(/profile none/);
  });

  test("is that of a role where there is nothing else, and refused where there is none", async () => {
    const role = { accessKeyId: "r", secretAccessKey: "s", sessionToken: "t", expiresMs: 1 };
    const found = await findS3Access({ HOME: "/nowhere" }, () => Promise.resolve(role));
    expect(found).toEqual({ ...role, region: "us-east-1" });
    await expect(findS3Access({ HOME: "/nowhere" }, noRole)).rejects.toMatchObject({ code: "USAGE" });
  });

  test("has the settings of [services] and of the profile, and assumes a role that stands beside keys", async () => {
    const variables = configured(
      "services",
      `[default]
${keysOf("of-user")}role_arn = arn:aws:iam::1:role/job
services = own
ca_bundle = /etc/ca.pem
use_fips_endpoint = true
s3 =
  addressing_style = virtual
  use_dualstack_endpoint = true
[services own]
sts =
  endpoint_url = http://127.0.0.1:1
s3 =
  endpoint_url = http://127.0.0.1:2
`,
    );
    expect(
      await findS3Access(variables, async () => ({ accessKeyId: "of-role", secretAccessKey: "s" })),
    ).toMatchObject({
      accessKeyId: "of-role",
      endpoint: "http://127.0.0.1:2/",
      caBundle: "/etc/ca.pem",
      addressing: "virtual",
      awsService: "s3-fips.dualstack",
    });
    await expect(findS3Access(variables, noRole)).rejects.toThrow("role_arn");
    await expect(findS3Access(configured("typo", "[default]\nservices = onw"), noRole)).rejects.toThrow(
      "[services onw]",
    );
  });

  test("is renewed from the file that it came from, and never changes to a role or another service", async () => {
    vi.useFakeTimers({ toFake: ["Date"] });
    const profile = (key: string, port: number) =>
      configured("renewed", `[default]\n${key && keysOf(key)}endpoint_url=http://127.0.0.1:${port}`);
    const source = new S3AccessSource(profile("first", 1), async () => ({
      accessKeyId: "of-machine",
      secretAccessKey: "s",
    }));
    const found = [await source.get()];
    for (const key of ["", "second"]) {
      profile(key, 2);
      vi.advanceTimersByTime(2_000);
      found.push(await source.get());
    }
    expect(found.map(({ accessKeyId, endpoint }) => `${accessKeyId} ${new URL(endpoint!).port}`)).toEqual([
      "first 1",
      "first 1",
      "second 1",
    ]);
  });

  test("of a role is renewed before it ends, and kept while its source is away", async () => {
    vi.useFakeTimers({ toFake: ["Date"] });
    let asked = 0;
    const source = new S3AccessSource({ HOME: "/nowhere" }, async () => {
      if (++asked === 2) throw new Error("away");
      return { accessKeyId: `key ${asked}`, secretAccessKey: "s", expiresMs: Date.now() + 3_600_000 };
    });
    const found = [];
    for (const minutes of [0, 50, 6, 1]) {
      vi.advanceTimersByTime(minutes * 60_000);
      found.push((await source.get()).accessKeyId);
    }
    expect(found).toEqual(["key 1", "key 1", "key 1", "key 3"]);
  });

  test("never stands in a path or an endpoint, and is not repeated when it does", async () => {
    const error = (text: string): unknown => {
      try {
        return objectPlaceOf(text);
      } catch (thrown) {
        return (thrown as Error).message;
      }
    };
    expect(error("s3://key:secret@bucket/a")).toMatch(/^(?!.*secret).*must begin with the bucket/);
    const variables = { HOME: home, AWS_ENDPOINT_URL: "http://key:secret@127.0.0.1:9000" };
    const refused = await findS3Access(variables, noRole).catch((thrown: Error) => thrown.message);
    expect(refused).toMatch(/^(?!.*secret).*without credentials/);
  });
});
