import { from, wholeFiles } from "fanfold";
import { postgresSink } from "fanfold/postgres";
import { model, openModel } from "./model.mjs";

/** Splits a document into paragraphs, and long ones into pieces that the model can read whole. */
function chunksOf({ path, text }) {
  const pieces = text.split(/\n\s*\n/).flatMap((paragraph) => paragraph.match(/(?:\S+\s*){1,150}/g) ?? []);
  return pieces.map((piece, n) => ({ doc: path, n, text: piece.trim() }));
}

const chunks = from("documents", wholeFiles())
  .flatMap(chunksOf)
  .mapBatches(
    "embed",
    async (batch, { resource: embed }) => {
      const embeddings = await embed(batch.map(({ text }) => text));
      return batch.map((chunk, row) => ({ ...chunk, embedding: embeddings[row] }));
    },
    { size: 32, open: openModel, cache: { version: `${model} q8` } },
  )
  .write(postgresSink({ table: "chunks", sync: ["doc", "n"], maxDeleted: 0.4 }));

export default { chunks };
