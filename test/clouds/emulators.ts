/** Starts Azurite and fake-gcs-server on loopback. `.ci/install` puts them into the folder `FANFOLD_CLOUDS`. */
import { spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { vi } from "vitest";
import { freePort } from "../../scripts/free-ports.js";
import { notTested } from "../oracles.js";

export const cloudsFolder = process.env["FANFOLD_CLOUDS"] ?? "";
export const azurite = join(cloudsFolder, "node_modules/azurite/dist/src/blob/main.js");
export const fakeGcs = join(cloudsFolder, "bin/fake-gcs-server");

export const account = "fanfoldtest";
export const accountKey = randomBytes(64).toString("base64");

export interface Emulator {
  readonly url: string;
  stop(): Promise<void>;
}

export function isInstalled(program: string): boolean {
  if (!existsSync(program))
    notTested(`a cloud's store. Run .ci/install, and source .ci/environment: ${program} is missing.`);
  return existsSync(program);
}

async function started(
  program: string,
  argsOf: (port: number) => string[],
  env: object = {},
): Promise<Emulator> {
  const port = await freePort();
  const child = spawn(program, argsOf(port), {
    env: { ...process.env, ...env },
    stdio: ["ignore", "ignore", "inherit"],
  });
  const [url, exit] = [`http://127.0.0.1:${port}`, once(child, "exit")];
  const stop = async (): Promise<void> => {
    child.kill("SIGKILL");
    await exit;
  };
  await vi
    .waitFor(() => fetch(url), { timeout: 120_000, interval: 100 })
    .catch(async (error) => {
      await stop();
      throw error;
    });
  return { url, stop };
}

export function startAzurite(): Promise<Emulator> {
  const options = ["--inMemoryPersistence", "--disableTelemetry", "--skipApiVersionCheck", "--silent"];
  return started(
    process.execPath,
    (port) => [azurite, "--blobHost", "127.0.0.1", "--blobPort", `${port}`, ...options],
    {
      AZURITE_ACCOUNTS: `${account}:${accountKey}`,
    },
  );
}

export function startFakeGcs(): Promise<Emulator> {
  const options = ["-scheme", "http", "-backend", "memory", "-log-level", "error"];
  return started(fakeGcs, (port) => [
    "-host",
    "127.0.0.1",
    "-port",
    `${port}`,
    "-external-url",
    `http://127.0.0.1:${port}`,
    ...options,
  ]);
}
