#!/usr/bin/env node
// A CommonJS module, by the package.json beside it: Node starts it 10 ms sooner than an ES module.
"use strict";
const { existsSync } = require("node:fs");
const { join } = require("node:path");

if (Number.parseInt(process.versions.node, 10) < 26 && !process.versions.bun && !process.versions.deno) {
  console.error(
    `error USAGE: fanfold needs Node 26 or newer; this is ${process.version}. Install it from https://nodejs.org.`,
  );
  process.exit(2);
}
const main = join(__dirname, "../dist/bundle/main.cjs");
if (!existsSync(main)) {
  console.error("error USAGE: this checkout has not been built. Run: npx -y pnpm@12 build");
  process.exit(2);
}
if (process.argv[2] === "run") require("../dist/bundle/early-executor.cjs");
require(main);
