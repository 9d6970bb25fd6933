import { fileURLToPath } from "node:url";

/** The root of the installed package, or of the checkout, with a final slash. All built code is in a `dist` folder below it. */
export const engineRoot: string = fileURLToPath(import.meta.url).replace(
  /(?<=\/)(?:packages\/[^/]+\/)?dist\/(?!.*\/dist\/).*$/,
  "",
);
