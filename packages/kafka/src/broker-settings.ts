/** Reads the brokers and the login from the environment, so that neither is in a job's code or in the cluster's log. */
import { readFileSync } from "node:fs";
import { FanfoldError } from "@fanfold/job";
import { type OauthLogin, oauthLogin } from "./oauth-login.js";

export interface Address {
  readonly host: string;
  readonly port: number;
}

export interface BrokerSettings {
  readonly prefix: string;
  readonly brokers: readonly Address[];
  readonly tls?: { readonly ca?: string; readonly cert?: string; readonly key?: string };
  readonly sasl?:
    | { readonly mechanism: string; readonly username: string; readonly password: string }
    | OauthLogin;
}

const mechanisms = ["PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER"];

/** @throws `USAGE` */
export function brokerSettings(prefix: string): BrokerSettings {
  const variable = (name: string): string | undefined => process.env[`${prefix}_${name}`] || undefined;
  const invalid = (problem: string): FanfoldError =>
    new FanfoldError("USAGE", `kafka(): ${prefix}_${problem}.`, { details: { retry: "never" } });
  const brokers = (variable("BROKERS") ?? "")
    .split(/[\s,]+/)
    .filter(Boolean)
    .map(addressOf);
  if (brokers.length === 0)
    throw invalid(
      `BROKERS is not set. Set it to host:port, separated by commas. On a cluster, pass it with --secret, or with --pass-env of the workers`,
    );
  if (brokers.includes(undefined))
    throw invalid("BROKERS must be host:port, separated by commas, without a scheme or a login");
  const pems = Object.entries({ ca: "TLS_CA", cert: "TLS_CERT", key: "TLS_KEY" }).flatMap(([part, name]) => {
    const value = variable(name);
    try {
      return value === undefined
        ? []
        : [[part, value.includes("-----BEGIN") ? value : readFileSync(value, "utf8")]];
    } catch (error) {
      throw invalid(
        `${name} must be PEM text or the path of a file (${(error as NodeJS.ErrnoException).code})`,
      );
    }
  });
  const usesTls = /^(?:(true|1)|false|0)$/i.exec(variable("TLS") ?? String(pems.length > 0));
  if (usesTls === null) throw invalid("TLS must be true or false");
  const [username, password] = [variable("USERNAME"), variable("PASSWORD")];
  const mechanism =
    variable("SASL_MECHANISM")?.toUpperCase() ??
    ((variable("OAUTH_URL") ?? variable("OAUTH_TOKEN")) ? "OAUTHBEARER" : "PLAIN");
  if (!mechanisms.includes(mechanism))
    throw invalid(`SASL_MECHANISM must be one of ${mechanisms.join(", ")}`);
  if ((username === undefined) !== (password === undefined))
    throw invalid(`USERNAME and ${prefix}_PASSWORD must be set together`);
  return {
    prefix,
    brokers: brokers as Address[],
    ...(usesTls[1] && { tls: Object.fromEntries(pems) }),
    ...(mechanism === "OAUTHBEARER"
      ? { sasl: oauthLogin(prefix, variable, invalid) }
      : username && { sasl: { mechanism, username, password: password! } }),
  };
}

function addressOf(text: string): Address | undefined {
  const [, ip, name, port = "9092"] = /^(?:\[([\da-f:.]+)\]|([\w.-]+))(?::(\d{1,5}))?$/i.exec(text) ?? [];
  const host = ip ?? name;
  return host === undefined || Number(port) > 65_535 ? undefined : { host, port: Number(port) };
}
