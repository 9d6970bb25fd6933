/// <reference path="./credential-libraries.d.ts" />
/** Finds the account and the credentials for Azure: in the variables that Azure's own tools read, or through its library. */
import { FanfoldError } from "@fanfold/job";
import { type Expiring, givenAccess, Renewed } from "../places/store-access.js";
import { checkedEndpoint, type Proxies, proxiesOf } from "../requests/s3-settings.js";
import { currentVariables } from "../store-run.js";
import { type Variables, variableNames } from "../store-variables.js";
import { AccessSources } from "./access-sources.js";

export interface AzureAccess extends Expiring {
  /** The account of `az://` paths. The key and the SAS token are used for no other. */
  readonly account?: string | undefined;
  /** The URL of that account's blob service. */
  readonly endpoint?: string | undefined;
  readonly key?: string | undefined;
  /** The query of a shared access signature. */
  readonly sas?: string | undefined;
  /** A token of Microsoft Entra ID, which is valid for all accounts. */
  readonly token?: string | undefined;
  readonly proxies?: Proxies | undefined;
}

type Token = Pick<AzureAccess, "token" | "expiresMs" | "lacks">;

/** The account and the key that Microsoft publishes for its emulator. */
const emulator = {
  accountname: "devstoreaccount1",
  accountkey: "Eby8vdM02xNOcqFlqUwJPLlmEtlCDXJ1OUzFT50uSRZ6IFsuFq2UVErCz4I6tq/K1SZFPTOtr/KBHBeksoGMGw==",
  blobendpoint: "http://127.0.0.1:10000/devstoreaccount1",
} as const;

export const howToAuthorize =
  "Set AZURE_STORAGE_CONNECTION_STRING, or AZURE_STORAGE_ACCOUNT with AZURE_STORAGE_KEY or AZURE_STORAGE_SAS_TOKEN, where the workers run.";

const sources = new AccessSources(
  variableNames.azure,
  (variables, afterSearch) => new Renewed(() => findAzureAccess(variables).finally(afterSearch)),
);

/** @throws `USAGE` if a setting is invalid */
export async function azureAccess(): Promise<AzureAccess> {
  return givenAccess<AzureAccess>("az") ?? sources.current().get();
}

export async function azureVariables(): Promise<Variables> {
  const { account, endpoint } = settingsIn(currentVariables());
  return { AZURE_STORAGE_ACCOUNT: account, AZURE_STORAGE_SERVICE_ENDPOINT: endpoint };
}

/** @throws `USAGE` */
export async function findAzureAccess(variables: Variables): Promise<AzureAccess> {
  const settings = settingsIn(variables);
  return (settings.key ?? settings.sas) === undefined
    ? { ...settings, ...(await libraryToken(variables)) }
    : settings;
}

function settingsIn(variables: Variables): AzureAccess {
  const named = (...names: readonly string[]): string | undefined =>
    names.map((name) => variables[`AZURE_STORAGE_${name}`]).find(Boolean);
  const text = named("CONNECTION_STRING");
  const parts: Variables =
    text === undefined
      ? {
          accountname: named("ACCOUNT", "ACCOUNT_NAME"),
          accountkey: named("KEY", "ACCOUNT_KEY"),
          sharedaccesssignature: named("SAS_TOKEN"),
          blobendpoint: named("SERVICE_ENDPOINT"),
        }
      : partsOf(text);
  const [given, key, sas] = [parts["blobendpoint"], parts["accountkey"], parts["sharedaccesssignature"]];
  const url =
    given && new URL(checkedEndpoint(given, "Azure", "BlobEndpoint and AZURE_STORAGE_SERVICE_ENDPOINT"));
  const account = parts["accountname"] ?? (url ? /^(\w+)\.blob\./.exec(url.hostname)?.[1] : undefined);
  // No message shows a value, because a credential may have been put in the wrong variable.
  if (account !== undefined && !/^[a-z0-9]{3,24}$/.test(account))
    throw new FanfoldError(
      "USAGE",
      "The name of an Azure storage account must be 3 to 24 lower-case letters and digits.",
    );
  if (key !== undefined && (account === undefined || !/^[A-Za-z0-9+/]+=*$/.test(key)))
    throw new FanfoldError(
      "USAGE",
      "The key of an Azure storage account must be in Base64, and needs the account's name beside it.",
    );
  // It would be sent to any account that a path names.
  if (sas !== undefined && account === undefined && !url)
    throw new FanfoldError(
      "USAGE",
      "AZURE_STORAGE_SAS_TOKEN needs the name of its storage account in AZURE_STORAGE_ACCOUNT.",
    );
  const protocol = parts["defaultendpointsprotocol"] === "http" ? "http" : "https";
  const usual = account && `${protocol}://${account}.blob.${parts["endpointsuffix"] ?? "core.windows.net"}`;
  return {
    account,
    endpoint: url ? url.origin + url.pathname.replace(/\/$/, "") : usual,
    key,
    sas: sas && String(new URLSearchParams(sas.trim().replaceAll("+", "%2B"))).replaceAll("+", "%20"),
    proxies: proxiesOf(variables),
  };
}

/** Returns the parts of a connection string, by their names in lower case. */
function partsOf(text: string): Variables {
  const pairs = text.split(";").flatMap((pair) => {
    const [, name, value] = /^\s*(\w+)\s*=\s*(.+?)\s*$/.exec(pair) ?? [];
    return name === undefined ? [] : [[name.toLowerCase(), value] as const];
  });
  const parts: Variables = Object.fromEntries(pairs);
  if (parts["usedevelopmentstorage"] === "true") return emulator;
  if ((parts["accountname"] ?? parts["blobendpoint"]) !== undefined) return parts;
  throw new FanfoldError(
    "USAGE",
    "AZURE_STORAGE_CONNECTION_STRING must have an AccountName or a BlobEndpoint.",
  );
}

/** The library reads the variables when a credential is made. */
const credentials = new WeakMap<Variables, import("@azure/identity").DefaultAzureCredential>();

async function libraryToken(variables: Variables): Promise<Token> {
  const library = await import("@azure/identity").catch(() => undefined);
  if (library === undefined)
    return {
      lacks: `There are no credentials for Azure here. ${howToAuthorize} For managed and workload identities, service principals and az login, install Azure's library next to fanfold: npm install @azure/identity`,
    };
  try {
    const credential = credentials.getOrInsertComputed(variables, () => new library.DefaultAzureCredential());
    const { token, expiresOnTimestamp } = await credential.getToken("https://storage.azure.com/.default");
    return { token, expiresMs: expiresOnTimestamp };
  } catch (error) {
    return {
      lacks: `@azure/identity found no credentials on this machine (${(error as Error).message.split("\n")[0]}). ${howToAuthorize}`,
    };
  }
}
