import { type Aggregator, fieldCode, generated, isComposition, thrownInField } from "@fanfold/job";

type AnyAggregator = Aggregator<unknown, unknown>;

const methods = ["initial", "add", "finish"] as const;

/**
 * Returns a composite aggregator with its loops over the parts unrolled, so that each call has one callee and
 * can be inlined.
 */
export function compiledAggregator(by: AnyAggregator): AnyAggregator {
  if (!isComposition(by)) return by;
  const { parts, resultOf } = by;
  const functions = parts.map((part) => [part.of, ...methods.map((name) => methodOf(part.by, name))]);
  const each = (code: (n: number) => string, between = ", "): string =>
    parts.map((_, n) => code(n)).join(between);
  const addOf = (n: number): string => {
    const { field, of } = parts[n]!;
    if (of !== undefined || field === undefined)
      return `field = undefined; states[${n}] = add${n}(states[${n}], ${of ? `of${n}(value)` : "value"});`;
    const taken = `value === null || value === undefined ? undefined : ${fieldCode("value", field)}`;
    return `field = ${JSON.stringify(field)}; states[${n}] = add${n}(states[${n}], ${taken});`;
  };
  const source = `${each((n) => `const [of${n}, ${methods.map((name) => name + n).join()}] = functions[${n}];`, " ")}
    return {
      initial: (room) => [${each((n) => `initial${n}(room)`)}],
      add(states, value) {
        let field;
        try { ${each(addOf, "\n")} } catch (thrown) { throw thrownInField(thrown, field); }
        return states;
      },
      finish: (states) => resultOf([${each((n) => `finish${n}(states[${n}])`)}]),
    };`;
  return { ...by, ...generated<Partial<AnyAggregator>>(source, { functions, resultOf, thrownInField }) };
}

/** Binds a method only if it uses `this`, because a bound function is not inlined. */
export function methodOf<N extends (typeof methods)[number]>(by: AnyAggregator, name: N): AnyAggregator[N] {
  const method = by[name];
  return /\bthis\b/.test(String(method)) ? ((method as () => unknown).bind(by) as AnyAggregator[N]) : method;
}
