/** Lists and reads the journals of an async step. A journal is one file, or a folder of pieces that are named by their offsets. */
import type { JournalFolder } from "@fanfold/dataflow";
import { FanfoldError, withFlags } from "@fanfold/job";
import { type FileState, type Files, filesAt, isGone, isReplaced, listAll } from "@fanfold/stores";

interface Piece extends FileState {
  readonly offset: number;
}

export function journalFolder(location: string, create: JournalFolder["create"]): JournalFolder {
  const pieces = new Map<string, readonly Piece[]>();
  const fail = (error: unknown): never => {
    throw journalError(location, error);
  };
  return {
    create,
    async replace(name, chunks, bytes) {
      const files = await filesAt(location);
      try {
        files.makeFolder("", true);
        await files.write(name, { chunks, bytes });
      } catch (error) {
        fail(error);
      }
    },
    async list() {
      const found = await piecesIn(await filesAt(location)).catch(fail);
      return [...found].map(([name, own]) => {
        pieces.set(
          name,
          own.sort((a, b) => a.offset - b.offset),
        );
        return { name, bytes: own.at(-1)!.offset + own.at(-1)!.bytes };
      });
    },
    async *read({ name, bytes }) {
      const files = await filesAt(location);
      let at = 0;
      try {
        for (const piece of pieces.get(name) ?? []) {
          if (at >= bytes || piece.offset !== at) return;
          for await (const chunk of chunksOf(files, piece, bytes - at)) {
            // The reader keeps chunks, so it gets copies.
            const copy = Buffer.from(chunk.subarray(0, bytes - at));
            at += copy.length;
            yield copy;
            if (at >= bytes) return;
          }
        }
      } catch (error) {
        fail(error);
      }
    },
  };
}

async function piecesIn(files: Files): Promise<ReadonlyMap<string, Piece[]>> {
  const found = new Map<string, Piece[]>();
  for (const file of await listAll(files, "")) {
    const [, name, offset = 0] = /^([^/]+)(?:\/(\d+))?$/.exec(file.name) ?? [];
    if (name === undefined) continue;
    const state = await file.stat().catch(unlessGone);
    if (state !== undefined) found.getOrInsert(name, []).push({ ...state, offset: Number(offset) });
  }
  return found;
}

/**
 * Reads one piece. The writer may have replaced it since it was listed, with a longer one that has the same beginning. It is read
 * in one request, so that a retry repeats no bytes.
 */
async function* chunksOf(files: Files, listed: FileState, bytesMax: number): AsyncGenerator<Uint8Array> {
  for (
    let piece: FileState | undefined = listed;
    piece !== undefined;
    piece = await files.stat(listed.name).catch(unlessGone)
  ) {
    try {
      return yield* files.read(
        { ...piece, bytes: Math.min(piece.bytes, bytesMax) },
        Number.POSITIVE_INFINITY,
      );
    } catch (error) {
      if (!isReplaced(error)) return unlessGone(error);
    }
  }
}

/** Ignores a missing file, because a cache may be pruned at any time. */
function unlessGone(error: unknown): undefined {
  if (!isGone(error)) throw error;
}

export function journalError(place: string, error: unknown): FanfoldError {
  const { code, message } = FanfoldError.from(error, "OUTPUT_UNWRITABLE");
  const text = withFlags`The results of an async step cannot be stored in ${place}: ${message}. For a step with cache, choose another location with --cache-dir.`;
  return new FanfoldError(code, text, { cause: error });
}
