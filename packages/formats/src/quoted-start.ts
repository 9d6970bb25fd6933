const shownCharacters = 100;

/** Quotes a text of the input for a message. A cell or a row may have megabytes, so only its start is shown. */
export function quotedStart(text: string): string {
  return JSON.stringify(text.slice(0, shownCharacters)) + (text.length > shownCharacters ? "…" : "");
}
