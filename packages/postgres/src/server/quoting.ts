/** Quotes a table name: `shop.orders` becomes `"shop"."orders"`. */
export function quotedName(name: string): string {
  return name.split(".").map(quotedIdentifier).join(".");
}

export function quotedIdentifier(name: string): string {
  return `"${name.replaceAll('"', '""')}"`;
}

/** Quotes a string literal in a way that is safe under any server settings. */
export function quotedText(text: string): string {
  const quoted = `'${text.replaceAll("'", "''")}'`;
  return text.includes("\\") ? ` E${quoted.replaceAll("\\", "\\\\")}` : quoted;
}
