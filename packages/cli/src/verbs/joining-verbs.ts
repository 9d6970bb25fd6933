/** The subcommands that set up a cluster of several machines with invitations. */
import { Option } from "commander";
import { parseDuration, parseListen, parseWhole } from "../option-values.js";
import { leaderOptions, taskOptions } from "./cluster-verbs.js";
import { clusterOptions, flag, hostName, json, option } from "./options.js";
import type { Verb } from "./verb.js";

const group = "Joining a cluster:";
const dayMs = 24 * 3_600_000;
const roles = ["worker", "coordinator", "client", "read-only"];

const invitationFile = option(
  "--token-file <file>",
  "file with the invitation; - reads it from standard input",
);
const daemonOptions = [
  option("--data-dir <dir>", "folder for credentials and data (default: ~/.local/state/fanfold/ROLE)"),
  option("--name <name>", "name of this machine in the cluster (default: the host name)"),
  option(
    "--listen <address>",
    "host:port to listen on (default: all addresses, unless the cluster is on loopback)",
    parseListen,
  ),
  hostName,
  flag("--json", "log as JSON even on a terminal"),
];

export const joiningVerbs: readonly Verb[] = [
  {
    name: "cluster init",
    summary: "create a cluster with TLS, and run its first coordinator",
    group,
    options: [
      option(
        "--advertise <address>",
        "host:port where other machines reach this one; required on the first start",
      ),
      ...daemonOptions,
      ...leaderOptions,
      option(
        "--cert-ttl <time>",
        "lifetime of certificates; they are renewed after a third of it",
        parseDuration,
      ).default(90 * dayMs, "90d"),
      new Option("--no-protect-jobs", "let clients cancel, pause and resume each other's jobs"),
    ],
    examples: ["fanfold cluster init --advertise a.example:7101"],
    load: async () => (await import("../admin/join.js")).initCluster,
  },
  {
    name: "cluster invite",
    summary: "print an invitation for a worker, a coordinator or a person",
    group,
    options: [
      new Option("--role <role>", "role that the invitation grants").choices(roles).default("worker"),
      option("--ttl <time>", "how long the invitation can be used", parseDuration).default(dayMs, "24h"),
      option("--name <name>", "accept only this name (default: any unused name)"),
      option(
        "--uses <n>",
        "how many times the invitation can be used (default: 1; for workers, unlimited)",
        parseWhole,
      ),
      ...clusterOptions,
      json,
    ],
    examples: [
      "fanfold cluster invite --role worker",
      "fanfold cluster invite --role client --name alice",
      "fanfold cluster invite --role coordinator --uses 2",
    ],
    load: async () => (await import("../admin/invitations.js")).invite,
  },
  {
    name: "cluster invitations",
    summary: "list invitations and who has used them",
    group,
    options: [...clusterOptions, json],
    examples: ["fanfold cluster invitations"],
    load: async () => (await import("../admin/invitations.js")).listInvitations,
  },
  {
    name: "cluster revoke",
    summary: "revoke an invitation, a machine or a person",
    group,
    args: [["<name>", "id of an invitation, or name of a machine or a person"]],
    options: [
      new Option("--role <role>", "role to revoke, if several have that name").choices(roles),
      ...clusterOptions,
      json,
    ],
    examples: ["fanfold cluster revoke alice"],
    load: async () => (await import("../admin/invitations.js")).revoke,
  },
  {
    name: "join",
    summary: "join a cluster with an invitation, and run a worker or a coordinator",
    group,
    args: [["[address]", "host:port of a coordinator; required on the first start"]],
    options: [
      invitationFile,
      option(
        "--advertise <address>",
        "host or host:port where others reach this machine (default: the local address used to reach the coordinator)",
      ),
      ...daemonOptions,
      ...taskOptions,
      ...leaderOptions,
    ],
    examples: ["fanfold join a.example:7101 --token-file -", "fanfold join --data-dir /var/lib/fanfold"],
    load: async () => (await import("../admin/join.js")).joinCluster,
  },
  {
    name: "login",
    summary: "log in to a cluster with an invitation; later commands use that cluster",
    group,
    args: [["<address>", "host:port of a coordinator"]],
    options: [
      invitationFile,
      option("--name <name>", "your name in the cluster (default: the user name)"),
      json,
    ],
    examples: ["fanfold login a.example:7101 --token-file -"],
    load: async () => (await import("../admin/join.js")).logIn,
  },
  {
    name: "logout",
    summary: "log out of the cluster and delete the stored credentials",
    group,
    options: [json],
    examples: ["fanfold logout"],
    load: async () => (await import("../admin/join.js")).logOut,
  },
];
