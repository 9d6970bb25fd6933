/** Fetches schemas from a registry with Confluent's API. Its address and login come from the environment, so that neither is in a job or a log. */
import { FanfoldError } from "@fanfold/job";
import { basicLogin, isPlainUrl, type WebAnswer, webRequest } from "./web-request.js";

/** The registry's own code for an id that it does not have. A 404 without it comes from a wrong URL. */
const schemaNotFound = 40403;

interface Reference {
  readonly subject: string;
  readonly version: number;
}

/** Implements `schemasOf` of `MessageFormat`. @throws `USAGE`, `INPUT_UNREADABLE` */
export async function registeredSchemas(
  envPrefix: string,
  id: number,
  place: string,
): Promise<readonly string[] | string> {
  // Ids mean something else in each registry, so a second cluster never falls back on that of the first.
  const prefix = `${envPrefix === "KAFKA" ? "" : `${envPrefix}_`}SCHEMA_REGISTRY`;
  const { url, headers } = settingsOf(prefix);
  const failure = (reason: string, details = {}): FanfoldError =>
    new FanfoldError(
      "INPUT_UNREADABLE",
      `${place} needs the schema ${id}, but the registry at ${url} ${reason}.`,
      { details },
    );
  const ask = (path: string): Promise<WebAnswer> =>
    webRequest(url + path, { headers }).catch(({ message }: Error) =>
      Promise.reject(failure(`${message}. Check that it runs, and ${prefix}_URL`)),
    );
  const [texts, seen]: [string[], Set<string>] = [[], new Set()];
  const add = async ({ status, body }: WebAnswer, what: string): Promise<void> => {
    if (status !== 200 || typeof body["schema"] !== "string") {
      const names =
        status === 401 || status === 403
          ? `${prefix}_USERNAME and ${prefix}_PASSWORD, or ${prefix}_TOKEN`
          : `${prefix}_URL`;
      throw failure(`answers with status ${status} and without ${what}. Check ${names}`, { retry: "never" });
    }
    for (const { subject, version } of (body["references"] ?? []) as Reference[]) {
      // A deleted subject's messages are still in the topic.
      const path = `/subjects/${encodeURIComponent(subject)}/versions/${version}?deleted=true`;
      if (seen.has(path)) continue;
      seen.add(path);
      await add(await ask(path), `version ${version} of ${subject}, which it refers to`);
    }
    texts.push(body["schema"]);
  };
  const answer = await ask(`/schemas/ids/${id}`);
  const [code, type] = [answer.body["error_code"], answer.body["schemaType"] ?? "AVRO"];
  if (code === schemaNotFound)
    return `the registry at ${url} has no schema ${id}. Check that ${prefix}_URL names the producer's registry`;
  if (type !== "AVRO") return `its schema ${id} is ${type}, not Avro. Read it with as: "bytes"`;
  await add(answer, "that schema");
  return texts;
}

function settingsOf(prefix: string): { readonly url: string; readonly headers: Record<string, string> } {
  const [url, username, password, token] = ["URL", "USERNAME", "PASSWORD", "TOKEN"].map(
    (name) => process.env[`${prefix}_${name}`] || undefined,
  );
  const invalid = (problem: string): FanfoldError =>
    new FanfoldError("USAGE", `kafka(): ${prefix}_${problem}.`, { details: { retry: "never" } });
  if (url === undefined)
    throw invalid(
      'URL is not set, and format: "avro" needs it. On a cluster, pass it with --secret, or with --pass-env of the workers',
    );
  if (!isPlainUrl(url))
    throw invalid(
      `URL must begin with http:// or https://, and have no login or query. The login belongs in ${prefix}_USERNAME and ${prefix}_PASSWORD`,
    );
  if ((username === undefined) !== (password === undefined))
    throw invalid(`USERNAME and ${prefix}_PASSWORD must be set together`);
  if (username !== undefined && token !== undefined)
    throw invalid(`TOKEN cannot be used with ${prefix}_USERNAME`);
  const authorization = username === undefined ? token && `Bearer ${token}` : basicLogin(username, password!);
  return { url: url.replace(/\/+$/, ""), headers: authorization ? { authorization } : {} };
}
