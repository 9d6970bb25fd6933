/**
 * The encoding `auto`: UTF-8 where the bytes are valid, and otherwise Windows-1252 or Mac Roman. The reading of a run of non-ASCII
 * bytes depends only on its neighbours and on the file's first bytes, so it is the same however the file is split.
 *
 * Bytes are handled as Latin-1 strings here, so that patterns can match them.
 */

import { isAscii, isUtf8 } from "node:buffer";
import type { TextDecoding } from "@fanfold/job";
import { encodingOf, singleBytes, type TextEncoding } from "./text-encoding.js";

type Legacy = NonNullable<TextDecoding["legacy"]>;

const runs = /[\x80-\xff]+/g;
/** Matches valid UTF-8 (RFC 3629, section 4), or else captures one byte. */
const sequences =
  /(?:[\xc2-\xdf]|\xe0[\xa0-\xbf]|\xed[\x80-\x9f]|(?:[\xe1-\xec\xee\xef]|\xf0[\x90-\xbf]|[\xf1-\xf3][\x80-\xbf]|\xf4[\x80-\x8f])[\x80-\xbf])[\x80-\xbf]|([\x80-\xff])/g;
/** Matches a letter beside punctuation that is valid UTF-8 by chance, as in `Fuß“` and `l’été`. */
const accidents: Readonly<Record<Legacy, RegExp>> = {
  "windows-1252":
    /^(?:[\xc4-\xe1\xe3-\xef][\x85\x8a\x8e\x91-\x94\x96\x97\x99\x9a\x9e\xa0\xab\xad\xae\xb0\xb2\xb4\xb7\xbb]{1,2}|[\xd7\xd8].)$/,
  macintosh: /^[\xc7-\xd5].$/,
};
const rare = "ƒ†‡ˆ‰‹›˜Ÿ‚¸¯˘˙˚˝˛ˇıﬁﬂ∂∑∏∫√∞≈∆◊";
/** Matches what is rare in text, but common if one of the two encodings is read as the other. */
const oddities = new RegExp(
  `[\\x80-\\x9f${rare}]|[a-z][À-ÖØ-ÞŠŽŒ]|[A-Z][ŠŽ][a-z]|[B-DF-HJ-NP-TV-Z]š|[a-z][·„][a-z]`,
  "g",
);
/** Matches small letters of Mac Roman within words, where Windows-1252 has capitals, signs or nothing. */
const macLetters = /[A-Za-z][\x87-\x90\x9f][a-z]|[a-z][\x8d-\x90]/g;
const macLettersMin = 2;

const bytesOf = (text: string): Buffer => Buffer.from(text, "latin1");
const decoded = (text: string, name: Legacy): string => encodingOf(name)!.textOf(bytesOf(text));

function likelier(text: string): Legacy {
  const count = (name: Legacy): number => decoded(text, name).match(oddities)?.length ?? 0;
  return count("macintosh") < count("windows-1252") ? "macintosh" : "windows-1252";
}

/** Returns the encoding of a file in which most runs are not UTF-8. */
export function legacyOf(head: Buffer, endsInReturns: boolean): Legacy | undefined {
  if (isUtf8(head)) return undefined;
  const text = head.toString("latin1");
  // The last character may be cut.
  const all = text.match(runs)!.slice(0, head.at(-1)! < 0x80 ? undefined : -1);
  const invalid = all.filter((run) => !isUtf8(bytesOf(run))).length;
  if (invalid === 0 || invalid * 2 < all.length) return undefined;
  const mayBeMac = endsInReturns || (text.match(macLetters)?.length ?? 0) >= macLettersMin;
  return mayBeMac ? likelier(text) : "windows-1252";
}

/** @param endsInReturns whether lines end in `\r`, which suggests Mac Roman */
export function autoEncoding(head: Buffer, endsInReturns: boolean, ofSample?: Legacy): TextEncoding {
  const legacy = isAscii(head) ? ofSample : legacyOf(head, endsInReturns);
  /** Returns undefined for UTF-8. */
  const nameOf = (run: string, at: number, text: string): Legacy | undefined => {
    if (run.length > 1 && isUtf8(bytesOf(run)) && !(legacy && accidents[legacy].test(run))) return undefined;
    return (
      legacy ??
      (endsInReturns ? likelier(text.slice(Math.max(0, at - 1), at + run.length + 1)) : "windows-1252")
    );
  };
  const textOfRun = (run: string, at: number, text: string): string => {
    const name = nameOf(run, at, text);
    if (name === undefined) return bytesOf(run).toString();
    if (legacy !== undefined) return decoded(run, name);
    return run.replace(sequences, (bytes, stray) =>
      stray ? decoded(bytes, name) : bytesOf(bytes).toString(),
    );
  };
  // A single letter of Windows-1252 is the same in Latin-1, and most runs are one.
  const changing = endsInReturns || legacy === "macintosh" ? runs : /[\x80-\xff]{2,}|[\x80-\x9f]/g;
  return {
    name: "auto",
    units: singleBytes,
    keepsAscii: true,
    invalid: undefined,
    bytesPerCharacter: undefined,
    textOf: (bytes) => bytes.toString("latin1").replace(changing, textOfRun),
    firstGuess(bytes) {
      if (legacy === undefined && isUtf8(bytes)) return undefined;
      const text = bytes.toString("latin1");
      for (const { 0: run, index: at } of text.matchAll(runs)) {
        const name = nameOf(run, at, text);
        if (name !== undefined) return { name, at };
      }
      return undefined;
    },
  };
}
