import { pipeline } from "@huggingface/transformers";

export const model = "Xenova/all-MiniLM-L6-v2";

/** Returns a function that turns texts into Float32Arrays of 384 numbers. */
export async function openModel() {
  // Each core has a process of its own, so the model gets one thread.
  const options = { dtype: "q8", session_options: { intraOpNumThreads: 1 } };
  const extract = await pipeline("feature-extraction", model, options);
  return async (texts) => {
    const { data, dims } = await extract(texts, { pooling: "mean", normalize: true });
    return texts.map((_, row) => data.slice(row * dims[1], (row + 1) * dims[1]));
  };
}
