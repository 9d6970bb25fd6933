/**
 * Makes a WebP thumbnail of each image, under the image's own name.
 *
 *   npm install sharp
 *   fanfold run thumbnails.mjs "photos/*.jpg" --out small --set size=200
 */
import { basename } from "node:path";
import { definePipeline, wholeFiles } from "fanfold";
import sharp from "sharp";

// Each core has a process of its own.
sharp.concurrency(1);

export default definePipeline({
  name: "thumbnails",
  inputs: { images: wholeFiles({ as: "bytes" }) },
  plan: ({ images }, { params: { size = "200" } }) => ({
    thumbnails: images
      .mapAsync("resize", async ({ path, bytes }) => ({
        path: `${basename(path)}.webp`,
        bytes: await sharp(bytes)
          .rotate()
          .resize(Number(size), Number(size), { fit: "inside" })
          .webp()
          .toBuffer(),
      }))
      .write(wholeFiles()),
  }),
});
