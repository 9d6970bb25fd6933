import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir, userInfo } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { freePorts } from "../../scripts/free-ports.js";

const mariadb = "/usr/sbin/mariadbd";
export const hasMariadb: boolean = existsSync(mariadb);

/** Starts a server that has this table in the database `shop`, and admits any user. */
export async function startMariadb(table: string): Promise<{ port: number; stop: () => Promise<void> }> {
  const dir = mkdtempSync(join(tmpdir(), "fanfold-mariadb-"));
  mkdirSync(join(dir, "data"));
  writeFileSync(join(dir, "init.sql"), `CREATE DATABASE shop;\nCREATE TABLE shop.${table};\n`);
  const [port] = await freePorts(1);
  const options = {
    datadir: join(dir, "data"),
    socket: join(dir, "socket"),
    "init-file": join(dir, "init.sql"),
    "bind-address": "127.0.0.1",
    port,
    user: userInfo().username,
    "innodb-log-file-size": "4M",
  };
  const flags = Object.entries(options).map(([name, value]) => `--${name}=${value}`);
  const mysql = spawn(mariadb, ["--no-defaults", "--skip-grant-tables", ...flags], {
    stdio: ["ignore", "ignore", "pipe"],
  });
  for await (const line of createInterface({ input: mysql.stderr! }))
    if (line.includes("ready for connections")) break;
  mysql.stderr!.resume();
  const stop = async (): Promise<void> => {
    if (mysql.kill("SIGKILL")) await once(mysql, "exit");
    rmSync(dir, { recursive: true, force: true });
  };
  return { port: port!, stop };
}
