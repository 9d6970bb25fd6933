/** A second real S3 service on loopback, which shares no code with Ceph. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { freePorts } from "../free-ports.js";
import { host, keys, type S3Server } from "./ceph.js";

export async function startSeaweedFs(): Promise<S3Server> {
  const dir = mkdtempSync(join(tmpdir(), "fanfold-s3-"));
  const credentials = [{ accessKey: keys.writer.accessKeyId, secretKey: keys.writer.secretAccessKey }];
  writeFileSync(
    join(dir, "s3.json"),
    JSON.stringify({ identities: [{ name: "writer", credentials, actions: ["Admin"] }] }),
  );
  const ports = await freePorts(8);
  const names = ["s3", "master", "volume", "filer"].flatMap((part) => [`${part}.port`, `${part}.port.grpc`]);
  const options = [
    ...ports.map((port, index) => `-${names[index]}=${port}`),
    ...[
      `-ip=${host}`,
      `-ip.bind=${host}`,
      `-dir=${dir}`,
      "-s3",
      `-s3.config=${join(dir, "s3.json")}`,
      "-s3.port.iceberg=0",
    ],
    ...["-master.telemetry=false", "-master.peers=none", "-master.volumeSizeLimitMB=64", "-volume.max=200"],
  ];
  const child = spawn("weed", ["server", ...options], { cwd: dir, stdio: "ignore" });
  await once(child, "spawn");
  const exit = once(child, "exit");
  const stop = async (): Promise<void> => {
    child.kill("SIGKILL");
    await exit;
    rmSync(dir, { recursive: true, force: true });
  };
  const url = `http://${host}:${[...ports][0]}`;
  while (
    (await fetch(`${url}/status`, { signal: AbortSignal.timeout(5_000) }).catch(() => undefined)) ===
    undefined
  ) {
    if (child.exitCode !== null) throw new Error(`weed has ended with ${child.exitCode}`);
    await setTimeout(100);
  }
  return { url, stop };
}
