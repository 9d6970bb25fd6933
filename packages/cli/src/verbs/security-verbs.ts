/** The subcommands that create tokens and certificates. */
import { Option } from "commander";
import { collectWord, parseDuration } from "../option-values.js";
import { flag, json, option, tokenFile } from "./options.js";
import { needed, type Verb } from "./verb.js";

const group = "Tokens and certificates:";
const dayMs = 24 * 3_600_000;

export const securityVerbs: readonly Verb[] = [
  {
    name: "token create",
    summary: "create a token for one role, with an expiry",
    group,
    options: [
      needed(
        new Option("--role <role>", "role that the token grants").choices([
          "client",
          "read-only",
          "worker",
          "coordinator",
        ]),
      ),
      option("--ttl <time>", "how long it is valid", parseDuration).default(dayMs, "24h"),
      option(
        "--name <name>",
        "who it is for; a worker token with a name works only for the worker of that name",
      ),
      tokenFile,
      json,
    ],
    examples: ["fanfold token create --role worker --ttl 24h --name w1 > w1.token"],
    load: async () => (await import("../admin/token.js")).createSignedToken,
  },
  {
    name: "token inspect",
    summary: "show a token's role, name and expiry, and whether it is valid here",
    group,
    args: [["[file]", "file with the token (default: standard input)"]],
    options: [tokenFile, json],
    examples: ["fanfold token inspect w1.token"],
    load: async () => (await import("../admin/token.js")).inspectToken,
  },
  {
    name: "certs create",
    summary: "create a certificate authority for a cluster, and certificates",
    group,
    args: [["<name...>", "one certificate for each name: a, w1 …"]],
    options: [
      option("--dir <dir>", "folder for the authority and the certificates").default("certs"),
      new Option(
        "--host <name>",
        "host name or address that the certificates are valid for, besides localhost; may be repeated",
      )
        .argParser(collectWord)
        .default([], "none"),
      new Option("--role <role>", "role that the certificate grants when used instead of a token")
        .choices(["coordinator", "worker", "client", "read-only"])
        .default("coordinator"),
      option("--ttl <time>", "how long the certificates are valid", parseDuration).default(
        365 * dayMs,
        "365d",
      ),
      flag("--secret", "also create the cluster's secret, if there is none"),
      flag("--keep", "keep existing certificates"),
      flag("--force", "replace existing certificates, but never the authority"),
      json,
    ],
    examples: [
      "fanfold certs create a b c --host coordinators.example",
      "fanfold certs create w1 --role worker",
    ],
    load: async () => (await import("../admin/certs.js")).createCertificates,
  },
];
