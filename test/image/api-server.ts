/** A real Kubernetes API server with its etcd, on loopback. It validates and stores objects; no kubelet runs them. */
import { type ChildProcess, type SpawnSyncReturns, spawn, spawnSync } from "node:child_process";
import { generateKeyPairSync, randomUUID } from "node:crypto";
import { once } from "node:events";
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { freePorts } from "../../scripts/free-ports.js";
import { isInstalled } from "../programs.js";

export const hasApiServer: boolean = ["etcd", "kube-apiserver", "kube-controller-manager", "kubectl"].every(
  isInstalled,
);

export class ApiServer {
  readonly #dir = mkdtempSync(join(tmpdir(), "fanfold-kubernetes-"));
  readonly #processes: ChildProcess[] = [];

  /** Resolves when the server is ready. Call `stop` also if this fails. */
  async start(): Promise<void> {
    const [client, peer, port] = await freePorts(3);
    const [etcd, peers] = [client, peer].map((each) => `http://127.0.0.1:${each}`);
    this.#spawn("etcd", {
      "data-dir": this.#at("etcd"),
      "listen-client-urls": etcd,
      "advertise-client-urls": etcd,
      "listen-peer-urls": peers,
      "initial-advertise-peer-urls": peers,
      "initial-cluster": `default=${peers}`,
      "unsafe-no-fsync": true,
    });
    this.#writeCredentials(`https://127.0.0.1:${port}`);
    this.#spawn("kube-apiserver", {
      "etcd-servers": etcd,
      "bind-address": "127.0.0.1",
      "advertise-address": "127.0.0.1",
      "secure-port": port,
      // The default reconciler refuses a loopback address.
      "endpoint-reconciler-type": "none",
      "cert-dir": this.#at("certs"),
      "token-auth-file": this.#at("tokens.csv"),
      "service-account-issuer": "https://127.0.0.1",
      "service-account-key-file": this.#at("accounts.key"),
      "service-account-signing-key-file": this.#at("accounts.key"),
      "service-cluster-ip-range": "10.0.0.0/24",
      // No controller creates the service account that this plugin would look for.
      "disable-admission-plugins": "ServiceAccount",
    });
    while (this.run("kubectl", ["get", "--raw", "/readyz"]).status !== 0) {
      await pause(250);
      if (this.#processes.some(hasEnded))
        throw new Error(
          `the API server did not start: ${readFileSync(this.#at("log"), "utf8").slice(-4_000)}`,
        );
    }
  }

  /** Starts the controller that creates and replaces the pods of StatefulSets. */
  startStatefulSets(): void {
    this.#spawn("kube-controller-manager", {
      kubeconfig: this.#at("kubeconfig"),
      controllers: "statefulset",
      "leader-elect": false,
      "secure-port": 0,
    });
  }

  /** Runs a client against this server, never against the cluster of whoever runs the tests. */
  run(program: "helm" | "kubectl", args: readonly string[], input = ""): SpawnSyncReturns<string> {
    const env = { PATH: process.env["PATH"], HOME: this.#dir, KUBECONFIG: this.#at("kubeconfig") };
    return spawnSync(program, args, { env, input, encoding: "utf8" });
  }

  async stop(): Promise<void> {
    for (const child of this.#processes.toReversed()) {
      if (hasEnded(child)) continue;
      child.kill("SIGKILL");
      await once(child, "exit");
    }
    rmSync(this.#dir, { recursive: true, force: true });
  }

  #writeCredentials(server: string): void {
    const token = randomUUID();
    writeFileSync(this.#at("tokens.csv"), `${token},tester,tester,system:masters\n`);
    const { privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
    writeFileSync(this.#at("accounts.key"), privateKey.export({ type: "sec1", format: "pem" }));
    const config = {
      apiVersion: "v1",
      kind: "Config",
      clusters: [
        { name: "test", cluster: { server, "certificate-authority": this.#at("certs/apiserver.crt") } },
      ],
      users: [{ name: "test", user: { token } }],
      contexts: [{ name: "test", context: { cluster: "test", user: "test" } }],
      "current-context": "test",
    };
    writeFileSync(this.#at("kubeconfig"), JSON.stringify(config), { mode: 0o600 });
  }

  #spawn(program: string, flags: Readonly<Record<string, unknown>>): void {
    const log = openSync(this.#at("log"), "a");
    const args = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
    this.#processes.push(
      spawn(program, args, { env: { PATH: process.env["PATH"] }, stdio: ["ignore", log, log] }),
    );
    closeSync(log);
  }

  #at(name: string): string {
    return join(this.#dir, name);
  }
}

function hasEnded({ exitCode, signalCode }: ChildProcess): boolean {
  return exitCode !== null || signalCode !== null;
}
