/** Converts the parts of a docstring to Markdown. */

/** Returns the code of each `@example`. */
export function examplesOf(docs: string): readonly string[] {
  const found = docs.matchAll(/@example\s+([\s\S]*?)(?=\s@(?:throws|example|returns|param)\b|$)/g);
  return Array.from(found, ([, code = ""]) => code.trim());
}

/** Returns the prose, the parameters, and the codes that are thrown: `errors.md` says what they mean. */
export function docsText(docs: string): string {
  const [prose = "", ...tags] = docs.split(/(?:^|\s)(?=@(?:throws|example|returns|param)\b)/);
  const sentences = [
    prose
      .replaceAll(/\{@link (\w+)\}/g, "`$1`")
      .replace(/^Lower level:/m, "\n**$&**")
      .trim(),
  ];
  for (const tag of tags) {
    const [, kind = "", text = ""] = /^@(\w+)\s*([\s\S]*?)\.?\s*$/.exec(tag) ?? [];
    if (kind === "throws") sentences.push(`Throws ${thrownText(text.replaceAll(/\s+/g, " "))}.`);
    if (kind === "returns") sentences.push(`Returns ${text}.`);
    if (kind === "param") sentences.push(`${text.replace(/^\S+/, "`$&` is")}.`);
  }
  return sentences.join(" ");
}

/** Shortens each clause that begins with an error code to its codes. */
function thrownText(text: string): string {
  return text
    .split(/;\s+/)
    .map((clause) => (/^`[A-Z_]+`/.test(clause) ? clause.match(/`[A-Z_]+`/g)?.join(", ") : clause))
    .join("; ")
    .replaceAll("`; `", "`, `")
    .replace(/…$/, "and others");
}
