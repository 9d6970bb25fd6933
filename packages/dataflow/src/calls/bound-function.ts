import { createRequire } from "node:module";

type AnyFunction = (...given: never) => unknown;

/** Returns the function that `bind` was called on, which only the inspector can see; otherwise the function itself. */
export function targetOf(f: AnyFunction): AnyFunction {
  if (!f.name.startsWith("bound ")) return f;
  const slot = "fanfold.boundFunction";
  const holder = { f };
  Reflect.set(globalThis, slot, holder);
  try {
    const { Session } = createRequire(process.execPath)("node:inspector") as typeof import("node:inspector");
    const session = new Session();
    session.connect();
    // An inspector session within the process answers synchronously.
    session.post("Runtime.evaluate", { expression: `globalThis["${slot}"].f` }, (_error, found) =>
      session.post("Runtime.getProperties", { objectId: found.result.objectId! }, (_error, properties) => {
        const target = properties.internalProperties?.find(({ name }) => name === "[[TargetFunction]]");
        const functionDeclaration = `function () { globalThis["${slot}"].f = this; }`;
        session.post("Runtime.callFunctionOn", { objectId: target?.value?.objectId, functionDeclaration });
      }),
    );
    session.disconnect();
  } catch {
    // Ignore the error: some runtimes have no inspector, and the result is only needed for a warning.
  }
  Reflect.deleteProperty(globalThis, slot);
  return holder.f === f ? f : targetOf(holder.f);
}
