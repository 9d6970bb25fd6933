/** The Helm chart, linted and rendered by Helm, and installed on a Kubernetes API server. */
import { type SpawnSyncReturns, spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { devNull } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { parseAllDocuments } from "yaml";
import { createProgram } from "../../packages/cli/src/program.js";
import { notTested } from "../oracles.js";
import { isInstalled } from "../programs.js";
import { ApiServer, hasApiServer } from "./api-server.js";

const hasHelm = isInstalled("helm");
if (!hasHelm) notTested("the Helm chart: helm is not installed");
else if (!hasApiServer)
  notTested("installing the Helm chart: it needs etcd, kube-apiserver, kube-controller-manager and kubectl");

const docker = fileURLToPath(new URL("../../docker/", import.meta.url));
const chart = join(docker, "helm", "fanfold");

// biome-ignore lint/suspicious/noExplicitAny: Kubernetes objects of all kinds
type Kubernetes = any;

const cloudValues = [
  "imagePullSecrets[0].name=registry",
  "coordinators.nodeSelector.pool=steady,coordinators.tolerations[0].operator=Exists",
  "workers.dataClaim=,workers.serviceAccountName=jobs,workers.scratch=20Gi",
  "workers.env[0].name=AWS_REGION,workers.env[0].value=eu-west-1,workers.envFrom[0].secretRef.name=database",
  "workers.passEnv[0]=PGPASSWORD,workers.extraArgs[0]=--has=note=a: b",
  "workers.extraVolumes[0].name=ca,workers.extraVolumes[0].configMap.name=ca",
  "workers.extraVolumeMounts[0].name=ca,workers.extraVolumeMounts[0].mountPath=/ca",
  "workers.nodeSelector.pool=spot,workers.tolerations[0].key=spot,workers.tolerations[0].operator=Exists",
].join();

const volumeValues =
  "workers.scratch=1.5T,workers.scratchVolume.enabled=true,workers.scratchVolume.storageClass=fast";

const unattendedValues = [
  "notifySecret=hook",
  "notifyFormat=discord",
  "notifyWarnings=true",
  "protectJobs=false",
  "history=500",
]
  .map((value) => `coordinators.${value}`)
  .join();

const variants = [
  { name: "notifications and no workers", release: "idle", values: `${unattendedValues},workers.replicas=0` },
  { name: "the defaults", release: "fanfold", values: "" },
  {
    name: "five coordinators, autoscaling and the longest name",
    release: "r".repeat(40),
    values: "coordinators.replicas=5,coordinators.storageClass=fast,workers.autoscaling.enabled=true",
  },
  { name: "scratch space on a volume", release: "large", values: volumeValues },
  {
    name: "one node, no limits, and names that YAML takes for booleans",
    release: "on",
    values:
      "coordinators.replicas=1,coordinators.separateHosts=false,workers.resources=null,workers.dataClaim=no,doorSecret=y",
  },
  {
    name: "S3 without a shared volume, credentials and placement",
    release: "cloud",
    values: cloudValues,
  },
];

function helm(...args: string[]): SpawnSyncReturns<string> {
  return spawnSync("helm", args, { env: { ...process.env, KUBECONFIG: devNull }, encoding: "utf8" });
}

function rendered(file: string, values = ""): Kubernetes[] {
  const only = ["--show-only", `templates/${file}`];
  const { status, stdout, stderr } = helm(
    "template",
    "rel",
    chart,
    "--namespace",
    "ns",
    "--set",
    values,
    ...only,
  );
  expect(status, stderr).toBe(0);
  return parseAllDocuments(stdout).map((document) => document.toJS());
}

function containerOf(owner: Kubernetes): Kubernetes {
  return owner.spec.template.spec.containers[0];
}

function kind(objects: readonly Kubernetes[], name: string): Kubernetes {
  return objects.find((each) => each.kind === name);
}

/** Every option that a container is started with is one of the verb's. */
function checkArguments(args: readonly string[]): void {
  const [verb = "", ...options] = args;
  const known = createProgram()
    .commands.find((command) => command.name() === verb)
    ?.options.map(({ long }) => long);
  for (const option of options) expect(known, option).toContain(option.split("=")[0]);
}

describe.skipIf(!hasHelm)("the chart, rendered by Helm", () => {
  it("keeps a majority of coordinators on different hosts, each with its own disk", () => {
    const objects = rendered("coordinators.yaml");
    const set = kind(objects, "StatefulSet");
    const { template, replicas, volumeClaimTemplates, serviceName } = set.spec;
    expect(replicas).toBe(3);
    expect(volumeClaimTemplates[0].metadata.name).toBe("log");
    expect(kind(objects, "PodDisruptionBudget").spec.maxUnavailable).toBe(1);
    expect(kind(objects, "Service")).toMatchObject({
      metadata: { name: serviceName },
      spec: { clusterIP: "None", publishNotReadyAddresses: true },
    });
    const [rule] = template.spec.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution;
    expect(rule.labelSelector.matchLabels).toEqual(template.metadata.labels);
    const [container] = template.spec.containers;
    checkArguments(container.args);
    const peers = container.env.find((each: Kubernetes) => each.name === "PEERS").value.split(",");
    expect(peers).toHaveLength(3);
    expect(peers[2]).toBe("rel-coordinator-2=rel-coordinator-2.rel-coordinators.ns.svc.cluster.local:7101");
    expect(template.spec.securityContext.runAsNonRoot).toBe(true);
    const together = rendered("coordinators.yaml", "coordinators.separateHosts=false");
    expect(kind(together, "StatefulSet").spec.template.spec).not.toHaveProperty("affinity");
  });

  it("sets notifications, protection and history", () => {
    const container = (values: string): Kubernetes =>
      containerOf(kind(rendered("coordinators.yaml", values), "StatefulSet"));
    const { args, env } = container(unattendedValues);
    expect(args.slice(-4)).toEqual([
      "--notify-format=discord",
      "--notify-warnings",
      "--no-protect-jobs",
      "--history=500",
    ]);
    expect(container("coordinators.history=500").args).not.toContain("--no-protect-jobs");
    const name = "FANFOLD_COORDINATOR_NOTIFY_URL";
    expect(env).toContainEqual({ name, valueFrom: { secretKeyRef: { name: "hook", key: "url" } } });
    const value = "https://chat.example/a?b#c";
    expect(container(`coordinators.notifyUrl=${value}`).env).toContainEqual({ name, value });
    checkArguments(args);
  });

  it("scales down to no workers", () => {
    const objects = rendered(
      "workers.yaml",
      "workers.autoscaling.enabled=true,workers.autoscaling.minReplicas=0",
    );
    expect(kind(objects, "HorizontalPodAutoscaler").spec.minReplicas).toBe(0);
  });

  it("lets workers drain, and grows by the slots that jobs want", () => {
    const fixed = rendered("workers.yaml");
    const { spec } = kind(fixed, "Deployment");
    expect(spec.replicas).toBe(4);
    const { args } = spec.template.spec.containers[0];
    checkArguments(args);
    const drainSeconds = /--drain-timeout=(\d+)s/.exec(args.join(" "))?.[1];
    expect(drainSeconds).toBe("600");
    expect(spec.template.spec.terminationGracePeriodSeconds).toBeGreaterThan(Number(drainSeconds));
    expect(kind(fixed, "HorizontalPodAutoscaler")).toBeUndefined();

    const growing = rendered("workers.yaml", "workers.autoscaling.enabled=true");
    expect(kind(growing, "Deployment").spec).not.toHaveProperty("replicas");
    const scaler = kind(growing, "HorizontalPodAutoscaler");
    expect(scaler.spec.scaleTargetRef.name).toBe(kind(growing, "Deployment").metadata.name);
    const metrics = readFileSync(join(docker, "../packages/monitor/src/metrics/metrics-list.ts"), "utf8");
    expect(scaler.spec.metrics[0].external).toMatchObject({
      metric: {
        name: "fanfold_slots_wanted",
        selector: { matchLabels: { app: kind(growing, "Deployment").metadata.labels.app } },
      },
      target: { averageValue: "2" },
    });
    const { name } = scaler.spec.metrics[0].external.metric;
    expect(metrics).toContain(`"${name.replace(/^fanfold_/, "")}"`);
  });

  it("gives workers credentials, a place and their disk limit, and needs no shared volume", () => {
    const deployment = kind(rendered("workers.yaml", cloudValues), "Deployment");
    const pod = deployment.spec.template.spec;
    expect(pod).toMatchObject({
      imagePullSecrets: [{ name: "registry" }],
      serviceAccountName: "jobs",
      nodeSelector: { pool: "spot" },
      tolerations: [{ key: "spot" }],
    });
    expect(pod.volumes.map(({ name }: Kubernetes) => name)).toEqual(["scratch", "ca", "door"]);
    const { args, env, envFrom, resources, volumeMounts } = containerOf(deployment);
    checkArguments(args);
    expect(args).toEqual(
      expect.arrayContaining(["--pass-env=PGPASSWORD", "--has=note=a: b", `--disk-limit=${20 * 2 ** 30}`]),
    );
    expect(env).toContainEqual({ name: "AWS_REGION", value: "eu-west-1" });
    expect(envFrom).toEqual([{ secretRef: { name: "database" } }]);
    expect(resources.requests).toEqual({ cpu: "2", memory: "4Gi", "ephemeral-storage": "20Gi" });
    expect(volumeMounts.map(({ mountPath }: Kubernetes) => mountPath)).toEqual([
      "/var/lib/fanfold",
      "/door",
      "/ca",
    ]);
  });

  it("takes the disk limit from scratch, whatever is requested, and can put scratch on a volume", () => {
    const larger = kind(
      rendered("workers.yaml", "workers.resources.requests.ephemeral-storage=30Gi"),
      "Deployment",
    );
    expect(containerOf(larger).args).toContain(`--disk-limit=${50 * 2 ** 30}`);
    const usual = kind(rendered("workers.yaml"), "Deployment");
    expect(containerOf(usual).resources.requests["ephemeral-storage"]).toBe("50Gi");
    expect(usual.spec.template.spec.volumes[0].emptyDir).toEqual({ sizeLimit: "50Gi" });
    const exponent = kind(rendered("workers.yaml", "workers.scratch=2e11"), "Deployment");
    expect(containerOf(exponent).args).toContain("--disk-limit=200000000000");
    const onVolume = kind(rendered("workers.yaml", volumeValues), "Deployment");
    expect(containerOf(onVolume).args).toContain("--disk-limit=1500000000000");
    expect(containerOf(onVolume).resources.requests).toEqual({ cpu: "2", memory: "4Gi" });
    expect(onVolume.spec.template.spec.volumes[0].ephemeral.volumeClaimTemplate.spec).toMatchObject({
      storageClassName: "fast",
      resources: { requests: { storage: "1.5T" } },
    });
  });

  it("mounts what each container reads, and no secret that only coordinators need at workers", () => {
    for (const file of ["coordinators.yaml", "workers.yaml"]) {
      for (const { spec } of rendered(file).filter((each) => each.spec?.template !== undefined)) {
        const [container] = spec.template.spec.containers;
        const mounts = container.volumeMounts.map((each: Kubernetes) => each.mountPath);
        const paths = container.args.flatMap((each: string) => /=(\/\S+)$/.exec(each)?.[1] ?? []);
        for (const path of paths)
          expect(
            mounts.some((at: string) => path.startsWith(at)),
            path,
          ).toBe(true);
        const isWorker = container.name === "worker";
        expect(container.args.join(" ").includes("/door/secret")).toBe(!isWorker);
      }
    }
  });

  it("gives workers the addresses that coordinators have for each other", () => {
    const values = "coordinators.replicas=5,clusterDomain=example.test";
    const { env } = containerOf(kind(rendered("coordinators.yaml", values), "StatefulSet"));
    const peers: string[] = env.find((each: Kubernetes) => each.name === "PEERS").value.split(",");
    expect(peers.at(-1)).toBe(
      "rel-coordinator-4=rel-coordinator-4.rel-coordinators.ns.svc.example.test:7101",
    );
    const urls = peers.map((peer) => peer.replace(/^.*=/, "wss://"));
    expect(containerOf(kind(rendered("workers.yaml", values), "Deployment")).args).toContain(
      `--coordinators=${urls}`,
    );
  });

  it.each(variants)("passes the linter with $name", ({ values }) => {
    expect(helm("lint", "--strict", chart, "--set", values)).toMatchObject({ status: 0 });
  });

  it.each([
    ["coordinators.replicas=2", /replicas.*must be one of/],
    ["coordinators.replicas=0", /replicas.*must be one of/],
    ["coordinators.notifyUrl=https://chat.example,coordinators.notifySecret=hook", /only one of/],
    [
      "workers.autoscaling.enabled=true,workers.autoscaling.minReplicas=0,workers.autoscaling.metric=fanfold_tasks_pending",
      /needs the metric/,
    ],
    ["workers.slots=0", /slots/],
    ["workers.replica=8", /additional propert.*replica/i],
  ])("refuses %s", (values, message) => {
    expect(helm("template", "rel", chart, "--set", values)).toMatchObject({
      status: 1,
      stderr: expect.stringMatching(message),
    });
  });

  it("refuses a release name that is too long for the labels of its pods", () => {
    expect(helm("template", "r".repeat(41), chart).stderr).toContain("at most 40 characters");
  });
});

describe.skipIf(!hasHelm || !hasApiServer)("the chart, on a real API server", () => {
  let server: ApiServer;
  const namespace = ["--namespace", "restricted"];

  function succeed(program: "helm" | "kubectl", args: readonly string[], input?: string): string {
    const { status, stdout, stderr } = server.run(program, [...args, ...namespace], input);
    // Unknown fields and breaches of the security standard are warnings, on standard error.
    expect({ status, stderr }).toEqual({ status: 0, stderr: "" });
    return stdout;
  }

  beforeAll(async () => {
    server = new ApiServer();
    await server.start();
    succeed("kubectl", ["create", "namespace", "restricted"]);
    succeed("kubectl", ["create", "serviceaccount", "jobs"]);
    succeed("kubectl", ["label", "namespace", "restricted", "pod-security.kubernetes.io/enforce=restricted"]);
  });
  afterAll(() => server?.stop());

  const validate = ["create", "--dry-run=server", "--validate=strict", "--filename", "-"];

  it.each(variants)("installs with $name, and its pods are admitted", ({ release, values }) => {
    const manifest = succeed("helm", ["template", release, chart, "--set", values]);
    succeed("kubectl", validate, manifest);
    succeed("helm", ["install", release, chart, "--set", values]);
    const selector = ["--selector", `app=${release}`, "--output", "json"];
    const { items } = JSON.parse(succeed("kubectl", ["get", "statefulsets,deployments", ...selector]));
    expect(items).toHaveLength(2);
    for (const owner of items) succeed("kubectl", validate, JSON.stringify(podOf(owner)));
  });

  it("would be refused with a misspelled field", () => {
    const manifest = succeed("helm", ["template", "misspelled", chart]);
    const misspelled = manifest.replace("terminationGracePeriodSeconds", "terminationGraceSeconds");
    expect(server.run("kubectl", [...validate, ...namespace], misspelled).stderr).toMatch(
      /unknown field .*terminationGraceSeconds/,
    );
  });

  it("adds coordinators without restarting a pod, and drops them only when they were removed", () => {
    const upgrade = (values: string): string[] => [
      "upgrade",
      "upgraded",
      chart,
      "--set",
      `image.tag=0.2.0,${values}`,
    ];
    const get = (what: string): Kubernetes =>
      JSON.parse(succeed("kubectl", ["get", what, "--output", "json"]));
    const specs = (): Kubernetes[] =>
      ["statefulset/upgraded-coordinator", "deployment/upgraded-worker"].map((what) => get(what).spec);
    succeed("helm", ["install", "upgraded", chart]);
    succeed("helm", upgrade("workers.autoscaling.enabled=true"));
    const before = specs();
    expect(before[0].template.spec.containers[0].image).toBe("fanfold:0.2.0");
    succeed("helm", upgrade("coordinators.replicas=5"));
    const after = specs();
    expect(after[0].replicas).toBe(5);
    expect(after.map(({ template }) => template)).toEqual(before.map(({ template }) => template));
    const refused = server.run("helm", [...upgrade("coordinators.replicas=1"), ...namespace]);
    expect(refused.stderr).toContain("This cluster has 5 coordinators");
    succeed("helm", upgrade("coordinators.replicas=1,coordinators.removedDownTo=1"));
    expect(specs()[0].replicas).toBe(1);
  });

  it("replaces all coordinators across a change of protocol, although the last old one is not ready", async () => {
    /** Reports each pod's readiness as `upgrades/rolling-upgrade.test.ts` finds it in real processes. Returns the images. */
    const probe = (): string[] => {
      const { items } = JSON.parse(
        succeed("kubectl", ["get", "pods", "--selector", "app=rolled", "--output", "json"]),
      );
      const images: string[] = items.map((pod: Kubernetes) => pod.spec.containers[0].image);
      for (const { metadata, spec } of items) {
        const [{ image, readinessProbe }] = spec.containers;
        const mayWait =
          image === "fanfold:new" && readinessProbe.exec.command.at(-1).endsWith("/readyz?rollout");
        const isReady = mayWait || images.filter((each) => each === image).length >= 2;
        const status = {
          phase: "Running",
          conditions: [{ type: "Ready", status: isReady ? "True" : "False" }],
        };
        // The uid makes the patch fail if the pod has been replaced meanwhile.
        const patch = JSON.stringify({ metadata: { uid: metadata.uid }, status });
        server.run("kubectl", [
          "patch",
          "pod",
          metadata.name,
          "--subresource=status",
          "--patch",
          patch,
          ...namespace,
        ]);
      }
      return images;
    };
    server.startStatefulSets();
    for (const tag of ["old", "new"]) {
      succeed("helm", ["upgrade", "--install", "rolled", chart, "--set", `image.tag=${tag}`]);
      await expect.poll(probe, { timeout: 60_000, interval: 250 }).toEqual(Array(3).fill(`fanfold:${tag}`));
    }
  });
});

/** The pod that a controller would make of its template. */
function podOf({ metadata, spec }: Kubernetes): Kubernetes {
  const claims = (spec.volumeClaimTemplates ?? []).map(({ metadata: { name } }: Kubernetes) => ({
    name,
    persistentVolumeClaim: { claimName: name },
  }));
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: {
      name: `${metadata.name}-0`,
      labels: { ...spec.template.metadata.labels, "controller-revision-hash": `${metadata.name}-0123456789` },
    },
    spec: { ...spec.template.spec, volumes: [...spec.template.spec.volumes, ...claims] },
  };
}
