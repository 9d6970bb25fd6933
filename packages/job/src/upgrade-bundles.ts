/**
 * Lets the bundles of stored jobs and schedules run. Each has its own copy of this package, which cannot be converted. So the
 * engine gives it what it expects.
 */
import { ofProcess, warnJob } from "./job-warnings.js";

/** Returns the engine's announcement to bundles. Call it before one is loaded. */
export function serveStoredBundles(engine: object): object {
  const pending = ofProcess();
  // Before 0.8.0, a bundle adds its warnings to the map `texts` while `attempts` is not 0, and otherwise prints them.
  const texts = {
    size: 0,
    has: () => false,
    set: (topic: string, text: string) => warnJob({ code: "UNCLASSIFIED", text, topic }),
  };
  Object.defineProperties(pending, {
    texts: { value: texts, configurable: true },
    attempts: { get: () => pending.collectors?.length ?? 0, configurable: true },
  });
  // From 0.7.0 to 0.10.0, a bundle asks for each feature that it uses. This engine has them all.
  return { ...engine, features: { includes: () => true } };
}
