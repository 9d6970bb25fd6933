/** `fanfold config view`: shows the settings in effect and the source of each. */
import { columns } from "../display/columns.js";
import { terminalSafe } from "../display/terminal-safe.js";
import { type FoundSetting, findSetting, readSources } from "../settings/apply-settings.js";
import { allSettings, environmentName, type Setting } from "../settings/settable.js";

interface Row {
  readonly setting: string;
  readonly value: unknown;
  readonly source: string;
  readonly variable: string;
}

export async function viewConfig(options: {
  readonly json: boolean;
  readonly sources: boolean;
}): Promise<void> {
  const sources = await readSources();
  const rows = allSettings().map((setting) => rowOf(setting, findSetting(setting, sources)));
  rows.push(tokenRow());
  rows.sort((a, b) => (a.setting < b.setting ? -1 : 1));
  if (options.json) {
    const shown = rows.map((row) => [row.setting, { value: row.value, source: row.source }] as const);
    process.stdout.write(`${JSON.stringify(Object.fromEntries(shown), null, 2)}\n`);
    return;
  }
  const head = ["SETTING", "VALUE", ...(options.sources ? ["SOURCE", "VARIABLE"] : [])];
  const cells = rows.map(({ setting, value, source, variable }) => {
    return [setting, valueText(value), ...(options.sources ? [source, variable] : [])];
  });
  process.stdout.write(`${terminalSafe(columns(head, cells))}\n`);
}

function rowOf(setting: Setting, found: FoundSetting | undefined): Row {
  const variable = environmentName(setting.name);
  // The path of a webhook is its credential.
  const value = setting.name.endsWith(".notifyUrl") ? "********" : found?.value;
  if (found !== undefined) return { setting: setting.name, value, source: found.source, variable };
  return {
    setting: setting.name,
    value: setting.fallback ?? setting.option.defaultValue ?? null,
    source: "default",
    variable,
  };
}

/** Shows whether a token is set, without revealing it. */
function tokenRow(): Row {
  const isSet = Boolean(process.env["FANFOLD_TOKEN"]);
  const source = isSet ? "FANFOLD_TOKEN" : "default";
  return { setting: "token", value: isSet ? "********" : null, source, variable: "FANFOLD_TOKEN" };
}

function valueText(value: unknown): string {
  if (value === null) return "-";
  if (value instanceof Map) return [...value].map(([id, url]) => `${String(id)}=${String(url)}`).join(",");
  if (Array.isArray(value)) return value.join(",");
  if (typeof value === "object") {
    const { host, port } = value as { host?: string; port?: number };
    return host === undefined ? JSON.stringify(value) : `${host}:${String(port)}`;
  }
  return String(value);
}
