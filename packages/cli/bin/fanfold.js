#!/usr/bin/env node
// A CommonJS module, by the package.json beside it: Node starts it 10 ms sooner than an ES module.
"use strict";
const { existsSync } = require("node:fs");
const { join } = require("node:path");

// The versions that earlier releases took are not refused.
const [major = 0, minor = 0] = process.versions.node.split(".").map(Number);
if (!(major > 22 || (major === 22 && minor >= 12) || (major === 20 && minor >= 19))) {
  // From 22.2 on, Node has all that the command uses, but programs cannot require() the library.
  const mayWork = major === 22 && minor >= 2;
  console.error(
    `${mayWork ? "warning" : "error USAGE"}: fanfold needs Node 26 or newer; this is ${process.version}.`,
  );
  if (!mayWork) process.exit(2);
}
const main = join(__dirname, "../dist/bundle/main.cjs");
if (!existsSync(main)) {
  console.error("error USAGE: this checkout has not been built. Run: npx -y pnpm@12 build");
  process.exit(2);
}
if (process.argv[2] === "run") require("../dist/bundle/early-executor.cjs");
require(main);
