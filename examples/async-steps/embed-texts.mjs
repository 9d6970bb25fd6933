/**
 * Embeds each line of some text files into a Parquet file of 384 32-bit floats per row. The first run downloads the model, 23 MB.
 *
 *   npm install @huggingface/transformers
 *   fanfold run embed-texts.mjs texts.txt --out vectors
 */
import { pipeline } from "@huggingface/transformers";
import { definePipeline, parquet, textLines, vector } from "fanfold";

const model = "Xenova/all-MiniLM-L6-v2";

export default definePipeline({
  name: "embed-texts",
  inputs: { texts: textLines() },
  plan: ({ texts }) => ({
    vectors: texts
      .mapBatches(
        "embed",
        async (batch, { resource: extract }) => {
          const { data, dims } = await extract(batch, { pooling: "mean", normalize: true });
          return batch.map((text, row) => ({ text, vector: data.slice(row * dims[1], (row + 1) * dims[1]) }));
        },
        {
          size: 32,
          // Each core has a process of its own, so the model gets one thread.
          open: () =>
            pipeline("feature-extraction", model, { dtype: "q8", session_options: { intraOpNumThreads: 1 } }),
          cache: { version: `${model} q8` },
        },
      )
      .write(parquet({ fields: { text: "string", vector: vector(384) } })),
  }),
});
