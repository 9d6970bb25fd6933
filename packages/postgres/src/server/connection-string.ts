/** Parses the two forms of libpq's connection strings: URLs, and `keyword=value` pairs. */

/** Values by libpq's keywords. `host`, `hostaddr` and `port` may be lists, separated by commas. */
export type Keywords = Readonly<Record<string, string>>;

/** Returns undefined for text of neither form. No error quotes the text, since it may contain a password. */
export function parseConnectionString(given: string): Keywords | undefined {
  const text = given.trim();
  if (/^socket:|^\//.test(text)) return socketKeywords(text);
  // Accept any scheme. libpq takes only `postgres` and `postgresql`, but other clients' URLs have schemes
  // such as `postgresql+psycopg2`.
  const scheme = /^[a-z][\w+.-]*:\/\//i.exec(text)?.[0];
  return scheme === undefined ? pairKeywords(text) : urlKeywords(text.slice(scheme.length));
}

function pairKeywords(text: string): Keywords | undefined {
  const pair = /(\w+)\s*=\s*(?:'((?:[^'\\]|\\.)*)'|(?!')((?:[^\s\\]|\\.)*))\s*/sy;
  const pairs: [string, string][] = [];
  while (pair.lastIndex < text.length) {
    const [, name, quoted, plain] = pair.exec(text) ?? [];
    if (name === undefined) return undefined;
    pairs.push([name, (quoted ?? plain ?? "").replaceAll(/\\(.)/gs, "$1")]);
  }
  return Object.fromEntries(pairs);
}

/** @param text `user:password@host:port,host:port/database?keyword=value`, each part optional */
function urlKeywords(text: string): Keywords | undefined {
  // As in libpq, a password may contain "?" and "#" without escapes. An "@" after "?name=" belongs to a parameter.
  const userInfo = /^(?![^@]*\?\w+=)([^/@]*(?:@[^/?@]*)*)@/.exec(text);
  const [, user = "", password = ""] = /^([^:]*):?(.*)$/s.exec(userInfo?.[1] ?? "") ?? [];
  const rest = text.slice(userInfo?.[0].length ?? 0);
  const [, servers = "", dbname = "", query = ""] = /^([^/?]*)\/?([^?]*)\??(.*)$/s.exec(rest) ?? [];
  const places = servers.split(",").map((server) => /^(?:\[([^\]]+)\]|([^:]*))(?::(\d*))?$/.exec(server));
  if (places.includes(null)) return undefined;
  const host = places.map((place) => place![1] ?? place![2]).join(",");
  const port = places.map((place) => place![3] ?? "").join(",");
  const parts = Object.entries({ user, password, host, port, dbname }).filter(([, value]) => value !== "");
  return {
    ...Object.fromEntries(parts.map(([name, value]) => [name, decoded(value)])),
    ...queryKeywords(query),
  };
}

function queryKeywords(query: string): Keywords {
  const pairs = query.split("&").flatMap((parameter) => {
    const [, name, value = ""] = /^([^=]+)=(.*)$/s.exec(parameter) ?? [];
    if (name === undefined) return [];
    // Like libpq, do not decode "+" as a space. The exception is a value such as "-c+name=value", which
    // `URLSearchParams` writes.
    return [[decoded(name), decoded(value.startsWith("-c+") ? value.replaceAll("+", " ") : value)]];
  });
  return Object.fromEntries(pairs);
}

/** The forms that node-postgres has for Unix sockets: `/folder database` and `socket://user:password@/folder?db=database`. */
function socketKeywords(text: string): Keywords | undefined {
  if (text.startsWith("/")) {
    const [host = "", dbname = ""] = text.split(" ");
    return { host, dbname };
  }
  const { dbname: folder = "", db = "", ...others } = urlKeywords(text.replace(/^socket:(\/\/)?/, "")) ?? {};
  return folder === "" ? undefined : { ...others, host: `/${folder}`, dbname: db };
}

/** Decodes percent escapes. A "%" that begins no escape stands for itself. */
function decoded(text: string): string {
  return text.replaceAll(/(?:%[\da-f]{2})+/gi, (escapes) =>
    Buffer.from(escapes.replaceAll("%", ""), "hex").toString(),
  );
}
