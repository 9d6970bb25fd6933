/** Runs `bundle.ts` if anything has changed. V8 takes recorded code only from its own version, so Node is an input too. */
import { fileURLToPath } from "node:url";
import { bundleIfChanged } from "./build-stamp.js";

await bundleIfChanged(
  fileURLToPath(new URL("../../", import.meta.url)),
  [process.version, process.platform, process.arch, ...process.argv.slice(2)],
  () => import("./bundle.js"),
);
