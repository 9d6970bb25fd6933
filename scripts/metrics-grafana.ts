/** Part of `pnpm docs:lists`: writes the Grafana dashboard from the list of metrics. */
import { mkdirSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { grafanaDashboard } from "@fanfold/monitor";

const root: string = fileURLToPath(new URL("../../", import.meta.url));

mkdirSync(`${root}docker/grafana`, { recursive: true });
writeFileSync(`${root}docker/grafana/fanfold.json`, `${JSON.stringify(grafanaDashboard(), null, 2)}\n`);
