/** The SASL mechanism OAUTHBEARER (RFC 7628), with a given token or one from the grant of client credentials (RFC 6749, section 4.4). */
import { FanfoldError } from "@fanfold/job";
import { basicLogin, isPlainUrl, webRequest } from "./web-request.js";

/** The client's option `sasl`. It calls `token` for each connection, and again before the broker ends its session. */
export interface OauthLogin {
  readonly mechanism: "OAUTHBEARER";
  readonly token: () => Promise<string>;
  readonly oauthBearerExtensions: Readonly<Record<string, string>>;
  readonly authBytesValidator: (bytes: Buffer, done: (error: Error | null, bytes?: Buffer) => void) => void;
}

export function oauthLogin(
  prefix: string,
  variable: (name: string) => string | undefined,
  invalid: (problem: string) => FanfoldError,
): OauthLogin {
  const [given, url, id, secret, scope] = [
    "OAUTH_TOKEN",
    "OAUTH_URL",
    "USERNAME",
    "PASSWORD",
    "OAUTH_SCOPE",
  ].map(variable);
  if ((given === undefined) === (url === undefined))
    throw invalid(
      `SASL_MECHANISM is OAUTHBEARER, which needs either ${prefix}_OAUTH_URL or ${prefix}_OAUTH_TOKEN`,
    );
  if (url !== undefined && !(isPlainUrl(url) && id && secret))
    throw invalid(
      `OAUTH_URL must be a URL without a login or query, and needs the client's id and secret in ${prefix}_USERNAME and ${prefix}_PASSWORD`,
    );
  const extensions = (variable("OAUTH_EXTENSIONS")?.split(",") ?? []).map((pair) =>
    /^\s*([a-z]+)=(.*?)\s*$/i.exec(pair)?.slice(1),
  );
  if (extensions.includes(undefined))
    throw invalid("OAUTH_EXTENSIONS must be name=value, separated by commas");
  const issued = async (): Promise<string> => {
    const failure = (reason: string, details = {}): FanfoldError =>
      new FanfoldError("INPUT_UNREADABLE", `kafka() has no token for its login: ${url} ${reason}.`, {
        details,
      });
    const { status, body } = await webRequest(url!, {
      method: "POST",
      headers: { authorization: basicLogin(encodeURIComponent(id!), encodeURIComponent(secret!)) },
      body: new URLSearchParams({ grant_type: "client_credentials", ...(scope && { scope }) }),
    }).catch(({ message }: Error) => Promise.reject(failure(`${message}. Check ${prefix}_OAUTH_URL`)));
    if (typeof body["access_token"] === "string") return body["access_token"];
    const code = /^\w+$/.test(String(body["error"] ?? "")) ? ` (${body["error"]})` : "";
    const names = ["OAUTH_URL", "USERNAME", "PASSWORD", "OAUTH_SCOPE"].map((name) => `${prefix}_${name}`);
    throw failure(`answers with status ${status}${code}. Check ${names.join(", ")}`, { retry: "never" });
  };
  return {
    mechanism: "OAUTHBEARER",
    token: async () => given ?? (await issued()),
    oauthBearerExtensions: Object.fromEntries(extensions as string[][]),
    // A broker refuses a token with a challenge, and not with an error.
    authBytesValidator: (bytes, done) =>
      bytes.length === 0
        ? done(null, bytes)
        : done(new Error(`the broker has refused the token with ${bytes}`)),
  };
}
