/** A name as SQL takes it, such as `"shop"."orders"` for `shop.orders`. */
export function quotedName(name: string): string {
  return name.split(".").map(quotedIdentifier).join(".");
}

export function quotedIdentifier(name: string): string {
  return `"${name.replaceAll('"', '""')}"`;
}

/** Text as SQL takes it, whatever the server's settings. */
export function quotedText(text: string): string {
  const quoted = `'${text.replaceAll("'", "''")}'`;
  return text.includes("\\") ? ` E${quoted.replaceAll("\\", "\\\\")}` : quoted;
}
