import { useS3Access } from "@fanfold/stores";
import { beforeAll, describe, expect, test } from "vitest";
import { elementsOf, textOf } from "../../../stores/src/places/s3-xml.js";
import { askS3 } from "../../../stores/src/services/s3-requests.js";
import { S3Store } from "../../../stores/src/services/s3-store.js";
import { keys, type SharedS3, s3Problem, sharedS3 } from "../../../stores/test/s3-server.js";
import { discardDestination, publish } from "../../src/index.js";
import { nightlyJob, rowsIn, testUpdates } from "../table-updates.js";

const bucket = "nightly";
const store = new S3Store(bucket);
let cases = 0;
const newOut = () => `s3://${bucket}/case-${cases++}/out`;

async function entriesOf(out: string): Promise<string[]> {
  const prefix = `${out.slice(`s3://${bucket}/`.length)}/`;
  const names: string[] = [];
  for await (const page of store.list(prefix)) names.push(...page.map(({ key }) => key.slice(prefix.length)));
  const { body } = await askS3(bucket, { method: "GET", query: { uploads: "", prefix } });
  return [
    ...names,
    ...[...elementsOf(body.toString(), "Upload")].map((each) => `upload ${textOf(each, "Key")}`),
  ];
}

describe.skipIf(s3Problem !== undefined)("on S3", () => {
  let server: SharedS3;

  beforeAll(async () => {
    server = await sharedS3();
    useS3Access({ endpoint: server.url, region: "us-east-1", ...keys.writer });
    await askS3(bucket, { method: "PUT" });
  });

  // All of them take a minute here: `FANFOLD_TEST_S3=ceph`.
  testUpdates({ newOut, entriesOf }, process.env["FANFOLD_TEST_S3"] !== undefined);

  test("of two jobs that publish to one new path at once, one is refused", async () => {
    const out = newOut();
    const requests = [await nightlyJob(out, ["mon a", "tue a"]), await nightlyJob(out, ["tue b", "wed b"])];
    const ends = await Promise.all(
      requests.map((request) =>
        publish(request).then(
          () => "published",
          async (error) => {
            await discardDestination(out, request.jobId);
            return error.code;
          },
        ),
      ),
    );
    expect(ends.toSorted()).toEqual(["OUTPUT_EXISTS", "published"]);
    expect(await rowsIn(out)).toEqual(ends[0] === "published" ? ["mon a", "tue a"] : ["tue b", "wed b"]);
    expect(await entriesOf(out)).toHaveLength(3);
  });
});
