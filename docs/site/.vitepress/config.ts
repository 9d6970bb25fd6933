/** The manual as a VitePress site. It is built from the repository's Markdown files, which stay readable without it. */
import { createRequire } from "node:module";
import { dirname } from "node:path";
import { defineConfig } from "vitepress";
import { adaptMarkdown, gitHubAnchor } from "./markdown.js";
import { root, sidebar, sitePath } from "./pages.js";

export default defineConfig({
  title: "Fanfold",
  description: "MapReduce and data pipelines for TypeScript",
  srcDir: root,
  srcExclude: ["**/.*/**", "**/dist/**", "packages/cli/templates/**", "demo-output/**"],
  outDir: `${root}.fanfold/site`,
  cacheDir: "node_modules/.cache",
  rewrites: sitePath,
  markdown: {
    anchor: { slugify: gitHubAnchor },
    attrs: { disable: true },
    languageAlias: { crontab: "bash" },
    config: adaptMarkdown,
  },
  // Each signature in the API reference is one long line.
  head: [["style", {}, ".vp-doc details div pre code { white-space: pre-wrap !important }"]],
  themeConfig: {
    nav: [
      { text: "Tutorial", link: "/docs/tutorial" },
      { text: "API reference", link: "/docs/api-reference" },
      { text: "Commands", link: "/docs/cli" },
      { text: "Changelog", link: "/CHANGELOG" },
    ],
    sidebar,
    outline: [2, 3],
    search: { provider: "local" },
  },
  vite: {
    // The pages are outside this folder, so they cannot find its packages.
    resolve: { alias: { vue: dirname(createRequire(import.meta.url).resolve("vue/package.json")) } },
    plugins: [
      {
        // Nor can Vite find VitePress's packages from there to pre-bundle them. They work without that.
        name: "no-pre-bundling",
        configResolved({ optimizeDeps }) {
          optimizeDeps.include = optimizeDeps.include?.filter((name) => !name.startsWith("vitepress >"));
        },
      },
    ],
    // The search index and the API reference are large.
    build: { chunkSizeWarningLimit: 2_000 },
  },
});
