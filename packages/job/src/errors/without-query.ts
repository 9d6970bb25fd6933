/** Returns a location without the query of a URL, which may be a credential. With `text`, it replaces the location in that text. */
export function withoutQuery(location: string, text: string = location): string {
  const query = /^https?:\/\/[^?]*(\?.*)$/s.exec(location)?.[1];
  return query === undefined ? text : text.replaceAll(location, () => location.slice(0, -query.length));
}

/**
 * A URL and its query, in a text. A path may have spaces only before a query with a name, so that a question in prose is none.
 * The query may have spaces up to its last parameter. It leaves out a line number and the punctuation that follow it.
 */
const urlWithQuery =
  /(https?:\/\/(?:[^\s?"]{1,2000}|[^\n?"]{1,2000}(?=\?[\w.-]+=)))\?(?:(?:(?!\shttps?:\/\/)[^\n"]){1,2000}&(?=[\w.-]+=))?[^\s"]+?(?=(?::\d{1,12}){0,2}[:;,.')\]}>\\]{0,8}(?:[\s"]|$))/gi;

/** Replaces the query of every URL in a text by `?…`. Any query may be a credential, as that of a signed URL is. */
export function hideQueries(text: string): string {
  return text.includes("?") ? text.replace(urlWithQuery, "$1?…") : text;
}

/** Applies `hideQueries` to the texts within plain data. */
export function hideQueriesIn<T>(value: T): T {
  if (typeof value === "string") return hideQueries(value) as T;
  if (Array.isArray(value)) return value.map(hideQueriesIn) as T;
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, hideQueriesIn(item)])) as T;
}

/** Returns the JSON of a value that is shown to people, with the queries of its URLs hidden. */
export function shownJson(value: unknown): string {
  const text = JSON.stringify(value);
  // Most values have no query, and some have many numbers.
  return text.includes("?") ? JSON.stringify(hideQueriesIn(JSON.parse(text))) : text;
}
