/** Guesses the reader of a stream from its beginning, which stays in memory for that reader. */
import { type Beginning, isJsonDocument, type OpenableRange, type TextStream } from "@fanfold/formats";
import { type Guess, textLines } from "@fanfold/job";
import { HeldBytes, markedEncoding, signatureOf, textHeadBytes } from "@fanfold/stores";
import { type GuessedReader, guessReader, type SkipLimits } from "./guess-reader.js";
import { jsonStart, signatureBytes } from "./mixed-formats.js";

const sampleBytes = 4 * 1024 * 1024;
/** Types need more rows than a dialect does, so a guess waits longer for them. */
const waitMs = 1_000;

/** Returns undefined if the guess needs the whole stream: for a binary format, or a JSON document that has not ended. */
export async function guessStream(
  stream: TextStream,
  { skipBadRecords }: SkipLimits,
  corrected: Guess = { guess: {} },
): Promise<GuessedReader | undefined> {
  const given = corrected.guess;
  for (let seen = 0; ;) {
    const sample = await stream.beginning(sampleBytes, { seen, waitMs });
    const { bytes, isWhole } = sample;
    seen = bytes.length;
    if (seen === 0) return { reader: textLines().reader, guesses: [] };
    if (signatureOf(bytes.subarray(0, signatureBytes)) !== undefined) return undefined;
    if (!isWhole && given.format !== "textLines") {
      const text = markedEncoding(bytes)?.encoding?.textOf(bytes) ?? bytes.toString();
      const isJson = jsonStart.test(text);
      if (given.at !== undefined || !text.includes("\n")) return undefined;
      if (isJson && isJsonDocument(text, false) !== false) return undefined;
      if (!isJson && seen < textHeadBytes && !hasWholeRows(text, given.skip ?? 0)) continue;
    }
    const file = fileOf(stream.range.path.replace(/\.gz$/i, ""), sample);
    return await guessReader([file.path], { skipBadRecords }, corrected, file);
  }
}

/** Whether a table would have a header and a row, and would not end within quotes. */
function hasWholeRows(text: string, skip: number): boolean {
  return text.trim().split("\n").length >= skip + 2 && text.split('"').length % 2 === 1;
}

function fileOf(path: string, { bytes, isWhole }: Beginning): OpenableRange {
  return {
    path,
    start: 0,
    end: bytes.length,
    fileBytes: bytes.length,
    modifiedMs: 0,
    open: async (range) =>
      Object.assign(new HeldBytes(bytes), {
        range,
        takeBytesRead: () => 0,
        // Readers then leave out an incomplete last record.
        hasGrown: () => !isWhole,
        checkUnchanged: async () => undefined,
        close: () => undefined,
      }),
  };
}
