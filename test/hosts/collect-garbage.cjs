/** Preloaded into a worker, so that its resident size is what it holds. V8 would let 64 MiB of dead buffers gather first. */
const { setFlagsFromString } = require("node:v8");
const { runInNewContext } = require("node:vm");

if (process.argv.includes("worker")) {
  setFlagsFromString("--expose-gc");
  setInterval(runInNewContext("gc"), 200).unref();
}
