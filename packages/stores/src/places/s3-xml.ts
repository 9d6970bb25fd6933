/**
 * Extracts the few elements that Fanfold needs from S3's XML responses, which are flat and machine-generated.
 */

/** Yields the contents of all elements with this name. They must not be nested in each other. */
export function* elementsOf(xml: string, name: string): Generator<string, undefined> {
  const [open, close] = [new RegExp(`<${name}(?:\\s[^>]*)?>`, "g"), `</${name}>`];
  for (let found = open.exec(xml); found !== null; found = open.exec(xml)) {
    const end = xml.indexOf(close, open.lastIndex);
    if (end < 0) return undefined;
    yield xml.slice(open.lastIndex, end);
    open.lastIndex = end;
  }
  return undefined;
}

const entities: Readonly<Record<string, string>> = { lt: "<", gt: ">", amp: "&", quot: '"', apos: "'" };

/** Returns the text of the first element with this name. */
export function textOf(xml: string, name: string): string | undefined {
  return elementsOf(xml, name)
    .next()
    .value?.replaceAll(/&(?:#(x?)([0-9a-f]+)|(\w+));/gi, (all, hex: string, code: string, named: string) => {
      if (code === undefined) return entities[named] ?? all;
      return String.fromCodePoint(Number.parseInt(code, hex === "" ? 10 : 16));
    });
}

export function escaped(text: string): string {
  return text.replaceAll(/[<>&"]/g, (each) => `&#${each.charCodeAt(0)};`);
}
