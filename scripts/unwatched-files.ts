/**
 * For the build: gives the executor its own references to the functions of `node:fs`. An incremental run wraps the
 * module's functions to see the user's reads, which would cost a stack trace for each file that Fanfold opens.
 */
import type { Plugin } from "esbuild";

const namespace = "unwatched";

export const unwatchedFiles: Plugin = {
  name: "unwatched-files",
  setup(building) {
    building.onResolve({ filter: /^node:fs$/ }, ({ path, namespace: from }) =>
      from === namespace ? { path, external: true } : { path, namespace },
    );
    // The copy is the prototype, because esbuild adds a getter for each own property at every import.
    building.onLoad({ filter: /./, namespace }, () => ({
      contents: `module.exports = Object.create(Object.create(null, Object.getOwnPropertyDescriptors(require("node:fs"))));`,
    }));
  },
};
