/** Registers the kinds of tables for tests that use this package without a worker. */
import { registerKinds } from "../src/index.js";

registerKinds({
  delta: () => import("../../delta/src/index.js"),
  iceberg: () => import("../../iceberg/src/index.js"),
});
