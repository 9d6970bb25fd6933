/** Returns the folder of the built web page, wherever the dashboard package is installed. */
import { dirname } from "node:path";
import { fileURLToPath } from "node:url";

export function pageDir(): string {
  return dirname(fileURLToPath(import.meta.resolve("@fanfold/dashboard/page/index.html")));
}
