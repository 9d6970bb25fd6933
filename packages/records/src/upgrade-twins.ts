/** In a stored job of 0.1.0, the typed copy of the main output is named `records`. A user's output may be too, so the extension tells them apart. */
export function isUnprefixedTwin(name: string, path: string): boolean {
  return name === "records" && path.endsWith(".records");
}
