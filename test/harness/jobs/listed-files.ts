import { appendFileSync } from "node:fs";
import { definePipeline, files, readInputFile, textLines } from "fanfold";

export default definePipeline({
  name: "listed-files",
  inputs: { photos: files() },
  plan: ({ photos }, { params }) => ({
    texts: photos
      .mapAsync(
        "read",
        async (file) => {
          appendFileSync(params["calls"]!, `${file.name}\n`);
          return `${file.name} ${file.bytes} ${Buffer.from(await readInputFile(file))}`;
        },
        { cache: { version: "1" } },
      )
      .write(textLines()),
  }),
});
