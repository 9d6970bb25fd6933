import { realpathSync } from "node:fs";
import { pathToFileURL } from "node:url";

/**
 * Returns whether this module is the script that was started. It is false when the module is loaded as a job, so one file
 * can define a job and run it: `if (isMain(import.meta)) await runJob(import.meta.url, …)`.
 */
export function isMain({ url }: { readonly url: string }): boolean {
  try {
    return (
      pathToFileURL(realpathSync(process.argv[1] ?? "")).href ===
      pathToFileURL(realpathSync(new URL(url))).href
    );
  } catch {
    return false;
  }
}
