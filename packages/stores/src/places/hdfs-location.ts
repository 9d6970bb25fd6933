/** Turns `hdfs://` paths into `webhdfs://` ones on the client, so that no other machine needs Hadoop's configuration. */
import { existsSync, readFileSync } from "node:fs";
import { userInfo } from "node:os";
import { join } from "node:path";
import { FanfoldError } from "@fanfold/job";
import { currentVariables } from "../store-run.js";
import { elementsOf, textOf } from "./s3-xml.js";

type Settings = ReadonlyMap<string, string>;

/** Hadoop's default HTTP address of the NameNode. The host `0.0.0.0` means all addresses of its machine. */
const httpAddressDefault = "0.0.0.0:9870";

export function isOnHdfs(location: string): boolean {
  return location.startsWith("webhdfs://");
}

/** Returns the user name that Hadoop's own commands would use. */
export function hdfsUser(): string {
  return currentVariables()["HADOOP_USER_NAME"] || userInfo().username;
}

/**
 * Returns the HTTP addresses of the NameNodes of `hdfs://AUTHORITY/`, with commas between them.
 *
 * @throws `USAGE`
 */
export function nameNodesOf(authority: string): string {
  const { HADOOP_HOME: home, HADOOP_CONF_DIR: given } = currentVariables();
  const dir = given || (home ? join(home, "etc", "hadoop") : undefined);
  const addresses = dir === undefined ? [] : addressesOf(authority, settingsIn(dir));
  if (addresses.length > 0) return addresses.join(",");
  const problem = `The NameNode of this hdfs:// path is ${dir === undefined ? "unknown" : `not named in ${dir}`}.`;
  const remedy =
    "Set HADOOP_CONF_DIR to the folder with its core-site.xml and hdfs-site.xml, or write webhdfs://NAMENODE:9870/path.";
  throw new FanfoldError("USAGE", `${problem} ${remedy}`);
}

function addressesOf(authority: string, settings: Settings): readonly string[] {
  const hostOf = (address: string): string => address.replace(/:\d+$/, "");
  const usual = /^hdfs:\/\/([^/]+)/.exec(settings.get("fs.defaultFS") ?? "")?.[1];
  const name = authority || usual;
  if (name === undefined) return [];
  const addressOf = (suffix: string): string => {
    const host = hostOf(settings.get(`dfs.namenode.rpc-address${suffix}`) ?? name);
    const address = settings.get(`dfs.namenode.http-address${suffix}`) ?? httpAddressDefault;
    return address.replace(/^0\.0\.0\.0(?=:)/, host);
  };
  const replicas = settings.get(`dfs.ha.namenodes.${name}`)?.split(",");
  if (replicas !== undefined) return replicas.map((id) => addressOf(`.${name}.${id.trim()}`));
  if (settings.has(`dfs.namenode.rpc-address.${name}`)) return [addressOf(`.${name}`)];
  const withPort = (address = ""): string => (address === hostOf(address) ? `${address}:8020` : address);
  return withPort(name) === withPort(usual) ? [addressOf("")] : [];
}

function settingsIn(dir: string): Settings {
  const files = ["core-site.xml", "hdfs-site.xml"].map((name) => join(dir, name)).filter(existsSync);
  const xml = files.map((file) => readFileSync(file, "utf8").replaceAll(/<!--.*?-->/gs, "")).join("");
  const field = (property: string, name: string): string => textOf(property, name)?.trim() ?? "";
  return new Map([...elementsOf(xml, "property")].map((each) => [field(each, "name"), field(each, "value")]));
}
