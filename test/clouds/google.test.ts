/** Google Cloud Storage, against fake-gcs-server, with Google's Python client as the other program. */
import { afterAll, beforeAll, describe, vi } from "vitest";
import { hasPython, pythonAnswers } from "../../packages/formats/test/python.js";
import { useAccess } from "../../packages/stores/dist/index.js";
import { GoogleStore, google } from "../../packages/stores/dist/services/google-store.js";
import { bucket, testCloud } from "./cloud-suite.js";
import { type Emulator, fakeGcs, isInstalled, startFakeGcs } from "./emulators.js";

let emulator: Emulator;
const token = "a-token-that-the-emulator-ignores";

const ask = pythonAnswers<object, never>(`
import base64
from google.auth.credentials import AnonymousCredentials
from google.cloud import storage
def answer(request):
    client = storage.Client("test", AnonymousCredentials(), client_options={"api_endpoint": request["url"]})
    scope = {**globals(), **request, "client": client, "lake": client.bucket("${bucket}")}
    exec(request["code"], scope)
    return scope.get("result")
`);
const python = (code: string, more: object = {}) => ask({ code, url: emulator.url, ...more });

describe.skipIf(!isInstalled(fakeGcs) || !hasPython(["google.cloud.storage"], "Google Cloud Storage"))(
  "on Google Cloud",
  () => {
    beforeAll(async () => {
      emulator = await startFakeGcs();
      vi.stubEnv("STORAGE_EMULATOR_HOST", emulator.url);
      vi.stubEnv("GOOGLE_OAUTH_ACCESS_TOKEN", token);
      await python("client.create_bucket(lake)");
    });
    afterAll(async () => {
      vi.unstubAllEnvs();
      await emulator?.stop();
    });

    testCloud({
      definition: google,
      paged: new GoogleStore(bucket, 2),
      secret: token,
      url: () => emulator.url,
      reachAt: (endpoint) => useAccess("gs", { endpoint, token }),
      objects: (prefix) =>
        python(
          'result = {blob.name: lake.blob(blob.name).download_as_bytes().decode("utf8", "replace") for blob in lake.list_blobs(prefix=prefix)}',
          { prefix },
        ),
      put: (key, bytes, encoding) =>
        python(
          "blob = lake.blob(key); blob.content_encoding = encoding; blob.upload_from_string(base64.b64decode(data))",
          {
            key,
            data: Buffer.from(bytes).toString("base64"),
            encoding: encoding ?? null,
          },
        ),
    });
  },
);
