/** Keeps the formats apart, so that each can be changed, added or removed as one folder. */
import { dirname, join } from "node:path";

const root = "packages/formats/src/";
/** All formats may import these folders. */
const sharedFolders: readonly string[] = ["text", "columns", "values", "archives"];
/** A format that imported the table would import all others. */
const table = `${root}known-formats.js`;

/** Returns a message for each import of a format, of types too, by another format or by a shared folder. */
export function formatBreaches(file: string, code: string): readonly string[] {
  const own = folderOf(file);
  if (own === undefined) return [];
  return [...code.matchAll(/(?:from|import\(?)\s*"(\.[^"]+)"/g)].flatMap(([, path = ""]) => {
    const target = join(dirname(file), path);
    const other = target === table ? "the table of formats" : folderOf(target);
    if (other === undefined || other === own || sharedFolders.includes(other)) return [];
    return `${file}: ${own} may not import ${other}; move what they share to ${sharedFolders.join("/ or ")}/`;
  });
}

function folderOf(file: string): string | undefined {
  const [folder, ...rest] = file.startsWith(root) ? file.slice(root.length).split("/") : [];
  return rest.length === 0 ? undefined : folder;
}
