/** Finds circles among the imports of source files. Imports of types count, because a reader must follow them too. */
import { dirname, join } from "node:path";

/** Returns the files that a file imports by a relative path, without their extensions. */
export function importsOf(file: string, code: string): readonly string[] {
  const paths = code.matchAll(/(?:\bfrom|\bimport\(?)\s*"(\.[^"]+)\.js"/g);
  return Array.from(paths, ([, path = ""]) => join(dirname(file), path));
}

/** Returns circles as lists of files that end with their first one. Without these imports, none would remain. */
export function circlesIn(imports: ReadonlyMap<string, readonly string[]>): readonly (readonly string[])[] {
  const [circles, path, done]: [string[][], string[], Set<string>] = [[], [], new Set()];
  const visit = (file: string): void => {
    if (path.includes(file)) circles.push([...path.slice(path.indexOf(file)), file]);
    else if (!done.has(file)) {
      path.push(file);
      for (const next of new Set(imports.get(file))) visit(next);
      done.add(path.pop()!);
    }
  };
  for (const file of imports.keys()) visit(file);
  return circles;
}
