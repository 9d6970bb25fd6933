/** Makes zip archives and workbooks, for which Fanfold has no writer. */
import { crc32, deflateRawSync } from "node:zlib";

export function zipOf(members: Readonly<Record<string, string | Buffer>>): Buffer {
  const [stored, directory]: [Buffer[], Buffer[]] = [[], []];
  let offset = 0;
  for (const [path, content] of Object.entries(members)) {
    const [name, packed] = [Buffer.from(path), deflateRawSync(content)];
    const facts = [
      numbers(2, 20, 0x800, 8, 0, 33),
      numbers(4, crc32(content), packed.length, Buffer.byteLength(content)),
      numbers(2, name.length, 0),
    ];
    directory.push(
      numbers(4, 0x02014b50),
      numbers(2, 20),
      ...facts,
      Buffer.alloc(10),
      numbers(4, offset),
      name,
    );
    stored.push(Buffer.concat([numbers(4, 0x04034b50), ...facts, name, packed]));
    offset += stored.at(-1)!.length;
  }
  const listed = Buffer.concat(directory);
  const end = [
    numbers(4, 0x06054b50, 0),
    numbers(2, stored.length, stored.length),
    numbers(4, listed.length, offset),
    numbers(2, 0),
  ];
  return Buffer.concat([...stored, listed, ...end]);
}

function numbers(bytesEach: number, ...values: readonly number[]): Buffer {
  const bytes = Buffer.alloc(bytesEach * values.length);
  for (const [n, value] of values.entries()) bytes.writeUIntLE(value, n * bytesEach, bytesEach);
  return bytes;
}

/** Uses the forms that spreadsheets do not write: prefixes, inline texts, ISO dates, and cells without addresses. */
export function workbookOf(rows: readonly (readonly unknown[])[]): Buffer {
  const schemas = "http://schemas.openxmlformats.org";
  const types = `${schemas}/officeDocument/2006/relationships`;
  const prefixes = `xmlns:x="${schemas}/spreadsheetml/2006/main" xmlns:r="${types}"`;
  const link = (type: string, target: string): string =>
    `<Relationships xmlns="${schemas}/package/2006/relationships"><Relationship Id="a" Type="${types}/${type}" Target="${target}"/></Relationships>`;
  const data = rows.map((row) => `<x:row>${row.map(cellOf).join("")}</x:row>`).join("\n");
  return zipOf({
    "_rels/.rels": link("officeDocument", "xl/workbook.xml"),
    "xl/_rels/workbook.xml.rels": link("worksheet", "rows.xml"),
    "xl/workbook.xml": `<x:workbook ${prefixes}><x:sheets><x:sheet name="Rows" sheetId="1" r:id="a"/></x:sheets></x:workbook>`,
    "xl/rows.xml": `<x:worksheet ${prefixes}><x:sheetData>${data}</x:sheetData></x:worksheet>`,
  });
}

function cellOf(value: unknown): string {
  const typed = (type: string, text: unknown): string => `<x:c t="${type}"><x:v>${text}</x:v></x:c>`;
  if (value === undefined) return "<x:c/>";
  if (value instanceof Date) return typed("d", value.toISOString());
  if (typeof value === "boolean") return typed("b", Number(value));
  if (Number.isFinite(value)) return typed("n", Object.is(value, -0) ? "-0" : value);
  const text = String(value).replace(/[^\w ]/gu, (character) => `&#${character.codePointAt(0)};`);
  return `<x:c t="inlineStr"><x:is><x:t xml:space="preserve">${text}</x:t></x:is></x:c>`;
}
