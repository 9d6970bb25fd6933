/**
 * Uses V8's inspector to read state that JavaScript cannot access: the scopes of a function, the target of a
 * bound function, and private fields.
 */
import type { Runtime, Session } from "node:inspector";
import { createRequire } from "node:module";

export interface Scope {
  /** V8's name of the scope, such as `Closure (plan)`, `Module` or `Global`. */
  readonly description: string;
  readonly object: Readonly<Record<string, unknown>>;
}

interface Properties extends Runtime.GetPropertiesReturnType {
  readonly privateProperties?: readonly Runtime.InternalPropertyDescriptor[];
}

const boxName = "fanfold.inspected";
const wanted = /^(?:#|\[\[(?:Scopes|TargetFunction|BoundThis|BoundArgs|Entries)\]\])/;

export class HiddenState {
  readonly #session: Session;
  /** An object through which values are passed to the inspector and back. */
  readonly #box: { value?: unknown } = {};
  readonly #boxId: string;
  #urls: Map<string, string> | undefined;

  /**
   * Opens an inspector session. Returns `undefined` if the runtime has no inspector or does not show scopes
   * as expected, since that interface is not stable.
   */
  static open(): HiddenState | undefined {
    let state: HiddenState | undefined;
    try {
      state = new HiddenState();
      const captured = {};
      const [scope] = scopesIn(state.of(() => captured));
      if (Object.values(scope!.object).includes(captured)) return state;
    } catch {
      // Bun has no inspector, and Node can be built without one.
    }
    state?.close();
    return undefined;
  }

  private constructor() {
    const inspector = createRequire(import.meta.url)("node:inspector") as typeof import("node:inspector");
    this.#session = new inspector.Session();
    this.#session.connect();
    Reflect.set(globalThis, Symbol.for(boxName), this.#box);
    this.#boxId = this.#post("Runtime.evaluate", { expression: `globalThis[Symbol.for("${boxName}")]` })
      .result.objectId!;
    Reflect.deleteProperty(globalThis, Symbol.for(boxName));
  }

  /** Returns internal slots such as `[[Scopes]]`, and private fields such as `#size`. @throws if the inspector fails */
  of(value: object): readonly (readonly [name: string, value: unknown])[] {
    const { internalProperties = [], privateProperties = [] } = this.#propertiesOf(value);
    return [...internalProperties, ...privateProperties].flatMap(({ name, value: remote }) => {
      // Skip private getters: they have no value, and their code is part of their class's source text.
      if (remote === undefined || !wanted.test(name)) return [];
      const { objectId, unserializableValue, value } = remote;
      this.#call("function (value) { this.value = value; }", [{ objectId, unserializableValue, value }]);
      return [[name, this.#box.value] as const];
    });
  }

  /** Returns the own keys of an object other than its indexes. @throws if the inspector fails */
  nonIndexKeysOf(value: object): readonly (string | symbol)[] {
    const named = this.#propertiesOf(value).result.filter(({ symbol }) => symbol === undefined);
    return [...named.map(({ name }) => name), ...Object.getOwnPropertySymbols(value)];
  }

  /** Returns the id of the script that defines a function; `undefined` for a native one. */
  scriptOf(f: object): string | undefined {
    const location = this.#propertiesOf(f).internalProperties?.find(
      ({ name }) => name === "[[FunctionLocation]]",
    );
    return (location?.value?.value as { readonly scriptId: string } | undefined)?.scriptId;
  }

  script(scriptId: string): { readonly url: string; readonly source: string } {
    if (this.#urls === undefined) {
      const urls = new Map<string, string>();
      this.#session.on("Debugger.scriptParsed", ({ params }) => urls.set(params.scriptId, params.url));
      // The debugger reports all loaded scripts before it answers.
      this.#post("Debugger.enable", {});
      this.#urls = urls;
    }
    const { scriptSource } = this.#post<{ scriptSource: string }>("Debugger.getScriptSource", { scriptId });
    return { url: this.#urls.get(scriptId) ?? "", source: scriptSource };
  }

  close(): void {
    this.#session.disconnect();
  }

  #propertiesOf(value: object): Properties {
    this.#box.value = value;
    const { objectId } = this.#call("function () { return this.value; }", []);
    return this.#post("Runtime.getProperties", {
      objectId,
      ownProperties: true,
      nonIndexedPropertiesOnly: true,
    });
  }

  #call(functionDeclaration: string, given: readonly Runtime.CallArgument[]): Runtime.RemoteObject {
    return this.#post("Runtime.callFunctionOn", {
      objectId: this.#boxId,
      functionDeclaration,
      arguments: given,
    }).result;
  }

  /**
   * Sends a request to the inspector and returns the answer. A session that inspects its own thread answers
   * synchronously.
   */
  #post<Answer = { readonly result: Runtime.RemoteObject }>(method: string, parameters: object): Answer {
    let answer: object | undefined;
    this.#session.post(method, parameters, (error, result) => {
      if (error === null) answer = result;
    });
    if (answer === undefined || "exceptionDetails" in answer) throw new Error(`${method} has failed`);
    return answer as Answer;
  }
}

/** Returns the scopes of a function, the innermost first. @throws if it has none */
export function scopesIn(slots: ReturnType<HiddenState["of"]>): readonly Scope[] {
  return Array.from(slots.find(([name]) => name === "[[Scopes]]")![1] as ArrayLike<Scope>);
}
