import { fileURLToPath } from "node:url";
import { adviceCodes } from "@fanfold/job";
import { defineConfig, type Plugin } from "vite";

/** The page only asks which warnings are advice, so it leaves out the text that explains each code. */
const withoutExplanations: Plugin = {
  name: "without-explanations",
  load: {
    filter: { id: /[/\\]warning-codes\.js$/ },
    handler() {
      const codes = Object.fromEntries(Object.keys(adviceCodes).map((code) => [code, 0]));
      return `export const adviceCodes = ${JSON.stringify(codes)}, doubtCodes = {};`;
    },
  },
};

export default defineConfig({
  root: fileURLToPath(new URL(".", import.meta.url)),
  plugins: [withoutExplanations],
  oxc: { jsx: { runtime: "automatic", importSource: "preact" } },
  build: {
    outDir: "page",
    emptyOutDir: true,
    target: "es2022",
    modulePreload: false,
    cssCodeSplit: false,
    reportCompressedSize: false,
    rollupOptions: {
      checks: { pluginTimings: false },
      output: { entryFileNames: "page.js", assetFileNames: "page[extname]", codeSplitting: false },
    },
  },
});
