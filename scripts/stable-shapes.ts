/**
 * In Node 20, each object made by `{ ...other, more }` gets a hidden class of its own once that code is warm. Making it takes ten times as
 * long, and code that reads it is deoptimized for each new one. V8 takes that path only if the spread comes first in the literal.
 */
import { parseAst } from "vite";

interface Syntax {
  readonly type?: unknown;
  readonly start: number;
  readonly properties: readonly Syntax[];
  readonly key?: { readonly name?: string; readonly value?: unknown };
}

/** Returns the program with a member that changes nothing in front of each such spread. */
export function withStableShapes(program: string): string {
  const starts: number[] = [];
  const pending: unknown[] = [parseAst(program)];
  while (pending.length > 0) {
    const node = pending.pop();
    if (typeof node !== "object" || node === null) continue;
    if (startsWithSpread(node as Syntax)) starts.push((node as Syntax).properties[0]!.start);
    for (const child of Object.values(node)) pending.push(child);
  }
  starts.sort((a, b) => a - b);
  return [0, ...starts]
    .map((start, n) => program.slice(start, starts[n]))
    .join("__proto__:Object.prototype,");
}

function startsWithSpread({ type, properties }: Syntax): boolean {
  if (type !== "ObjectExpression" || properties.length < 2) return false;
  const setsPrototype = properties.some(({ key }) => (key?.name ?? key?.value) === "__proto__");
  return properties[0]!.type === "SpreadElement" && !setsPrototype;
}
