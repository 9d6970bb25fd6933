/**
 * The endpoint and connection settings of S3. They are read where AWS's own tools read them: first
 * environment variables, then the files of `~/.aws`.
 */
import { readFile } from "node:fs/promises";
import { homedir } from "node:os";
import { join, resolve } from "node:path";
import { FanfoldError, isInScript } from "@fanfold/job";
import { osCodeOf } from "../os-error.js";
import type { Variables } from "../store-variables.js";

export interface S3Settings {
  /** The URL of a service other than AWS. */
  readonly endpoint?: string;
  readonly region: string;
  /**
   * Whether the bucket is in the host name or in the path. Default: in the host name for AWS, otherwise in
   * the path.
   */
  readonly addressing?: "virtual" | "path";
  /** The part of AWS's host names before the region, if it is not `s3`. */
  readonly awsService?: string;
  /** A file with the certificate authorities to trust, in place of the usual ones. */
  readonly caBundle?: string;
  readonly proxies?: Proxies;
  /** Additional headers, with names in lower case. */
  readonly headers?: Readonly<Record<string, string>>;
}

/** URLs of proxies by the protocol of the service, and the hosts that are reached directly. */
export type Proxies = Readonly<Partial<Record<"http:" | "https:" | "except", string>>>;
/**
 * The settings of an AWS profile, by name. A setting that is indented below another has the name
 * `outer.inner`.
 */
export type Profile = Readonly<Record<string, string>>;

/** @throws `USAGE` */
export function s3Settings(variables: Variables, profile: Profile): S3Settings {
  const setting = (name: string): string | undefined =>
    variables[`AWS_${name.toUpperCase()}`] || profile[`s3.${name}`] || profile[name];
  const isOn = (name: string): boolean => setting(name)?.toLowerCase() === "true";
  const endpoint =
    variables["AWS_ENDPOINT_URL_S3"] ||
    variables["AWS_ENDPOINT_URL"] ||
    profile["services.s3.endpoint_url"] ||
    profile["endpoint_url"];
  const addressing = variables["FANFOLD_S3_ADDRESSING"] || profile["s3.addressing_style"] || "auto";
  if (addressing !== "auto" && addressing !== "virtual" && addressing !== "path")
    throw new FanfoldError(
      "USAGE",
      `The addressing style of S3 must be virtual, path or auto, not ${addressing}.`,
    );
  const awsService = `s3${isOn("use_fips_endpoint") ? "-fips" : ""}${isOn("use_dualstack_endpoint") ? ".dualstack" : ""}`;
  const [caBundle, proxies, headers] = [
    setting("ca_bundle"),
    proxiesOf(variables),
    variables["FANFOLD_S3_HEADERS"],
  ];
  return {
    region: variables["AWS_REGION"] || variables["AWS_DEFAULT_REGION"] || profile["region"] || "us-east-1",
    ...(endpoint
      ? {
          endpoint: checkedEndpoint(
            endpoint,
            "S3",
            `${isInScript() ? "" : "--s3-endpoint and "}AWS_ENDPOINT_URL_S3`,
          ),
        }
      : {}),
    ...(addressing === "auto" ? {} : { addressing }),
    ...(awsService === "s3" ? {} : { awsService }),
    ...(caBundle ? { caBundle: resolve(caBundle) } : {}),
    ...(proxies === undefined ? {} : { proxies }),
    ...(headers ? { headers: headersIn(headers) } : {}),
  };
}

/** @throws `USAGE` */
export function checkedEndpoint(endpoint: string, service: string, settings: string): string {
  const url = URL.canParse(endpoint) ? new URL(endpoint) : undefined;
  if (url !== undefined && /^https?:$/.test(url.protocol) && url.username === "" && url.password === "")
    return url.href;
  // The message leaves out the URL, because it may contain a password.
  const message = `The endpoint of ${service} must be a URL without credentials, such as http://127.0.0.1:9000: see ${settings}.`;
  throw new FanfoldError("USAGE", message);
}

export function proxiesOf(variables: Variables): Proxies | undefined {
  const [http, https, except] = ["http_proxy", "https_proxy", "no_proxy"].map(
    (name) => variables[name] || variables[name.toUpperCase()],
  );
  if (!http && !https) return undefined;
  return { ...(http && { "http:": http }), ...(https && { "https:": https }), ...(except && { except }) };
}

function headersIn(text: string): Readonly<Record<string, string>> {
  return Object.fromEntries(
    text.split(/,\s*(?=[\w-]+=)/).map((pair) => {
      const [, name, value] = /^\s*([\w-]+)=([ -~]+)$/.exec(pair) ?? [];
      if (name !== undefined) return [name.toLowerCase(), value!.trim()];
      const message =
        "FANFOLD_S3_HEADERS must be comma-separated name=value pairs, such as x-amz-request-payer=requester.";
      throw new FanfoldError("USAGE", message);
    }),
  );
}

/** Returns the profile's settings from both files. The credentials file takes precedence. @throws `USAGE` */
export async function profileOf(variables: Variables): Promise<Profile> {
  const name = variables["AWS_PROFILE"] || "default";
  const folder = join(variables["HOME"] || homedir(), ".aws");
  const config = await sectionsOf(variables["AWS_CONFIG_FILE"] || join(folder, "config"));
  const credentials = await sectionsOf(
    variables["AWS_SHARED_CREDENTIALS_FILE"] || join(folder, "credentials"),
  );
  const known = [config.get(`profile ${name}`), config.get(name), credentials.get(name)];
  if (variables["AWS_PROFILE"] && known.every((section) => section === undefined))
    throw new FanfoldError("USAGE", `AWS_PROFILE names the profile ${name}, which ${folder} does not have.`);
  const profile = Object.assign({}, ...known) as Profile;
  if (!profile["services"]) return profile;
  // Fail if the profile's `services` section is missing, because the requests would otherwise go to AWS
  // instead of the intended endpoint.
  const services = config.get(`services ${profile["services"]}`);
  if (services === undefined)
    throw new FanfoldError(
      "USAGE",
      `The AWS profile ${name} names [services ${profile["services"]}], which its file does not have.`,
    );
  return { ...profile, "services.s3.endpoint_url": services["s3.endpoint_url"] ?? "" };
}

async function sectionsOf(path: string): Promise<ReadonlyMap<string, Profile>> {
  const text = await readFile(path, "utf8").catch((error: unknown) => {
    if (osCodeOf(error) === "ENOENT") return "";
    throw new FanfoldError("USAGE", `${path} cannot be read (${osCodeOf(error)}).`, { cause: error });
  });
  const sections = new Map<string, Record<string, string>>();
  let section: Record<string, string> = {};
  let outer: { readonly key: string; readonly indent: string } | undefined;
  for (const line of text.split(/\r?\n/)) {
    const [, title] = /^\s*\[\s*([^\]]+?)\s*\]/.exec(line) ?? [];
    if (title !== undefined) {
      [section, outer] = [sections.getOrInsert(title, {}), undefined];
    }
    const [, indent = "", key, value = ""] = /^(\s*)(\w+)\s*=\s*(.*?)\s*$/.exec(line) ?? [];
    if (key === undefined) continue;
    if (outer !== undefined && indent.length > outer.indent.length) section[`${outer.key}.${key}`] = value;
    else [section[key], outer] = [value, { key, indent }];
  }
  return sections;
}
